using System.Text.Json;
using PcmkKpatch.Tests;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>
/// Runs the published binary in a mount namespace, so it does not change the machine. /var/lib and /run keep their
/// files from one call to the next. /usr/sbin has only the tools that the product uses: the real ones of Pacemaker, and
/// scripts for systemctl, systemd-run and corosync-cmapctl, because neither systemd nor corosync runs here.
/// </summary>
internal sealed class Sandbox : IDisposable
{
    private const string Enter =
        """
        set -e
        box=$1 product=$2 mounts=$3; shift 3
        mount() { command mount --no-mtab "$@"; }  # no notes of its own in /run
        mount --bind /usr/sbin "$box/real"
        mount --bind "$product" "$box/libexec"
        mount --bind "$box/lib" /var/lib
        mount --bind "$box/run" /run
        mount -t tmpfs cache /var/cache  # the real dnf locks it
        mount --bind "$box/tools" /usr/sbin
        eval "$mounts"
        exec "$@"
        """;

    // Stops the worker like systemd, when the condition $2 is true. Exits with 99 if that does not happen.
    private const string Work =
        """
        "$1" run & worker=$!
        tries=0
        until eval "$2" 2>/dev/null; do
            tries=$((tries + 1))
            kill -0 $worker && [ $tries -lt 1200 ] || { kill $worker; exit 99; }
            sleep 0.1
        done
        kill $worker
        wait $worker
        """;

    private const string Votes =
        """
        cat <<end
        Nodes:            3
        Node ID:          1
        Total votes:      3
        Quorum:           2
        Flags:            Quorate
        Membership information
             1          1 10.0.0.1 (local)
             2          1 10.0.0.2
             3          1 10.0.0.3
        end
        """;

    private static readonly string[] s_tools =
    [
        "crm_mon",
        "cibadmin",
        "crm_attribute",
        "crm_node",
        "crmadmin",
        "crm_simulate",
        "attrd_updater",
    ];
    private readonly TempFolder _folder = new();
    private readonly CibFile? _cib;

    /// <param name="cib">
    /// The CIB in the folder Cibs of a cluster in which this is n1. Null if no cluster runs here.
    /// </param>
    public Sandbox(string? cib = null)
    {
        foreach (var name in (string[])["real", "libexec", "lib", "run", "tools", "ocf"])
            Directory.CreateDirectory(_folder.At(name));
        foreach (var tool in s_tools)
        {
            Shell.Installed(tool);
            File.CreateSymbolicLink(_folder.At($"tools/{tool}"), _folder.At($"real/{tool}"));
        }

        // One program for all scripts, because Shell.WriteProgram starts a process.
        Shell.WriteProgram(_folder.At("stand-in"), ". \"$0.sh\"");
        var note = $"printf '%s\\n' \"$@\" >>{_folder.At("started")}";
        // As in RHEL 8.2 to 8.10.
        Tool(
            "systemd-run",
            $"""
            case $* in
                *LockPersonality*) echo 'Unknown assignment: LockPersonality=yes' >&2; exit 1;;
                *self-check*) touch {_folder.At("self-check")}; exit 0;;
            esac
            {note}
            """);
        // In a chroot, it does nothing without this variable.
        Tool("systemctl", $"""
            case $1 in
                start) [ "$SYSTEMD_IGNORE_CHROOT" = 1 ] || exit 0 ;;
                is-enabled) echo "Failed to get unit file state for $2: No such file or directory" >&2; exit 1 ;;
                *) exit 1 ;;
            esac
            {note}
            """);
        Tool("corosync-cmapctl", "exit 1");
        Tool("insmod", $"touch {_folder.At("insmod-was-called")}; exit 1");
        File.CreateSymbolicLink(Agent, _folder.At("libexec/pcmk-kpatch-agent"));
        if (cib is null)
            return;
        _cib = new CibFile(cib, isForThisProcess: false);
        ThreeNodes();
    }

