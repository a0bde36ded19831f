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
            mkdir "$scratch/runtime" "$scratch/checkout"
            mount --no-mtab --bind "$runtime" "$scratch/runtime"
            mount --no-mtab --bind "$checkout" "$scratch/checkout"
            for folder; do
                mkdir -p "$scratch$folder/upper" "$scratch$folder/work"
                mount --no-mtab -t overlay -o "lowerdir=$folder,upperdir=$scratch$folder/upper,workdir=$scratch$folder/work" overlay "$folder"
            done
            # An overlay hides the mounts below its folder. The runtime and the checkout may be such mounts.
            mkdir -p "$runtime" "$checkout"
            mount --no-mtab --bind "$scratch/checkout" "$checkout"
            mount --no-mtab --bind "$scratch/runtime" "$runtime"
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
