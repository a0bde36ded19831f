using Microsoft.Extensions.Logging.Abstractions;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>A machine with rpm, dnf and one repository, in a mount namespace.</summary>
internal sealed class PackageNode : IDisposable
{
    private const string Trace = "/var/lib/scriptlets-ran";
    private readonly TempFolder _folder = new();
    private int _keys;

    public PackageNode() => Packages = new Packages(NullLogger.Instance, () => Uptime);

    public Packages Packages { get; }

    /// <summary>The time since boot.</summary>
    public TimeSpan Uptime { get; set; } = TimeSpan.FromDays(1);

    public string Repository => _folder.At("repository");

    private string Key => _folder.At($"gnupg{_keys}/key");

    /// <summary>
    /// Runs the test on a machine where these packages are installed, and the repository offers others.
    /// </summary>
    public static void Run(string[] installed, string[] offered, Action<PackageNode> test)
    {
        using var node = new PackageNode();
        MountNamespace.Run(() =>
        {
            Directory.CreateDirectory("/etc/rpm");
            File.WriteAllText("/etc/rpm/macros", "%_dbpath /var/lib/rpm\n");
            Directory.CreateDirectory("/etc/yum.repos.d");
            Directory.CreateDirectory("/etc/dnf/plugins");
            File.WriteAllText("/etc/dnf/plugins/local.conf", "[main]\nenabled=false\n");
            // RHEL's own settings; Debian's dnf passes over a repository that does not answer.
            File.WriteAllText(
                "/etc/dnf/dnf.conf",
                "[main]\ngpgcheck=1\ninstallonly_limit=3\nclean_requirements_on_remove=True\nbest=True\n"
                    + "skip_if_unavailable=False\n");
            Directory.CreateDirectory("/etc/dnf/vars");
            File.WriteAllText("/etc/dnf/vars/releasever", "9");
            Paths.Prepare();
            node.Configure("gpgcheck=0");
            node.Offer(offered);
            Install([.. Rpms.Base, .. installed]);
            test(node);
        }, "/etc", "/usr", "/var");
    }

    /// <summary>The repository's configuration.</summary>
    public void Configure(string more) =>
        File.WriteAllText(
            "/etc/yum.repos.d/patches.repo",
            $"[patches]\nname=patches\nbaseurl={WebServer.UrlOf(Repository)}\nmetadata_expire=0\n{more}\n"
        );

    /// <summary>Now the repository has these.</summary>
    public void Offer(params string[] files)
    {
        if (Directory.Exists(Repository))
            Directory.Delete(Repository, recursive: true);
        Directory.CreateDirectory(Repository);
        foreach (var file in files)
            File.Copy(file, Path.Combine(Repository, Path.GetFileName(file)));
        Must(Shell.Run("createrepo_c", ["--quiet", Repository]));
        Expire();
    }

    /// <summary>Adds updateinfo.xml or modules.yaml to the repository.</summary>
    public void AddMetadata(string name, string text)
    {
        File.WriteAllText($"{Repository}/{name}", text);
        Must(Shell.Run("modifyrepo_c", [$"{Repository}/{name}", $"{Repository}/repodata"]));
        Expire();
    }

    /// <summary>Now the repository has these security advisories. A reference that is no CVE gets no id.</summary>
    public void Advise(params (string File, string Severity, string References)[] advisories)
    {
        var updates = advisories.Select((advisory, number) =>
        {
            var id = PackageId.Parse(Rpms.NameOf(advisory.File));
            var references = advisory.References.Split(' ', StringSplitOptions.RemoveEmptyEntries)
                .Select(word => word is ['C', ..] ? $"<reference id='{word}' type='cve'/>" : "<reference/>");
            return $"""
                <update type='security' status='final'><id>TEST-{number}</id><severity>{advisory.Severity}</severity>
                <references>{string.Concat(references)}</references><pkglist><collection>
                <package name='{id.Name}' epoch='0' version='{id.Version}' release='{id.Release}' arch='{id.Arch}'/>
                </collection></pkglist></update>
                """;
        });
        AddMetadata("updateinfo.xml", $"<updates>{string.Concat(updates)}</updates>");
    }

