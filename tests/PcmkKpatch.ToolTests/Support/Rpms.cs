using PcmkKpatch.Tests.Kernel;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>Packages for the tests. Each is built only once.</summary>
internal static class Rpms
{
    private static readonly TempFolder s_folder = Cleanup.AtTheEnd(new TempFolder());
    private static readonly Dictionary<string, string> s_built = [];

    /// <summary>The release of the kernel that the patches are for.</summary>
    public static string Kernel { get; } = "5.14.0-362.8.1.el9_3.x86_64";

    /// <summary>The packages that a live patch and its scriptlets require.</summary>
    public static string[] Base =>
        [
            Other("kernel-core", more: $"Provides: kernel-uname-r = {Kernel}"),
            Other("kpatch", "0.9.7"),
            Other("bash", more: "Provides: /bin/sh"),
        ];

    /// <summary>A package that holds a live patch.</summary>
    /// <param name="number">Its release number. The newest package has the highest one.</param>
    /// <param name="version">0 for the empty package.</param>
    /// <param name="modules">How many modules it holds.</param>
    /// <param name="more">More lines of its spec's head.</param>
    /// <param name="folder">Where its modules go.</param>
    public static string Patch(
        int number, string version = "1", int modules = 1, string more = "", string? folder = null)
    {
        var defines =
            $"patch_version={version}\0patch_release={number}\0modules={modules}"
            + (more.Length > 0 ? $"\0more={more}" : "")
            + (folder is null ? "" : $"\0folder={folder}");
        return Build("kpatch-patch", $"module={Module(version, number)}\0{defines}");
    }

    /// <summary>A kernel with a changelog.</summary>
    /// <param name="build">The part of its release that differs between two kernels.</param>
    /// <param name="isNewer">The changelog has a newer entry.</param>
    public static string KernelCore(string build, bool isNewer = false) =>
        Build("kernel-core", $"kernel_build={build}" + (isNewer ? "\0is_newer=1" : ""));

    /// <summary>A package with a file, and with scriptlets that can be told to fail.</summary>
    public static string Program(
        string name, int version, string more = "%{nil}", int bytes = 1, string inPost = ":") =>
        Build("program", $"program={name}\0program_version={version}\0more={more}\0bytes={bytes}\0in_post={inPost}");

    /// <summary>The packages of a kernel that is installed beside others.</summary>
    public static string[] Kernels(string build)
    {
        string Kernel(string name) =>
            Build("program", $"program={name}\0program_version=5.14.0\0program_release={build}.el9_3\0is_kernel=1");
        return [Kernel("kernel-core"), Kernel("kernel-modules-extra")];
    }

    /// <summary>A package without files.</summary>
    public static string Other(string name, string version = "1", string more = "") =>
        Build("other", $"other={name}\0other_version={version}" + (more.Length > 0 ? $"\0more={more}" : ""));

    /// <summary>The full name of the package in that file, as rpm prints it.</summary>
    public static string NameOf(string file) => Path.GetFileNameWithoutExtension(file);

    /// <summary>The path of the module after the installation of that package.</summary>
    public static string PathOf(int number, string version = "1") =>
        $"/usr/lib/kpatch/{Kernel}/kpatch-5_14_0-362_8_1-{version}-{number}.ko";

    private static string Module(string version, int number)
    {
        var path = s_folder.At($"{version}-{number}.ko");
        var module = new ModuleFile
        {
            Info = $"name=kpatch_5_14_0_362_8_1_{version}_{number}\0livepatch=Y\0vermagic={Kernel} SMP mod_unload\0",
            Notes = ModuleFile.BuildIdNote([0xAB, (byte)number]),
        };
        lock (s_built)
        {
            // Write it only once, because the rpmbuild of another test may be reading it.
            if (!File.Exists(path))
                File.WriteAllBytes(path, module.Bytes());
        }

        return path;
    }

    private static string Build(string spec, string defines)
    {
        lock (s_built)
        {
            if (s_built.TryGetValue(spec + defines, out var file))
                return file;
            var top = s_folder.At($"build-{s_built.Count}");
            var answer = Shell.Run(
                "rpmbuild",
                [
                    "-bb",
                    "--quiet",
                    "--define",
                    $"_topdir {top}",
                    "--define",
                    $"_dbpath {top}/db",
                    "--define",
                    $"kernel_release {Kernel}",
                    .. defines
                        .Split('\0')
                        .SelectMany(define =>
                            (string[])
                                ["--define", define.Split('=', 2) is var words ? $"{words[0]} {words[1]}" : define]),
                    Path.Combine(TestContext.CurrentContext.TestDirectory, "Specs", spec + ".spec"),
                ]);
            Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
            return s_built[spec + defines] = Directory
                .GetFiles($"{top}/RPMS", "*.rpm", SearchOption.AllDirectories)
                .Single();
        }
    }
}
