namespace PcmkKpatch.Commands;

/// <summary>What "check --deep" has found out about one assumption.</summary>
/// <param name="Id">The assumption. It never changes.</param>
/// <param name="State">proven, failed or not-tried.</param>
/// <param name="Why">What was seen, or why it was not tried.</param>
/// <param name="Fix">Null unless it has failed.</param>
internal sealed record Proof(string Id, string State, string Why, string? Fix = null)
{
    private const string Failure = "failed";

    /// <summary>All assumptions, in the order in which they are tried.</summary>
    public static IReadOnlyList<string> Ids { get; } =
    [
        "units", "reboot", "boot-once", "trigger", "notice", "dnf", "plan", "download", "module", "selinux", "database",
        "denials",
    ];

    internal bool HasFailed => State == Failure;

    public static Proof Proven(string seen) => new("", "proven", seen);

    public static Proof NotTried(string why) => new("", "not-tried", why);

    public static Proof Failed(string why, string fix) => new("", Failure, why, fix);

    /// <summary>It is proven unless there is an issue.</summary>
    public static Proof Unless(IEnumerable<Issue> issues, string seen) => issues.Distinct().ToList() is [_, ..] all
        ? Failed(string.Join("; ", all), string.Join(". Then ", all.Select(issue => Step.Of(issue).Words).Distinct()))
        : Proven(seen);
}

/// <summary>
/// The output of "pcmk-kpatch check --deep --json". Names are stable; new ones can be added. It has nothing that
/// another program has printed (law 17).
/// </summary>
/// <param name="Outcome">failed if one proof has, otherwise passed.</param>
/// <param name="Version">Of pcmk-kpatch.</param>
/// <param name="System">ID and VERSION_ID in os-release.</param>
/// <param name="Packages">The versions of the tools that we call, if rpm has them.</param>
internal sealed record ProofReport(
    string Outcome, string Version, string System, string? Kernel, IReadOnlyList<string> Packages,
    IReadOnlyList<Proof> Proofs);
