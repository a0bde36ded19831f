namespace PcmkKpatch.Host;

/// <summary>Every file of this program. docs/dev/state.md says who writes and deletes each.</summary>
internal static class Paths
{
    /// <summary>What survives a reboot.</summary>
    public const string State = "/var/lib/pcmk-kpatch";

    /// <summary>What is gone after a reboot.</summary>
    public const string Runtime = "/run/pcmk-kpatch";

    /// <summary>The run that has not ended.</summary>
    public const string Journal = State + "/run.journal";

    /// <summary>The last run that ended.</summary>
    public const string Last = State + "/last.json";

    /// <summary>The last runs that ended, one file each, without rehearsals.</summary>
    public const string History = State + "/history";

    /// <summary>The runs that each node has published in the CIB, one file for each node.</summary>
    public const string Summaries = State + "/summaries";

    /// <summary>The last rehearsals that ended.</summary>
    public const string Rehearsed = State + "/rehearsed.json";

    /// <summary>The patch on probation. While this file exists, kpatch.service loads no patch at boot.</summary>
    public const string Probation = State + "/probation";

    /// <summary>The patches that crashed this node, one file each.</summary>
    public const string Quarantine = State + "/quarantine";

    /// <summary>Copies of the patch that the last run loaded, and of those that were in force before it.</summary>
    public const string Patches = State + "/patches";

    /// <summary>The patches that this node had before its last run. If that fails, they return at boot.</summary>
    public const string Fallback = State + "/fallback";

    /// <summary>An empty file for each patch that may be loaded at boot, also without kpatch.service.</summary>
    public const string Persisted = State + "/persisted";

    /// <summary>Since when this node has its kernel, patches, cluster software and packages.</summary>
    public const string FirstSeen = State + "/first-seen";

    /// <summary>What lasts of this node's report. The agent publishes it again while no worker runs.</summary>
    public const string Report = State + "/report";

    /// <summary>What other programs have printed about their failures. It never leaves this node.</summary>
    public const string Output = State + "/output";

    /// <summary>You asked to abort the run.</summary>
    public const string Abort = State + "/abort";

    /// <summary>The packages of the last updates, and what dnf has printed. Each file begins with an id.</summary>
    public const string Updates = State + "/updates";

    /// <summary>How each request for an update has ended.</summary>
    public const string UpdateLog = State + "/update-log";

    /// <summary>This boot, and its patches. An orderly shutdown deletes it.</summary>
    public const string Boot = State + "/boot";

    /// <summary>The last two boots that have ended in a crash.</summary>
    public const string Crashes = State + "/crashes";

    /// <summary>Copies of the patches and approved files that wait for min_age, or that this node follows.</summary>
    public const string Candidates = State + "/candidates";

    /// <summary>While this file exists, systemd does not start the cluster on this node.</summary>
    public const string Updating = State + "/updating";

    /// <summary>You asked to install the packages of a failed update once more.</summary>
    public const string Repair = State + "/repair";

    /// <summary>The request for which "update --wait" has waited on this node, until it has told its result.</summary>
    public const string Awaited = State + "/awaited";

    /// <summary>The commands that pcmk-kpatch-update.service runs.</summary>
    public const string Transaction = State + "/transaction.sh";

    /// <summary>The packages of a requested update.</summary>
    public const string Downloads = "/var/cache/pcmk-kpatch-update";

    /// <summary>The parameters of the agent. The file exists while the agent is started on this node.</summary>
    public const string Parameters = Runtime + "/parameters";

    /// <summary>The parameters of the agent when it was last stopped. They name the notify program.</summary>
    public const string LastParameters = Runtime + "/last-parameters";

    /// <summary>
    /// Who started the worker last. The worker's unit starts only if this file, a journal or a probation exists.
    /// </summary>
    public const string StartedBy = Runtime + "/started-by";

    /// <summary>Locked by the worker while it is alive.</summary>
    public const string Lock = Runtime + "/lock";

    /// <summary>The worker's log lines, for commands that follow it.</summary>
    public const string Progress = Runtime + "/progress";

    /// <summary>Why you must act. Monitor answers 190, unless the cause is on another node.</summary>
    public const string ActionRequired = Runtime + "/action-required";

    /// <summary>The parts of that text, so that no reader has to search it.</summary>
    public const string ActionParts = Runtime + "/action-parts";

    /// <summary>The agent has answered 190, or will. It cleans that up when the problem is over.</summary>
    public const string Degraded = Runtime + "/degraded";

    /// <summary>A run of another node may have left a ban on this one, so the next monitor asks.</summary>
    public const string Bans = Runtime + "/bans";

    /// <summary>The lasting problems that were announced, so that each is announced only once.</summary>
    public const string Announced = Runtime + "/announced";

    /// <summary>The node attributes as they were last published.</summary>
    public const string Published = Runtime + "/published";

    /// <summary>The process id of attrd, the report that it has got last, and the outline of that.</summary>
    public const string SentReport = Runtime + "/report";

    /// <summary>A hash of each published history that is copied to <see cref="Summaries"/>.</summary>
    public const string Copied = Runtime + "/copied";

    /// <summary>Its time says up to when pcmk-kpatch-wake.service has seen the versions of the CIB.</summary>
    public const string Woken = Runtime + "/woken";

    /// <summary>What the last "check --deep" has found so far.</summary>
    public const string Proofs = Runtime + "/proofs";

    /// <summary>What the last self-check was started for. Its time says when the next one is due.</summary>
    public const string SelfChecked = Runtime + "/self-checked";

    /// <summary>What this node found out about itself, to be published.</summary>
    public const string Facts = Runtime + "/facts";

    /// <summary>What this node has found while it watched itself in a trial under load.</summary>
    public const string Trial = Runtime + "/trial";

    /// <summary>Temporary folders. The process id follows.</summary>
    public const string Scratch = Runtime + "/scratch-";

    /// <summary>What dnf last said about the package with the patch.</summary>
    public const string Package = Runtime + "/package";

    /// <summary>
    /// That package, downloaded before the node is drained. Any other transaction may clear dnf's own cache.
    /// </summary>
    public const string Packages = "/var/cache/pcmk-kpatch";

    /// <summary>
    /// Your list of the kernels that vendors support. It replaces the built-in list. Each line has the distribution,
    /// the first kernel, its architectures, the first patch or "-", and the vendor, for example:
    /// el9 5.14.0-70.13.1 x86_64 - RHEL 9.
    /// </summary>
    public const string SupportedKernels = Configuration + "/supported-kernels";

    /// <summary>
    /// Your dates on which support ends. They override the estimate. Lines are like:
    /// kernel 5.14.0-70.13.1.el9_0.x86_64 2027-05-31, or patch MODULE 2027-05-31.
    /// </summary>
    public const string EndOfLife = Configuration + "/end-of-life";

    /// <summary>Your severities of CVEs. They override the advisories. A line: CVE-2024-1086 important.</summary>
    public const string CveSeverities = Configuration + "/cve-severities";

    /// <summary>Your own lists.</summary>
    public const string Configuration = "/etc/pcmk-kpatch";

    /// <summary>Creates the folders for state, for root.</summary>
    public static void Prepare()
    {
        RootOnly.CreateFolder(State);
        RootOnly.CreateFolder(Runtime);
    }
}
