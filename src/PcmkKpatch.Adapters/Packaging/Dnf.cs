namespace PcmkKpatch.Packaging;

/// <summary>dnf 4's command line, which changes things. Questions go to a <see cref="DnfSession"/>.</summary>
internal static class Dnf
{
    /// <summary>The tools that patch=package needs.</summary>
    public static readonly IReadOnlyList<string> Tools = ["dnf", "rpm", "rpm2cpio", "cpio"];

    /// <summary>The options for a change that needs no repository, and that no setting in dnf.conf may hide.</summary>
    public static readonly IReadOnlyList<string> Offline =
    [
        "-y", "--disablerepo=*", "--disableexcludes=all", "--disableplugin=kpatch", "--color=never",
        "--setopt=assumeno=False", "--setopt=debuglevel=2", "--setopt=errorlevel=3", "--setopt=keepcache=True",
    ];

    /// <summary>
    /// Installs exactly the files that follow. No localpkg_gpgcheck, because they have passed the gpgcheck of their
    /// repositories.
    /// </summary>
    public static readonly IReadOnlyList<string> FromFiles =
        ["install", .. Offline, "--setopt=install_weak_deps=False", "--setopt=localpkg_gpgcheck=False"];

    /// <summary>The scriptlets of a live patch would load it at once, and have it loaded at boot.</summary>
    public const string WithoutScriptlets = "--setopt=tsflags=noscripts";

    private const int Locked = 200;
    private static readonly TimeSpan s_deadline = TimeSpan.FromMinutes(10);

    // A self-check has five minutes, and must also publish its results if dnf hangs.
    private static readonly TimeSpan s_fillDeadline = TimeSpan.FromMinutes(2);

    /// <summary>dnf only fails there when it really installs something. It looks for that file itself.</summary>
    public static string? FindWhyReadOnly() => Posix.IsWritable("/usr") && !File.Exists("/run/ostree-booted")
        ? null
        : "/usr is read-only (image mode)";

    /// <summary>Installs a live patch. It fails if dnf is locked, and the caller tries again.</summary>
    public static void InstallPatch(string file) =>
        Run([.. FromFiles, WithoutScriptlets, "--setopt=exit_on_lock=True", file], s_deadline);

    /// <summary>Downloads the metadata, as dnf-makecache.timer does.</summary>
    public static void FillCache() => Run(["makecache"], s_fillDeadline);

    /// <summary>What "dnf upgrade" would install if you typed it.</summary>
    public static IReadOnlyList<InstalledPackage> ListUpgrade(TimeSpan deadline)
    {
        string[] arguments = ["upgrade", "--assumeno", "--verbose", "--color=never", "--setopt=tsflags=test"];
        var answer = Tool.TryRun("dnf", arguments, deadline);
        if (answer.ExitCode != 0 && !answer.Says("Operation aborted"))
            throw new ToolFailedException("dnf upgrade", answer.ExitCode, FindReason(answer));
        // Its table breaks long lines. These are like "---> Package bash.x86_64 5.1.8-9.el9 will be an upgrade".
        return
        [
            .. from words in answer.Output.Split('\n').Select(line => line.Split(' '))
               where words is ["--->", "Package", _, _, "will", "be", .., "installed" or "upgrade" or "downgrade"]
               let dot = words[2].LastIndexOf('.')
               select new InstalledPackage(words[2][..dot], words[3], words[2][(dot + 1)..]),
        ];
    }

    /// <summary>Unless its settings say so, dnf-automatic.timer only downloads updates.</summary>
    public static bool InstallsAutomatically()
    {
        const string Ask = "from dnf.automatic.main import AutomaticConfig as c; print(c().commands.apply_updates)";
        var python = DnfSession.FindInterpreter();
        return Tool.Run(python[0], [.. python[1..], "-c", Ask]).Trim() != "False";
    }

    public static string DescribeLock(int process)
    {
        var name = Fact.Try(() => File.ReadAllText($"/proc/{process}/comm").Trim()).OrNull();
        return $"locked by {name ?? "another program"} (process {process})";
    }

    private static void Run(string[] arguments, TimeSpan deadline)
    {
        var answer = Tool.TryRun("dnf", arguments, deadline);
        if (answer.ExitCode != 0)
            throw new ToolFailedException("dnf " + arguments[0], answer.ExitCode, FindReason(answer));
    }

    private static string FindReason(ToolAnswer answer)
    {
        var printed = answer.Message;
        if (answer.ExitCode == Locked && printed.FindNumberAfter(" already locked by ") is { } process)
            return DescribeLock(process);
        if (printed.Contains("can't create transaction lock"))
            return "another program is changing the rpm database";
        // The notes before dnf's own "Error" are about other things.
        return printed.Edit(all => all[Math.Max(0, all.IndexOf("Error:", StringComparison.Ordinal))..])
            .KeepError("dnf");
    }
}
