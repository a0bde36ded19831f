namespace PcmkKpatch.Core.Notices;

/// <summary>
/// An event that happened. It goes to systemd's journal and to the program that the parameter notify names.
/// </summary>
/// <param name="Event">What happened.</param>
/// <param name="Node">The node on which it happened.</param>
/// <param name="Why">The details, one sentence.</param>
public sealed record Notice(Event Event, string Node, string Why)
{
    /// <summary>Prefix of all field names.</summary>
    public const string Prefix = "PCMK_KPATCH_";

    private const int LongestValue = 4000;

    /// <summary>All fields that a notice may have, without <see cref="Prefix"/>.</summary>
    public static IReadOnlyList<string> FieldNames { get; } =
        ["EVENT", "NODE", "RUN", "PHASE", "VERDICT", "PATCH", "REHEARSAL", "BY", "WHY"];

    /// <summary>The run to which the event belongs, or null.</summary>
    public Run? Run { get; init; }

    /// <summary>The administrator who caused the event, or null.</summary>
    public string? By { get; init; }

    /// <summary>
    /// Under which name a lasting problem is remembered until it is over. The worker forgets problems by the names of
    /// their events, so one that it does not know has another name.
    /// </summary>
    public string RememberedAs { get; init; } = Event.Name;

    /// <summary>A lasting problem is reported again only if this has changed.</summary>
    public string Problem { get; init; } = Why;

    /// <summary>The known fields, without <see cref="Prefix"/>. No value has control characters.</summary>
    public IEnumerable<(string Name, string Value)> Fields()
    {
        yield return ("EVENT", Event.Name);
        yield return ("NODE", Plain(Node));
        if (Run is { } run)
        {
            yield return ("RUN", Plain(run.Id));
            yield return ("PHASE", run.Phase.Word());
            yield return ("VERDICT", run.Verdict.Word());
            if (run.Patch is { } patch)
                yield return ("PATCH", Plain(patch.Name));
            if (run.Rehearsal is { } rehearsal)
                yield return ("REHEARSAL", Plain(rehearsal.Id));
        }

        if (By is not null)
            yield return ("BY", Plain(By));
        yield return ("WHY", Plain(Why));
    }

    private static string Plain(string text) => PlainText.Clean(text.ReplaceLineEndings(" "), LongestValue);
}

/// <summary>
/// Everything that an administrator should know. rpm/dist/usr/lib/systemd/catalog/pcmk-kpatch.catalog explains each
/// event, docs/reference.md lists them, and pcmk-kpatch(8) has these sentences.
/// </summary>
/// <param name="Id">Its MESSAGE_ID in systemd's journal. It never changes and is never reused.</param>
/// <param name="Name">Its name, for the program that the parameter notify names. It never changes.</param>
/// <param name="Level">Its priority.</param>
/// <param name="Lasts">
/// The state continues until you act. It is reported only once, not each time that it is found.
/// </param>
public sealed record Event(string Id, string Name, NoticeLevel Level, bool Lasts = false)
{
    /// <summary>All checks of a run have passed. It now starts to change the node.</summary>
    public static readonly Event RunStarted = new(
        "78c36b3067b94abaa71ac1cdfdc7e963", "run-started", NoticeLevel.Information);

    /// <summary>No resource is active on the node any more.</summary>
    public static readonly Event NodeDrained = new(
        "08bd30c8ba1d47b6ab3dbafc0d0c4abd", "node-drained", NoticeLevel.Information);

    /// <summary>The patch is in force on the node.</summary>
    public static readonly Event PatchInForce = new(
        "4d865ef670d64099aa363e374e0d68f8", "patch-in-force", NoticeLevel.Information);

    /// <summary>The run succeeded: the node is patched and back in service.</summary>
    public static readonly Event NodePatched = new(
        "b8a329961c024340bacd9af99bfec886", "node-patched", NoticeLevel.Notice);

    /// <summary>The run succeeded: the node runs its new kernel and is back in service.</summary>
    public static readonly Event NodeRebooted = new(
        "ffbe4fd730d645c9a402851128522136", "node-rebooted", NoticeLevel.Notice);

