using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using PcmkKpatch.Tests;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>
/// A thread in its own mount namespace. There a test can call the classes of the product without changing the machine.
/// The programs that it starts run there, too.
/// </summary>
internal static partial class MountNamespace
{
    private const int NewNamespace = 0x00020000;

    /// <summary>Runs the test there, with an empty /run. Changes in these folders are gone afterwards.</summary>
    public static void Run(Action test, params string[] folders)
    {
        using var scratch = new TempFolder();
        ExceptionDispatchInfo? failure = null;
        var thread = new Thread(() =>
        {
            try
            {
                Enter(scratch.Path, folders);
                test();
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }
        });
        thread.Start();
        thread.Join();
        failure?.Throw();
    }

    private static void Enter(string scratch, string[] folders)
    {
        Assert.That(Unshare(NewNamespace), Is.Zero, "the tests must run as root and may have mounts of their own");
        const string Script =
            """
            set -e
            scratch=$1 runtime=$2 checkout=$3; shift 3
            mount --no-mtab --make-rprivate /
            mount --no-mtab -t tmpfs scratch "$scratch"
            for folder; do
                room=$scratch$folder
                mkdir -p "$room/upper" "$room/work" "$room/new"
                mount --no-mtab -t overlay -o "lowerdir=$folder,upperdir=$room/upper,workdir=$room/work" overlay "$room/new"
                # An overlay hides the mounts below its folder. The runtime may load a library from there at any moment.
                for kept in "$runtime" "$checkout"; do
                    case $kept in "$folder"/*)
                        mkdir -p "$room/new${kept#"$folder"}"
                        mount --no-mtab --bind "$kept" "$room/new${kept#"$folder"}" ;;
                    esac
                done
                mount --no-mtab --move "$room/new" "$folder"
            done
            mount --no-mtab -t tmpfs run /run
            """;
        var runtime = RuntimeEnvironment.GetRuntimeDirectory();
        var answer = Shell.Script(Script, [scratch, runtime, Sources.Path(), .. folders]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
    }

    [LibraryImport("libc", EntryPoint = "unshare", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static partial int Unshare(int flags);
}
