namespace PcmkKpatch.Livepatch;

/// <summary>
/// dnf 4. It checks signatures as gpgcheck in the repository's configuration says, when it downloads a package. This
/// only waits for the lock of a query. Otherwise it fails and says who holds the lock, and the caller tries again.
/// </summary>
internal static class Dnf
{
    /// <summary>The tools that patch=package needs.</summary>
    public static readonly IReadOnlyList<string> Tools = ["dnf", "rpm", "rpm2cpio", "cpio"];

    /// <summary>Why a version that you have locked out cannot be installed.</summary>
    public const string VersionLocked = "\"dnf versionlock\" or an exclude does not allow it";

    /// <summary>You may keep kernels and live patches out of regular updates. That must not hide them here.</summary>
    public const string WithExcluded = "--disableexcludes=all";

    private const string ExitOnLock = "--setopt=exit_on_lock=True";
    private const string FromCache = "--cacheonly";

    // Red Hat's repositories let dnf use its metadata for a day. Each node would see a new patch at another time.
    private const string Refresh = "--refresh";
    private const int Locked = 200;
    private const int MostTries = 20;
    private const int LongestReason = 300;
    private static readonly TimeSpan s_queryDeadline = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan s_changeDeadline = TimeSpan.FromMinutes(10);

    // A self-check has five minutes, and must also publish its results if dnf hangs.
    private static readonly TimeSpan s_cacheDeadline = TimeSpan.FromSeconds(45);

    // Without the package's scriptlets, because they would load and persist the patch at once. Without repositories, so
    // that nothing else can be installed, nothing is downloaded, and a repository that does not answer does not matter.
    // Without localpkg_gpgcheck, because the file has passed the gpgcheck of its repository when it was downloaded.
    private static readonly string[] s_fromFile =
    [
        "install", ExitOnLock, "--disablerepo=*", "--setopt=tsflags=noscripts", "--setopt=install_weak_deps=False",
        "--setopt=localpkg_gpgcheck=False",
    ];

    private static readonly string[] s_fromRepository = ["install", ExitOnLock, "--setopt=install_weak_deps=False"];

    /// <summary>
    /// The newest version of each package that the repositories offer for that kernel.
    /// </summary>
    public static IReadOnlyList<PackageId> Offers(string release) => Query(PatchesFor(release), WithExcluded, Refresh);

    /// <summary>
    /// The kernels for which the repositories offer a package with live patches, as uname -r prints them. The package
    /// may still be empty. Old kernels are among them, because their packages stay in the repositories.
    /// </summary>
    public static IReadOnlyList<string> ListKernelsWithPatches()
    {
        var answer = Ask([.. DnfOutput.PatchQuery, WithExcluded, Refresh, ExitOnLock], s_queryDeadline);
        return [.. DnfOutput.ParsePatches(answer.Output).Select(patch => patch.Kernel).Distinct()];
    }

    /// <summary>Runs a query that must succeed.</summary>
    public static ToolAnswer Ask(string[] arguments, TimeSpan deadline)
    {
        var answer = RunAfterQueries(arguments, deadline);
        return answer.ExitCode == 0 ? answer : throw Failed(arguments, answer);
    }

    /// <summary>
    /// The installed package with live patches for that kernel that "dnf update" replaces by a newer one. Null if there
    /// is none, or if it is excluded. Downloads nothing.
    /// </summary>
    public static string? FindInUpdates(string release) =>
        Query(PatchesFor(release), FromCache).FirstOrDefault(offer => ReadInstalled(offer.Name).Count > 0)?.Name;

    private static string PatchesFor(string release) => $"kpatch-patch = {release}";

    private static IReadOnlyList<PackageId> Query(string capability, params string[] options)
    {
        string[] arguments =
        [
            "repoquery", .. options, ExitOnLock, "--latest-limit=1", "--whatprovides", capability,
            "--qf", PackageId.Format,
        ];
        var answer = Ask(arguments, options.Contains(FromCache) ? s_cacheDeadline : s_queryDeadline);
        var offers = PackageId.ParseAll(answer.Output);
        var ignored = answer.Errors.Split('\n')
            .FirstOrDefault(line => line.StartsWith("Ignoring repositories", StringComparison.Ordinal));
        if (offers.Count == 0 && ignored is not null)
            throw new ToolFailedException("dnf", null, $"nothing found, but not every repository answers: {ignored}");
        return offers;
    }

    /// <summary>Asks rpm whether exactly this package is installed.</summary>
    public static bool IsInstalled(PackageId package) => ReadInstalled(package.Name).Contains(package);

    private static IReadOnlyList<PackageId> ReadInstalled(string name)
    {
        string[] arguments = ["-q", "--qf", PackageId.Format, name];
        var answer = Tool.TryRun("rpm", arguments);
        if (answer.ExitCode == 0)
            return PackageId.ParseAll(answer.Output);
        if (answer.Output.Contains("is not installed", StringComparison.Ordinal))
            return [];
        throw Tool.Failed("rpm", arguments, answer);
    }

    /// <summary>
    /// What installing this package from the repositories would do; null and dnf's reason if it is impossible.
    /// </summary>
    public static DnfTransaction? TryFromRepository(PackageId package, out string why) =>
        Simulate([.. s_fromRepository, "--assumeno", package.ToString()], out why);

