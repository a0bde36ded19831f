using PcmkKpatch.Tests.Kernel;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>Packages for the tests. Each is built only once.</summary>
internal static class Rpms
{
    private static readonly TempFolder s_folder = Cleanup.AtTheEnd(new TempFolder());
    private static readonly Dictionary<string, string[]> s_built = [];
    private static readonly string[] s_usualParts = ["", "core", "modules-core", "modules-extra"];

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
        string name, int version, string more = "%{nil}", int bytes = 1, string inPost = ":", string release = "1",
        string architecture = "x86_64") => BuildAll(
            "program",
            $"program={name}\0program_version={version}\0program_release={release}\0more={more}\0bytes={bytes}\0"
                + $"in_post={inPost}",
            architecture: architecture).Single();

    /// <summary>The packages of a kernel that a node usually has.</summary>
    /// <param name="build">For example 362.8.1.el9_3.</param>
    /// <param name="more">Another macro of kernel.spec, as name=value.</param>
    public static string[] Kernels(string build, string more = "unused=1") =>
        [.. s_usualParts.Select(part => KernelPart(build, part, more))];

    public static string KernelPart(string build, string part, string more = "unused=1") =>
        BuildAll("kernel", $"kernel_build={build}\0{more}")
            .Single(file => NameOf(file) == $"{$"kernel-{part}".TrimEnd('-')}-5.14.0-{build}.x86_64");

    /// <summary>The live patch for any kernel. Number 0 is the empty package.</summary>
    public static string PatchFor(string build, int number, int daysAgo = 0, string cves = "none")
    {
        var (kernel, family) = ($"5.14.0-{build}.x86_64", $"5_14_0-{build.Split(".el")[0].Replace('.', '_')}");
        var content = number == 0 ? "empty=1\0patch_version=0" : $"module={Module("1", number, kernel, family)}";
        var defines = $"kernel_release={kernel}\0family={family}\0patch_release={number}\0cves={cves}\0{content}";
        return BuildAll("kpatch-patch", defines, daysAgo).Single();
    }

    /// <summary>A package without files.</summary>
    public static string Other(string name, string version = "1", string more = "") =>
        Build("other", $"other={name}\0other_version={version}" + (more.Length > 0 ? $"\0more={more}" : ""));

    /// <summary>The full name of the package in that file, as rpm prints it.</summary>
    public static string NameOf(string file) => Path.GetFileNameWithoutExtension(file);

    /// <summary>The path of the module after the installation of that package.</summary>
    public static string PathOf(int number, string version = "1") =>
        $"/usr/lib/kpatch/{Kernel}/kpatch-5_14_0-362_8_1-{version}-{number}.ko";

    private static string Module(string version, int number, string? kernel = null, string family = "5_14_0-362_8_1")
    {
        var name = $"kpatch_{family.Replace('-', '_')}_{version}_{number}";
        var path = s_folder.At($"{name}.ko");
        var module = new ModuleFile
        {
            Info = $"name={name}\0livepatch=Y\0vermagic={kernel ?? Kernel} SMP mod_unload\0",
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

    private static string Build(string spec, string defines) => BuildAll(spec, defines).Single();

    private static string[] BuildAll(string spec, string defines, int daysAgo = 0, string architecture = "x86_64")
    {
        lock (s_built)
        {
            var key = $"{spec} {defines} {daysAgo} {architecture}";
            if (s_built.TryGetValue(key, out var files))
                return files;
            var top = s_folder.At($"build-{s_built.Count}");
            string[] macros =
            [
                $"_topdir={top}", $"_dbpath={top}/db", $"kernel_release={Kernel}",
                "use_source_date_epoch_as_buildtime=1", .. defines.Split('\0'),
            ];
            var answer = Shell.Run(
                "env",
                [
                    $"SOURCE_DATE_EPOCH={DateTimeOffset.UtcNow.AddDays(-daysAgo).ToUnixTimeSeconds()}",
                    "rpmbuild", "-bb", "--quiet", $"--target={architecture}",
                    .. macros.SelectMany(macro => (string[])["--define", string.Join(' ', macro.Split('=', 2))]),
                    Path.Combine(TestContext.CurrentContext.TestDirectory, "Specs", spec + ".spec"),
                ]);
            Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
            return s_built[key] = Directory.GetFiles($"{top}/RPMS", "*.rpm", SearchOption.AllDirectories);
        }
    }
}
