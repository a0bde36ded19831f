using System.Text.Json;

namespace PcmkKpatch.Commands;

/// <summary>
/// pcmk-kpatch check --deep: proves on this node what a run assumes, without a drain, a load or a reboot. SELinux and
/// systemd allow your shell more than our units. So a unit like the worker's does it, and this command only shows it.
/// </summary>
internal static class DeepCheck
{
    private const string Unit = "pcmk-kpatch-prove.service";
    private const int Indent = 21;

    // The unit itself ends after five minutes.
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(6);
    private static readonly TimeSpan s_poll = TimeSpan.FromMilliseconds(200);

    private static readonly string[] s_tools =
    [
        "pacemaker", "corosync", "sbd", "kpatch", "dnf", "libdnf", "rpm", "systemd", "grub2-common", "selinux-policy",
        "fapolicyd",
    ];

    public static int Show(Services services, bool asJson)
    {
        Paths.Prepare();
        Files.Delete(Paths.Proofs);
        var unit = BackgroundQuery.Start(() => Attempt.Run(() => Tool.Run("systemctl", ["start", Unit], s_deadline)));
        IReadOnlyList<Proof> proofs = [];
        for (var hasEnded = false; !hasEnded;)
        {
            hasEnded = unit.Wait(s_poll);
            var next = hasEnded ? Complete(Read(), unit.Await()) : Read();
            foreach (var proof in asJson ? [] : next.Skip(proofs.Count))
                Print(proof);
            proofs = next.Count > proofs.Count ? next : proofs;
        }

        var hasFailed = proofs.Any(proof => proof.HasFailed);
        if (asJson)
            Terminal.PrintJson(Describe(services, proofs, hasFailed), CommandJson.Default.ProofReport);
        return hasFailed ? Exit.ActionRequired : Exit.NothingToDo;
    }

    /// <summary>What the unit does.</summary>
    public static int Prove(NodePorts ports)
    {
        var policy = Fact.Try(ports.Forecast.Config).OrNull()?.Policy.OrNull() ?? Parameters.Defaults;
        var (node, denials) = (new NodeProofs(ports, policy), new Denials());
        using var packages = new PackageProofs(ports, policy);
        Func<Proof>[] steps =
        [
            NodeProofs.ProveUnits, node.ProveReboot, node.ProveBootOnce, NodeProofs.ProveTrigger, node.ProveNotice,
            packages.ProveDnf, packages.ProvePlan, packages.ProveDownload, packages.ProveModule, packages.ProveSelinux,
            packages.ProveDatabase, denials.Prove,
        ];
        List<Proof> proofs = [];
        foreach (var (id, step) in Proof.Ids.Zip(steps))
        {
            var proof = Fact.Try(step).IsKnown(out var known, out var why) ? known : Proof.Failed(why, "fix that");
            proofs.Add(proof with { Id = id });
            Files.Write(Paths.Proofs, JsonSerializer.Serialize(proofs, CommandJson.Default.ListProof));
        }

        return Exit.NothingToDo;
    }

    private static List<Proof> Read() => Files.ReadIfThere(Paths.Proofs, Files.ReadText) is { } text
        ? JsonSerializer.Deserialize(text, CommandJson.Default.ListProof)!
        : [];

    // The proof in which the unit has ended counts as failed.
    private static List<Proof> Complete(List<Proof> proofs, string? failure)
    {
        var ended = Proof.Failed(
            $"{Unit} did not start, or did not get this far in five minutes{(failure is null ? "" : $": {failure}")}",
            $"see: journalctl -u {Unit}");
        var rest = Proof.Ids.Skip(proofs.Count)
            .Select((id, index) => (index == 0 ? ended : Proof.NotTried("the unit has ended")) with { Id = id });
        return [.. proofs, .. rest];
    }

    private static void Print(Proof proof)
    {
        TerminalText.WriteWrapped(Console.Out, $"{proof.Id,-11}{proof.State.Replace('-', ' ')}", proof.Why, Indent);
        TerminalText.WriteWrapped(Console.Out, $"{"",-11}To do", proof.Fix, Indent);
    }

    private static ProofReport Describe(Services services, IReadOnlyList<Proof> proofs, bool hasFailed)
    {
        static string? ReadRelease(string name) => Fact.Try(() => Files.ReadVariable("/etc/os-release", name)).OrNull();
        var tools = (Fact.Try(Rpm.ReadInstalled).OrNull() ?? []).Where(package => s_tools.Contains(package.Name));
        return new(
            hasFailed ? "failed" : "passed", ThisProgram.Version, $"{ReadRelease("ID")} {ReadRelease("VERSION_ID")}",
            Fact.Try(services.Kernel.ReadBriefly).OrNull()?.Release,
            [.. tools.Select(package => package.Nevra).Order(StringComparer.Ordinal)], proofs);
    }
}
