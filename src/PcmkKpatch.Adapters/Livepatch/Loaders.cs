using System.Globalization;
using System.Text;
using Mono.Unix.Native;

namespace PcmkKpatch.Livepatch;

/// <summary>
/// The kpatch utility, 0.9.2 to 0.9.11, which is a script. It exits with 0 or 1 only, prints what it does to standard
/// output and errors to standard error, and never compares the file with what is loaded. So what it did is read from
/// the kernel. RHEL's version differs only in "unload", which asks a question and is not used here.
/// </summary>
internal static class KpatchUtility
{
    // In the worst case its own waits add up to 196 s: 15 s for references to an old module, 4 times 2 s for a busy
    // kernel, 15 + 60 s for the patch transition. Then the way back: 4 times 2 s, 15 + 60 s, and 15 s. It also starts
    // two programs for each task of the node to find those that block, which takes minutes if there are very many. If
    // it is killed, we reverse the patch ourselves.
    private static readonly TimeSpan s_loadDeadline = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan s_versionDeadline = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_betweenLooks = TimeSpan.FromSeconds(2);

    // It reads the module's name with readelf and awk. Without them it uses an empty name, and its error is misleading.
    private static readonly string[] s_needed = ["kpatch", "readelf", "awk"];

    private static readonly string[] s_noise =
    [
        "retrying...",
        "Livepatch process signaling is performed automatically on your system.",
        "Skipping manual process signaling.",
    ];

    /// <summary>The first tool that it needs and that is not installed, or null.</summary>
    public static string? Missing => s_needed.FirstOrDefault(tool => Tool.Find(tool) is null);

    /// <summary>Its version; null if it is not installed.</summary>
    public static string? Version()
    {
        if (Tool.Find("kpatch") is null)
            return null;
        var version = Tool.Run("kpatch", ["version"], s_versionDeadline).Trim();
        return version.Length > 0 ? version : throw new ToolFailedException("kpatch version", 0, "it printed nothing");
    }

    /// <summary>
    /// Runs "kpatch load FILE", which waits for the patch transition and reverses it if it does not end.
    /// </summary>
    /// <param name="path">The module.</param>
    /// <param name="readTransition">
    /// Reads the patch transition; null if there is none. Called by another thread meanwhile.
    /// </param>
    public static LoadAnswer Load(string path, Func<PatchTransition?> readTransition)
    {
        using var watch = new TransitionWatch(readTransition, s_betweenLooks);
        try
        {
            var answer = Check(Tool.TryRun("kpatch", ["load", path], s_loadDeadline));
            return answer with { Blocked = watch.End() };
        }
        catch (ToolFailedException e)
        {
            return new LoadAnswer($"kpatch: {e.Reason}") { Blocked = watch.End() };
        }
    }

    /// <summary>Interprets the answer of "kpatch load".</summary>
    public static LoadAnswer Check(ToolAnswer answer)
    {
        if (answer.ExitCode == 0)
            return new LoadAnswer("");
        // "module … did not complete its transition, unloading...", and at the end "error: failed to load module …
        // (transition stalled)". If the way back stalled too: "transition stalled for …". Ignore "has stalled!", which
        // it prints after 15 s of any transition.
        var isStalled = answer.Says("did not complete its transition")
            || answer.Errors.Contains("transition stalled");
        var error = answer.Errors.Edit(LeaveOutNoise) is { IsEmpty: false } reasons ? reasons : answer.LastLine;
        return new LoadAnswer(Kmod.Describe("kpatch", answer.ExitCode, error), isStalled);
    }

    // insmod's reason comes before the utility's own last line, and is repeated for each try.
    private static string LeaveOutNoise(string errors)
    {
        const string Prefix = "kpatch: ";
        var lines = errors.Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
            .Select(line => line.StartsWith(Prefix, StringComparison.Ordinal) ? line[Prefix.Length..] : line)
            .Where(line => !s_noise.Contains(line))
            .Distinct();
        return string.Join("; ", lines);
    }
}

/// <summary>insmod and rmmod.</summary>
internal static class Kmod
{
    private static readonly TimeSpan s_deadline = TimeSpan.FromSeconds(120);

    // insmod's words for the kernel's error numbers. These copies are ours, so every node may show them.
    private static readonly string[] s_refusals =
    [
        "Device or resource busy", "Invalid parameters", "Invalid module format", "File exists",
        "Key was rejected by service", "Required key not available", "Unknown symbol in module",
        "Operation not permitted", "Permission denied", "Cannot allocate memory",
    ];

    /// <summary>Why that tool has not loaded a module.</summary>
    public static string Describe(string tool, int exitCode, PrintedText error) =>
        s_refusals.FirstOrDefault(error.Contains) is { } refusal
            ? error.KeepAfter($"{tool}: {refusal}", tool)
            : $"{tool}: {error.Keep(tool) ?? $"exit code {exitCode}, and no error message"}";

    /// <summary>Runs "insmod FILE", which returns as soon as the patch transition has begun.</summary>
    public static LoadAnswer Insert(string path)
    {
        try
        {
            var answer = Tool.TryRun("insmod", [path], s_deadline);
            if (answer.ExitCode == 0)
                return new LoadAnswer("");
            const string Name = "insmod: ";
            var error = answer.LastLine
                .Edit(line => line.StartsWith(Name, StringComparison.Ordinal) ? line[Name.Length..] : line);
            return new LoadAnswer(Describe("insmod", answer.ExitCode, error));
        }
        catch (ToolFailedException e)
        {
            // The caller looks into the kernel to see whether it has the patch.
            return new LoadAnswer($"insmod: {e.Reason}");
        }
    }