    /// <summary>The installed version of this package is the newest one that dnf may install.</summary>
    public static bool HasNewestAllowed(string name) =>
        Simulate([.. s_fromRepository, "--best", "--assumeno", name], out _) is { Changes.Count: 0 };

    /// <summary>Downloads this package, and what it depends on, into a folder.</summary>
    /// <returns>Why dnf does not trust the package, or null if it does.</returns>
    public static string? Download(PackageId package, string folder)
    {
        // With -y, dnf imports every key that a repository names. Without gpgkey, only the keys count that rpm has.
        string[] arguments =
        [
            .. s_fromRepository, "-y", "--setopt=*.gpgkey=", "--downloadonly", $"--destdir={folder}",
            package.ToString(),
        ];
        var answer = TryRun(arguments, s_changeDeadline);
        if (answer.ExitCode == 0)
            return null;
        return IsDistrust(answer) ? Reason(answer) : throw Failed(arguments, answer);
    }

    /// <summary>What installing this file would do; null and dnf's reason if it is impossible.</summary>
    public static DnfTransaction? TryFromFile(string file, out string why) =>
        Simulate([.. s_fromFile, "--assumeno", file], out why);

    public static void Install(string file)
    {
        string[] arguments = [.. s_fromFile, "-y", file];
        var answer = TryRun(arguments, s_changeDeadline);
        if (answer.ExitCode != 0)
            throw Failed(arguments, answer);
    }

    /// <summary>The signature is wrong, or there is no key to check it with. Trying again does not help.</summary>
    public static bool IsDistrust(ToolAnswer answer) =>
        answer.Errors.Contains("GPG check FAILED", StringComparison.Ordinal)
        || (answer.Errors + answer.Output).Contains("do not have any GPG public keys", StringComparison.Ordinal);

    /// <summary>Why dnf failed, in one line.</summary>
    public static string Reason(ToolAnswer answer)
    {
        var lines = (string.IsNullOrWhiteSpace(answer.Errors) ? answer.Output : answer.Errors)
            .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).ToList();
        var locked = FindLock(lines);
        if (answer.ExitCode == Locked && locked is not null)
        {
            var holder = lines.Find(line => line.StartsWith("The application with PID ", StringComparison.Ordinal));
            return $"locked by {holder?.Split(": ")[^1] ?? "another program"} (process {locked.Split(' ')[^1]})";
        }

        if (lines.Exists(line => line.Contains("can't create transaction lock", StringComparison.Ordinal)))
            return "another program is changing the rpm database";
        // Start at dnf's own "Error". The notes before it are about other things.
        var start = Math.Max(0, lines.FindIndex(line => line.StartsWith("Error:", StringComparison.Ordinal)));
        var reason = string.Join(' ', lines.Skip(start)
            .Where(line => line is not "Error:" && !line.StartsWith("(try to", StringComparison.Ordinal)));
        if (reason.Length == 0)
            return "no error message";
        return reason.Length <= LongestReason ? reason : reason[..LongestReason] + "…";
    }

    private static DnfTransaction? Simulate(string[] arguments, out string why)
    {
        var answer = TryRun(arguments, s_queryDeadline);
        why = IsHidden(answer) ? VersionLocked : Reason(answer);
        if (answer.ExitCode == 0 || answer.Errors.Contains("Operation aborted", StringComparison.Ordinal))
            return DnfTransaction.Parse(answer.Output);
        // The solver's result stays the same until packages or repositories change, and a missing key stays missing.
        // Anything else may work the next time.
        return IsImpossible(answer) || IsHidden(answer) || IsDistrust(answer) ? null : throw Failed(arguments, answer);
    }

    // repoquery ignores version locks, so such a package is offered.
    private static bool IsHidden(ToolAnswer answer) =>
        answer.ExitCode != 0 && answer.Output.Contains("filtered out by exclude filtering", StringComparison.Ordinal);

    private static bool IsImpossible(ToolAnswer answer) =>
        answer.Errors.Contains("Problem", StringComparison.Ordinal)
        && answer.Errors.Contains("\n  - ", StringComparison.Ordinal);

    private static ToolAnswer TryRun(string[] arguments, TimeSpan deadline) =>
        RunAfterQueries([.. arguments, WithExcluded], deadline);

    // The agent starts the worker and the self-check at the same moment. Each query of the self-check holds the lock
    // for about a second, but after a failure, the worker would only ask again in five minutes.
    private static ToolAnswer RunAfterQueries(string[] arguments, TimeSpan deadline)
    {
        var answer = Tool.TryRun("dnf", arguments, deadline);
        for (var tries = 1; tries < MostTries && IsLockedByQuery(answer); tries++)
            answer = Tool.TryRun("dnf", arguments, deadline);
        return answer;
    }

    private static bool IsLockedByQuery(ToolAnswer answer)
    {
        if (answer.ExitCode != Locked || FindLock(answer.Errors.Split('\n')) is not { } line)
            return false;
        // A process that has ended has no command line.
        var command = FactReader.Try(() => File.ReadAllText($"/proc/{line.Split(' ')[^1]}/cmdline")).OrNull();
        return string.IsNullOrEmpty(command) || command.Split('\0').Contains(FromCache);
    }

    private static string? FindLock(IEnumerable<string> lines) =>
        lines.FirstOrDefault(line => line.Contains(" already locked by ", StringComparison.Ordinal));

    private static ToolFailedException Failed(string[] arguments, ToolAnswer answer) =>
        new($"dnf {arguments[0]}", answer.ExitCode, Reason(answer));
}