    /// <summary>Locks the installed versions of these packages.</summary>
    public static void Lock(string pattern)
    {
        File.WriteAllText(
            "/etc/dnf/plugins/versionlock.conf", "[main]\nenabled=1\nlocklist=/etc/dnf/plugins/versionlock.list\n");
        Must(Shell.Run("dnf", ["versionlock", "add", pattern]));
    }

    /// <summary>What the metadata that dnf has says, as the self-check reads it.</summary>
    public static DnfKernels? ReadCache() => RebootReader.ReadCache(Rpms.Kernel);

    /// <summary>
    /// Makes a new key, and signs these packages of the repository. Returns the configuration that requires signatures.
    /// </summary>
    public string Sign(params string[] files)
    {
        const string Script =
            """
            set -e
            export GNUPGHOME=$1; shift
            mkdir -m 700 "$GNUPGHOME"
            trap 'gpgconf --kill all' EXIT
            gpg --batch --quiet --passphrase '' --quick-gen-key 'Tests <tests@invalid>' rsa2048 sign never
            gpg --armor --export >"$GNUPGHOME/key"
            [ $# -eq 0 ] || rpmsign --define '__gpg /usr/bin/gpg' --define '_gpg_name Tests' --addsign "$@"
            """;
        _keys++;
        var packages = files.Select(file => Path.Combine(Repository, Path.GetFileName(file)));
        Must(Shell.Script(Script, [Path.GetDirectoryName(Key)!, .. packages]));
        Must(Shell.Run("createrepo_c", ["--quiet", Repository]));
        return $"gpgcheck=1\ngpgkey=file://{Key}";
    }

    /// <summary>Has rpm trust the newest key.</summary>
    public void ImportKey() => Must(Shell.Run("rpm", ["--import", Key]));

    /// <summary>The repository still lists this package, but its file cannot be downloaded.</summary>
    public void LoseFile(string file) => File.Delete(Path.Combine(Repository, Path.GetFileName(file)));

    /// <summary>The repository is gone.</summary>
    public void LoseRepository()
    {
        Directory.Delete(Repository, recursive: true);
        Expire();
    }

    /// <summary>Installs packages without their scriptlets and dependencies.</summary>
    public static void Install(params string[] files) =>
        Must(Shell.Run("rpm", ["--upgrade", "--noscripts", "--notriggers", "--nodeps", .. files]));

    /// <summary>True if exactly this version of the package is installed.</summary>
    public static bool Has(string file) => Shell.Run("rpm", ["-q", Rpms.NameOf(file)]).ExitCode == 0;

    /// <summary>All installed packages.</summary>
    public static string[] All() =>
        [
            .. Shell
                .Run("rpm", ["-q", "-a"])
                .Output.Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>The scriptlets that ran.</summary>
    public static string Scriptlets() => File.Exists(Trace) ? File.ReadAllText(Trace) : "";

    /// <summary>The downloaded packages that are still there.</summary>
    public static string[] Fetched() =>
        Directory.Exists(Paths.Packages)
            ? [.. Directory.EnumerateFileSystemEntries(Paths.Packages).Select(p => Path.GetFileName(p))]
            : [];

    /// <summary>Replaces a tool by a script.</summary>
    public static void Tool(string name, string script) => Shell.WriteProgram($"/usr/bin/{name}", script);

    public void Dispose() => _folder.Dispose();

    // metadata_expire=0 counts whole seconds. Within the same second, dnf would use the old metadata.
    private static void Expire()
    {
        if (Directory.EnumerateFileSystemEntries("/var/cache/dnf").Any())
            Must(Shell.Run("dnf", ["clean", "expire-cache"]));
    }

    private static void Must(Answer answer) => Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
}