    /// <summary>Runs "rmmod NAME". It is fine if the module is already gone.</summary>
    public static void Remove(string name)
    {
        string[] arguments = [name];
        var answer = Tool.TryRun("rmmod", arguments, s_deadline);
        if (answer.ExitCode != 0 && Directory.Exists($"/sys/module/{name}"))
            throw Tool.Failed("rmmod", arguments, answer);
    }
}

/// <summary>
/// What SELinux says about loading a patch. RHEL's policies let a service load only files with the label
/// modules_object_t. A patch in /usr/lib/kpatch does not have it, so the worker loads a copy with that label.
/// </summary>
/// <param name="root">The folder that holds sys and proc, with its slash.</param>
/// <param name="ask">
/// Writes a question to a file of the kernel and reads the answer; the tests have no such file.
/// </param>
internal sealed class Selinux(string root, Func<string, string, string>? ask = null)
{
    private const string ModuleType = "modules_object_t";
    private readonly string _folder = $"{root}sys/fs/selinux";
    private readonly Func<string, string, string> _ask = ask ?? Ask;

    /// <summary>False also if this kernel has no SELinux.</summary>
    /// <exception cref="ToolFailedException">This cannot be read.</exception>
    public bool IsEnforcing => Flag("enforce") ?? false;

    /// <summary>Why this process cannot load a patch, or null. Does not throw.</summary>
    public Issue? Denial()
    {
        try
        {
            if (!IsEnforcing)
                return null;
            var own = OwnContext();
            var copy = ContextOfCopy(own);
            return Denial(own, copy, "file", "relabelto")
                ?? Denial(own, copy, "system", "module_load")
                ?? Denial(own, own, "capability", "sys_module");
        }
        catch (ToolFailedException e)
        {
            return Catalogue.KernelSelinuxUnknown.With(e.Message);
        }
    }

    /// <summary>Copies a module, and gives the copy the label that allows loading it.</summary>
    /// <exception cref="ToolFailedException">The copy cannot be written or labelled.</exception>
    public void Copy(string module, string copy)
    {
        Files.Copy(module, copy, Files.ForRoot);
        var context = ContextOfCopy(OwnContext());
        if (Syscall.lsetxattr(copy, "security.selinux", Encoding.ASCII.GetBytes(context + '\0')) != 0)
        {
            var why = Stdlib.strerror(Stdlib.GetLastError());
            throw new ToolFailedException(copy, null, $"cannot be labelled {context}: {why}");
        }
    }

    private Issue? Denial(string own, string target, string type, string permission)
    {
        if (IsAllowed(own, target, type, permission))
            return null;
        // This setting forbids loading modules to all services. Its file has the current and the pending value.
        var isForbiddenToAll = SysFile.LineIfThere($"{_folder}/booleans/secure_mode_insmod")?.StartsWith('1') == true;
        var rule = $"(allow {TypeOf(own)} {TypeOf(target)} ({type} ({permission})))";
        var command = isForbiddenToAll
            ? "setsebool -P secure_mode_insmod off"
            : $"echo '{rule}' >kpatch-load.cil && semodule -i kpatch-load.cil";
        return Catalogue.KernelSelinux.With(TypeOf(own), $"{type} {permission}", command);
    }

    // The kernel's security/selinux/selinuxfs.c has the format of question and answer.
    private bool IsAllowed(string own, string target, string type, string permission)
    {
        var index = SysFile.LineIfThere($"{_folder}/class/{type}/index");
        var number = SysFile.LineIfThere($"{_folder}/class/{type}/perms/{permission}");
        // If the policy does not know this permission, its setting for unknown ones decides.
        if (index is null || number is null)
            return Flag("deny_unknown") == false;
        var file = $"{_folder}/access";
        var answer = _ask(file, $"{own} {target} {index}");
        var words = answer.Split(' ', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (words.Length < 6 || !TryHex(words[0], out var granted) || !TryHex(words[5], out var flags)
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var bit)
            || bit is < 1 or > 32)
            throw new ToolFailedException(file, null, $"has an unexpected answer: {answer}");
        const uint DomainIsPermissive = 1;
        return (granted & (1U << (bit - 1))) != 0 || (flags & DomainIsPermissive) != 0;
    }

    private string OwnContext()
    {
        var file = $"{root}proc/self/attr/current";
        var context = SysFile.Line(file).TrimEnd('\0');
        if (context.Split(':').Length < 3)
            throw new ToolFailedException(file, null, $"is not an SELinux context: {context}");
        return context;
    }

    // The label that the kernel gives to a file of this process, except for the type: the same user, and the lower end
    // of its range of levels.
    private static string ContextOfCopy(string own)
    {
        var parts = own.Split(':', 4);
        var level = parts.Length == 4 ? $":{parts[3].Split('-')[0]}" : "";
        return $"{parts[0]}:object_r:{ModuleType}{level}";
    }

    private static string TypeOf(string context) => context.Split(':')[2];

    private bool? Flag(string name) => SysFile.FlagIfThere($"{_folder}/{name}");

    private static bool TryHex(string word, out uint number) =>
        uint.TryParse(word, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out number);

    // The kernel gives the answer only to the same open file.
    private static string Ask(string file, string question)
    {
        try
        {
            using var handle = File.OpenHandle(file, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
            RandomAccess.Write(handle, Encoding.ASCII.GetBytes(question), fileOffset: 0);
            Span<byte> answer = stackalloc byte[256];
            return Encoding.ASCII.GetString(answer[..RandomAccess.Read(handle, answer, fileOffset: 0)]);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ToolFailedException(file, null, $"{question}: {e.Message}");
        }
    }
}