    /// <summary>The run succeeded: the hook has done its work on request, and the node is back in service.</summary>
    public static readonly Event NodeMaintained = new(
        "5d0c8e1b7a4f4c39b6e2a9d47f13c860", "node-maintained", NoticeLevel.Notice);

    /// <summary>The rehearsal succeeded on the node.</summary>
    public static readonly Event NodeRehearsed = new(
        "8d506d835e4347bcb21731951634625c", "node-rehearsed", NoticeLevel.Notice);

    /// <summary>The node waits in service and unchanged, until the services have passed their trial.</summary>
    public static readonly Event RunDeferred = new(
        "3f6b1d0c92e84a57b8c4e7a1d5920f6e", "run-deferred", NoticeLevel.Information);

    /// <summary>All nodes are patched.</summary>
    public static readonly Event RolloutFinished = new(
        "a5963783ea8b4ab98e3343914b091b36", "rollout-finished", NoticeLevel.Notice);

    /// <summary>
    /// A run ended before it changed the kernel. The node tries again later, unless it was a rehearsal.
    /// </summary>
    public static readonly Event RunPostponed = new(
        "5ad17011acaf41d49e2934215a05fc61", "run-postponed", NoticeLevel.Warning, Lasts: true);

    /// <summary>A run failed, but did not halt the rollout.</summary>
    public static readonly Event RunFailed = new(
        "52f248a38bcd4d9dbcdec6fa2004edd1", "run-failed", NoticeLevel.Error);

    /// <summary>A run failed, and no other run starts until you resume the rollout.</summary>
    public static readonly Event RolloutHalted = new(
        "015e6c11ca8546638b184fc1faa0de36", "rollout-halted", NoticeLevel.Error);

    /// <summary>The kernel of a node may be damaged. The node stays as it is until you act.</summary>
    public static readonly Event NodeParked = new(
        "643edf8d0e1f4e72bea74eb5327f9eaf", "node-parked", NoticeLevel.Critical, Lasts: true);

    /// <summary>A run cannot continue until you fix a problem.</summary>
    public static readonly Event ActionRequired = new(
        "76800037d4bb49cf972a8365dfcd838b", "action-required", NoticeLevel.Error, Lasts: true);

    /// <summary>A node crashed or was fenced during its run, and is back.</summary>
    public static readonly Event NodeCrashed = new(
        "5a017df744ac419cbc6507e5544f105f", "node-crashed", NoticeLevel.Error);

    /// <summary>
    /// A node crashed soon after it had loaded a patch. No node loads this patch again until you allow it.
    /// </summary>
    public static readonly Event PatchQuarantined = new(
        "04e290b59f2144baab7b342435d5918b", "patch-quarantined", NoticeLevel.Error);

    /// <summary>After a run that failed, a node has booted without the patch that it had before.</summary>
    public static readonly Event PatchNotRestored = new(
        "b41c7e0a95d2463f8c1e6a7d20f39b58", "patch-not-restored", NoticeLevel.Error);

    /// <summary>The worker cannot continue: a tool has failed for about a minute, or a disk is full.</summary>
    public static readonly Event WorkerBlocked = new(
        "5920e59e4094413089cb47d86ff6953e", "worker-blocked", NoticeLevel.Error, Lasts: true);

    /// <summary>The worker on a node is stopped or hangs.</summary>
    public static readonly Event WorkerStuck = new(
        "42ffe496f0d74b5098f5f979a5bf6c46", "worker-stuck", NoticeLevel.Error, Lasts: true);

    /// <summary>The nodes have run different software for more than a week.</summary>
    public static readonly Event NodesDiffer = new(
        "adb9c40052b34e2296bd3aa2abe0331c", "nodes-differ", NoticeLevel.Warning, Lasts: true);