    /// <summary>The CIB that the programs in here read and write.</summary>
    public CibFile Cib => _cib ?? throw new InvalidOperationException("no cluster runs in this sandbox");

    /// <summary>The agent, by its name in the OCF folder.</summary>
    public string Agent => _folder.At("ocf/kpatch");

    /// <summary>The command line.</summary>
    public string Program => _folder.At("libexec/pcmk-kpatch");

    /// <summary>
    /// A script that runs before each program, for example to mount more. $box is the folder of this sandbox.
    /// </summary>
    public string Mounts { get; set; } = ":";

    /// <summary>
    /// The arguments of "systemd-run" and "systemctl start" since the last call of this method, one on each line.
    /// </summary>
    public string Started()
    {
        var file = _folder.At("started");
        var text = File.Exists(file) ? File.ReadAllText(file) : "";
        File.Delete(file);
        return text;
    }

    /// <summary>True if a self-check was started since the last call of this method.</summary>
    public bool ChecksItself()
    {
        var isAsked = File.Exists(_folder.At("self-check"));
        File.Delete(_folder.At("self-check"));
        return isAsked;
    }

    /// <summary>The path of a file in the /var/lib of this sandbox.</summary>
    public string Library(string name) => _folder.At($"lib/{name}");

    /// <summary>The path of a file in its /var/lib/pcmk-kpatch.</summary>
    public string State(string name) => _folder.At($"lib/pcmk-kpatch/{name}");

    /// <summary>The path of a file in its /run/pcmk-kpatch.</summary>
    public string Runtime(string name) => _folder.At($"run/pcmk-kpatch/{name}");

