namespace PcmkKpatch.Commands;

/// <summary>The assumptions about systemd, the boot, rpm's triggers and the notices.</summary>
internal sealed class NodeProofs(NodePorts ports, Policy policy)
{
    private const string Reinstall = "install pcmk-kpatch again, and run: systemctl daemon-reload";

    private static readonly string[] s_units =
    [
        WorkerUnit.Name, "pcmk-kpatch-update.service", "pcmk-kpatch-restore.service", "pcmk-kpatch-wake.path",
        "pcmk-kpatch-wake.service", "pcmk-kpatch-check.timer",
    ];

    // They keep a node that is half updated out of the cluster.
    private static readonly string[] s_guarded = ["corosync.service", BootUnits.Pacemaker];

    private string Node => ports.Host.NameOfNode();

    public static Proof ProveUnits()
    {
        if (s_units.Where(unit => !SystemdUnits.Read(unit).Installed).ToList() is [_, ..] missing)
            return Proof.Failed($"{string.Join(", ", missing)} is masked or missing", $"unmask it, or {Reinstall}");
        foreach (var (name, unit) in s_guarded.Select(name => (name, SystemdUnits.Read(name))))
        {
            if (unit.Installed && !unit.DropIns.Any(file => Path.GetFileName(file) == "pcmk-kpatch.conf"))
                return Proof.Failed($"{name} lacks our drop-in", Reinstall);
        }

        SystemdRun.RunToEnd([Environment.ProcessPath!, "--version"]);
        return Proof.Proven("systemd has our units, and starts this program");
    }

    public Proof ProveReboot()
    {
        var view = Fact.Try(() => ports.Cluster.Read(asksDc: false)).OrNull();
        List<Issue> issues =
        [
            .. view is null
                ? RebootSafety.CheckClusterStart(ports.Host.ReadClusterStart([]), Node)
                : RebootSafety.Check(ports, view, Node, DrainMode.Standby),
        ];
        if (ports.Host.FindInhibitor() is { Kind.IsNormal: false } inhibitor)
            issues.Add(inhibitor);
        var levels = policy.Levels(DrainMode.Standby, reboots: true);
        var proof = Proof.Unless(
            issues.Where(issue => levels.LevelOf(issue) == GateLevel.Refuse), "all checks of a reboot pass");
        return view is null && !proof.HasFailed
            ? Proof.NotTried("the boot leads to Pacemaker, but the cluster must run for the other checks")
            : proof;
    }

    public Proof ProveBootOnce() => BootLoader.IsInstalled
        ? Proof.Unless(
            RebootSafety.CheckNewKernel(ports.BootLoader, ports.Kernel.Read().Release, Node),
            "in a copy of grubenv, a kernel is tried once, and the running one stays the default")
        : Proof.NotTried("this node does not boot with GRUB, so \"update\" installs no kernel");

    public static Proof ProveTrigger()
    {
        var triggers = RpmTriggers.Read();
        if (triggers == Triggers.Unneeded)
            return Proof.NotTried("this node does not get kpatch from rpm");
        if (triggers == Triggers.Working)
            RpmTriggers.RequireLua();
        return Proof.Unless(
            KpatchChecks.CheckUpdates(Fact.Known(triggers), Fact.Known<string?>(null)),
            "rpm has our trigger, and it stops the kpatch utility. It acts as soon as the resource exists");
    }

    public Proof ProveNotice()
    {
        var notice = new Notice(Event.NoticeTried, Node, $"this is a test, by check --deep ({ports.Host.NewRunId()})");
        _ = JournalEntries.Write($"{Node}: {notice.Why}", notice.Event.Level, notice);
        Tool.Run("journalctl", ["--sync"]);
        string[] query = ["--boot", "--quiet", "--output=cat", $"MESSAGE_ID={notice.Event.Id}"];
        if (!Tool.TryRun("journalctl", query).Says(notice.Why))
            return Proof.Failed("the journal has not kept a notice", "see Storage and MaxLevelStore in journald.conf");
        if (policy.Notify is not { } program)
            return Proof.Proven("a notice is in the journal. The parameter notify names no program");
        return Notifier.Start(program, notice, waits: true) is { } failure
            ? Proof.Failed(failure.Why, "see: journalctl -u 'pcmk-kpatch-notify-*'")
            : Proof.Proven($"a notice is in the journal, and {program} has taken it");
    }
}