    /// <summary>The live patches for the kernel of a node have ended, or have probably ended.</summary>
    public static readonly Event PatchesEnded = new(
        "6f0c1d5be8a34f7d9b2a47c3e15d80a6", "patches-ended", NoticeLevel.Warning, Lasts: true);

    /// <summary>A node needs a newer kernel, or may need one, because live patches are not enough.</summary>
    public static readonly Event RebootAdvised = new(
        "c29e74a1f05b4e68a3d7916b58c4f2e0", "reboot-advised", NoticeLevel.Warning, Lasts: true);

    /// <summary>An administrator placed a hold on one node or on all nodes.</summary>
    public static readonly Event HoldPlaced = new(
        "a6c6ba4a4a914f0d94a2e0f4706faac2", "hold-placed", NoticeLevel.Notice);

    /// <summary>An administrator cleared a hold.</summary>
    public static readonly Event HoldCleared = new(
        "2fc9eb0fa16a491297e4866e182f0060", "hold-cleared", NoticeLevel.Notice);

    /// <summary>An administrator, or a node for the approved file, requested an update or an undo.</summary>
    public static readonly Event UpdateRequested = new(
        "3b7f0c92d6e14a58b1c4e07a95d2f863", "update-requested", NoticeLevel.Notice);

    /// <summary>An administrator or a node withdrew that request before all nodes were done, or it lapsed.</summary>
    public static readonly Event UpdateWithdrawn = new(
        "e8a15d4c70b3492f86d9c3b21f07a5e4", "update-withdrawn", NoticeLevel.Notice);

    /// <summary>An update or an undo has ended, and no node is behind.</summary>
    public static readonly Event UpdateFinished = new(
        "7d41b9e2c05a4f36a8e3d1c7b96f2a08", "update-finished", NoticeLevel.Notice);

    /// <summary>An update has ended, but a node was left out, and lacks its versions.</summary>
    public static readonly Event NodesBehind = new(
        "92c6e0a47b1d4e85bf30a5d8c41e7f69", "nodes-behind", NoticeLevel.Warning);

    /// <summary>After its last run, a change makes a service keep failing, or a node keep crashing.</summary>
    public static readonly Event ChangeFailing = new(
        "1e8f5c3ab7d04926915c6b0e2fa4d7c3", "change-failing", NoticeLevel.Error, Lasts: true);

    /// <summary>An administrator let one patch be rolled out although no window is open.</summary>
    public static readonly Event PatchExpedited = new(
        "5b9d2e7fa1c84063b7e4c0d18a6f3295", "patch-expedited", NoticeLevel.Notice);

    /// <summary>"check --deep" tries whether notices arrive.</summary>
    public static readonly Event NoticeTried = new(
        "c41f7a9d2e6b4803a5d8f0b37e19c652", "notice-tried", NoticeLevel.Notice);

    /// <summary>An administrator resumed the rollout.</summary>
    public static readonly Event RolloutResumed = new(
        "9cf5704a82764d4991abb9b2b37c58b0", "rollout-resumed", NoticeLevel.Notice);

    /// <summary>An administrator aborted a run.</summary>
    public static readonly Event AbortRequested = new(
        "011990a103104869b78e729fc7b52242", "abort-requested", NoticeLevel.Notice);

    /// <summary>An administrator ended the wait for a node that is down.</summary>
    public static readonly Event TokenReleased = new(
        "bcd35eb331fc41bdbeb42481555644b8", "token-released", NoticeLevel.Notice);

    /// <summary>An administrator allowed a quarantined patch, or a version that was taken back, again.</summary>
    public static readonly Event QuarantineCleared = new(
        "ef330d0f5b064cd3885d64fec5d094f6", "quarantine-cleared", NoticeLevel.Notice);
}

/// <summary>The priority of an event; see syslog(3).</summary>
public enum NoticeLevel
{
    /// <summary>A kernel may be damaged.</summary>
    Critical = 2,

    /// <summary>The rollout does not continue until an administrator acts.</summary>
    Error = 3,

    /// <summary>Something did not work, and is tried again.</summary>
    Warning = 4,

    Notice = 5,

    Information = 6,
}