    /// <summary>Writes a file and creates its folder.</summary>
    public void Lay(string path, string content)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(path)!);
        File.WriteAllText(path, content);
    }

    /// <summary>Writes that this node crashed while that patch was on probation.</summary>
    public void Quarantine(string patch, string build) => Lay(
        State($"quarantine/{build}.json"),
        JsonSerializer.Serialize(new PatchProbation("b", patch, build), Records.Default.PatchProbation));

    /// <summary>Every file that was left in /var/lib and /run.</summary>
    public string[] Left() =>
        [
            .. ((string[])["lib", "run"])
                .SelectMany(f => Directory.EnumerateFileSystemEntries(_folder.At(f), "*", SearchOption.AllDirectories))
                .Select(p => p[_folder.Path.Length..])
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>The path of a real tool, for the script that takes its place.</summary>
    public string RealTool(string name) => _folder.At($"real/{name}");

    /// <summary>Puts a script into the place of a tool.</summary>
    public void Tool(string name, string script)
    {
        // Questions go to the interpreter of dnf.
        if (name == "dnf")
        {
            name = "dnf-python";
            Shell.WriteProgram(_folder.At("tools/dnf"), "", interpreter: _folder.At($"tools/{name}"));
        }

        var path = _folder.At($"tools/{name}");
        File.WriteAllText($"{path}.sh", script);
        File.Delete(path);
        File.CreateSymbolicLink(path, _folder.At("stand-in"));
    }

    // Scripts in the place of tools that need a running cluster: this is n1 of three nodes with quorum, and one device
    // fences them.
    private void ThreeNodes()
    {
        Tool("crm_node", "case $1 in --name) echo n1;; *) echo 1;; esac");
        Tool(
            "stonith_admin",
            "echo '<pacemaker-result><list name=\"devices\"><item name=\"device\">fence</item></list><status "
                + "code=\"0\"/></pacemaker-result>'");
        Tool("corosync-quorumtool", Votes);
        // No node has published a private attribute. A write fails, because no daemon runs here.
        Tool("attrd_updater", $"case $* in *--query*) exit 78;; esac; exec {_folder.At("real/attrd_updater")} \"$@\"");
    }

    /// <summary>Sets the state of the DC.</summary>
    public void Dc(string state)
    {
        Tool("crmadmin", $"""
            case $1 in
                --dc_lookup) echo 'Designated Controller is: n1' ;;
                *) echo 'Controller on n1 in state {state}: ok' ;;
            esac
            """);
    }

    /// <summary>This is n1, without quorum: before Pacemaker 2.1.7 crm_node has an exit code for that.</summary>
    public void WithoutQuorum() => Tool("crm_node", "case $1 in --name) echo n1;; *) echo 0; exit 106;; esac");

    /// <summary>GRUB has this menu, and no variables.</summary>
    public void HaveGrub(string config)
    {
        Tool("grub2-editenv", "exit 0");
        Lay(_folder.At("boot/grub2/grub.cfg"), config);
        Mounts += "\nmount --bind \"$box/boot\" /boot";
    }

    /// <summary>Takes a tool away.</summary>
    public void Without(string name) => File.Delete(_folder.At($"tools/{name}"));

    /// <summary>Runs the agent. Like Pacemaker, it gives a recurring monitor its interval.</summary>
    public Answer Act(string action, params (string Name, string Value)[] environment) => Run(
        [Agent, action],
        action == "monitor" ? [("OCF_RESKEY_CRM_meta_interval", "30000"), .. environment] : environment);

    /// <summary>Runs the agent's monitor once, as Pacemaker does to see whether the agent is started.</summary>
    public Answer Probe(params (string Name, string Value)[] environment) => Run([Agent, "monitor"], environment);

    /// <summary>Runs the command line.</summary>
    public Answer Verb(params string[] arguments) => Run([Program, .. arguments]);

    /// <summary>Runs the worker until a condition of the shell is true, and then stops it.</summary>
    public Answer RunWorkerUntil(string condition, int exitCode = 0)
    {
        var answer = Run(["sh", "-c", Work, "sh", Program, condition]);
        Assert.That(answer.ExitCode, Is.EqualTo(exitCode), answer.ToString());
        return answer;
    }

    /// <summary>Runs a command in here. Its environment has only these variables, and CIB_file.</summary>
    public Answer Run(string[] command, params (string Name, string Value)[] environment)
    {
        var variables = environment.ToDictionary(e => e.Name, e => e.Value);
        if (_cib is not null)
            variables["CIB_file"] = _cib.Path;
        return Shell.Run(
            "unshare",
            ["--mount", "--propagation", "private", "sh", "-c", Enter, "sh", _folder.Path, Product, Mounts, .. command],
            variables);
    }

    public void Dispose()
    {
        Assert.That(File.Exists(_folder.At("insmod-was-called")), Is.False, "nothing here may load a module");
        _cib?.Dispose();
        _folder.Dispose();
    }

    /// <summary>
    /// A script for <see cref="Mounts"/>. It puts files in the place of the kernel's: those of a healthy kernel without
    /// a patch. They are in $fake.
    /// </summary>
    public static string KernelFiles(string release) => $"""
        fake="$box/fake"
        mkdir -p "$fake/sys/kernel/livepatch" "$fake/sys/module" "$fake/sysctl"
        echo {release} >"$fake/sysctl/osrelease"; echo 0 >"$fake/sysctl/tainted"
        echo 1 >"$fake/sysctl/ftrace_enabled"; echo 0 >"$fake/sysctl/modules_disabled"
        mount --bind "$fake/sysctl" /proc/sys/kernel
        mount --bind "$fake/sys" /sys

        """;

    /// <summary>A value of the parameter window. The window opens in three days.</summary>
    public static string ClosedWindow { get; } = $"{DateTime.UtcNow.AddDays(3):ddd} 01:00-05:00";

    private static string Product
    {
        get
        {
            var folder = Sources.Path("out");
            foreach (var file in (string[])["pcmk-kpatch", "pcmk-kpatch-agent"])
                Assert.That(File.Exists(Path.Combine(folder, file)), $"out/{file} is not there: make build");
            return folder;
        }
    }
}
