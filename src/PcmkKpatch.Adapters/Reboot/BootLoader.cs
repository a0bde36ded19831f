using System.Diagnostics;

namespace PcmkKpatch.Reboot;

/// <summary>GRUB. The next kernel is read from its own files, and never guessed from the installed ones.</summary>
internal sealed class BootLoader : IBootLoader
{
    private const string NoGrub = "this node does not boot with GRUB";
    private const string WriteMenu = "in /etc/default/grub, and run update-grub or grub2-mkconfig";

    // A worker that waits for its turn asks every two seconds.
    private static readonly TimeSpan s_recent = TimeSpan.FromSeconds(30);

    private (long At, IReadOnlyList<BootObstacle> Answer)? _lastCheck;

    /// <inheritdoc cref="GrubFiles.Find"/>
    public static bool IsInstalled => GrubFiles.Find() is not null;

    public Fact<string> ReadNextKernel() => Fact.Try(() =>
    {
        var grub = ReadGrub();
        return GrubMenu.ReleaseIn(grub.Menu.FindNext(grub.Variables).Kernel);
    });

    public string? FindWhyNoPatches(string release) => NodeFacts.Read() is { } facts && facts.NextKernel == release
        ? facts.WhyNoPatches
        : "this node has not looked for one yet; to do that now, run on it: pcmk-kpatch self-check";

    public IReadOnlyList<BootObstacle> CheckNewKernel(string running)
    {
        if (_lastCheck is var (at, last) && Stopwatch.GetElapsedTime(at) < s_recent)
            return last;
        _lastCheck = (Stopwatch.GetTimestamp(), FindObstacles(running));
        return _lastCheck.Value.Answer;
    }

    public string? CheckFiles(string release) => Attempt.Run(() =>
    {
        var files = ReadGrub().Menu.FilesOf(release, File.Exists);
        foreach (var file in files.Where(file => !File.Exists(file) || ReadSize(file) == 0))
            throw new FormatException($"{file} is missing or empty");
        // The package has the kernel there on RHEL, and a script copies it to /boot. On SLES, /boot has a link to it.
        var (original, copy) = ($"/lib/modules/{release}/vmlinuz", $"/boot/vmlinuz-{release}");
        if (File.Exists(original) && ReadSize(copy) != ReadSize(original))
            throw new FormatException($"{copy} is not a complete copy of {original}");
        if (!Initramfs.IsReadable(files[^1]))
            throw new FormatException($"{files[^1]} is damaged");
    });

    public string? TryOnce(string release, string? afterwards) => Attempt.Run(() =>
    {
        var grub = ReadGrub();
        RequireOneBoot(grub);
        var (menu, saved) = (grub.Menu, grub.Variables.GetValueOrDefault(GrubVariables.Saved, ""));
        var changes = afterwards is null ? [] : menu.ChangesForDefault(afterwards).ToList();
        // An earlier call may have changed the default already, and noted the one before it.
        if (changes.Count > 0 && changes[0] != $"{GrubVariables.Saved}={saved}")
            changes.Add($"{GrubVariables.Before}={(saved.Length > 0 ? saved : GrubMenu.First)}");
        // A kernel can have several entries, for example one with your own arguments. Start the one that you chose.
        string[] defaults = [saved, grub.Variables.GetValueOrDefault(GrubVariables.Before, "")];
        var chosen = Array.Find(defaults, entry => entry is not ("" or GrubMenu.First) && menu.Starts(entry, release));
        grub.Change([.. changes, $"{GrubVariables.Next}={chosen ?? menu.EntryFor(release)}"]);
    });

    public string? SetDefault(string release) => Attempt.Run(() =>
    {
        var grub = ReadGrub();
        grub.Change([.. FindChangesForDefault(grub, release), $"{GrubVariables.Next}=", $"{GrubVariables.Before}="]);
    });

    private static GrubFiles ReadGrub() => GrubFiles.Find() ?? throw new FormatException(NoGrub);

    private static string[] FindChangesForDefault(GrubFiles grub, string release)
    {
        var (menu, saved) = (grub.Menu, grub.Variables.GetValueOrDefault(GrubVariables.Saved, ""));
        var before = grub.Variables.GetValueOrDefault(GrubVariables.Before, "");
        // SLES removes old kernels at boot. If the saved entry is gone, restore the one from before the try.
        var isRemoved = before.Length > 0 && !menu.Has(saved);
        if (!isRemoved && menu.DefaultRelease(saved) == release)
            return [];
        // The default may be "the first entry", which is usually the newest kernel. It must stay like that.
        return before.Length > 0 && menu.Starts(before, release)
            ? [$"{GrubVariables.Saved}={before}"]
            : menu.ChangesForDefault(release);
    }

    private static List<BootObstacle> FindObstacles(string running)
    {
        var grub = Fact.Try(ReadGrub);
        var chosen = grub.IsKnown(out var files, out var why)
            ? Fact.Try(() => FindWhyNotChosen(files, running))
            : Fact.Unknown<(string, string)?>(why);
        if (!chosen.IsKnown(out var obstacle, out why))
            obstacle = (why, "fix that, or install new kernels by hand");
        if (obstacle is var (reason, remedy))
            return [new(Catalogue.RebootNewKernel, reason, remedy)];
        return Attempt.Run(() => TryOnCopy(files!, running)) is { } failure
            ? [new(Catalogue.RebootNoWayBack, failure, "fix that, or make sure that you can reach its console")]
            : [];
    }

    private static (string Reason, string Remedy)? FindWhyNotChosen(GrubFiles grub, string running)
    {
        var menu = grub.Menu;
        if (!KernelArguments.AreFromGrub())
            return ("GRUB has not started the running kernel", "install new kernels by hand");
        if (grub.FindStaleMenu() is { } stale)
        {
            return ($"GRUB reads {stale}, which the installation of a kernel does not change",
                "delete that file, and install GRUB's packages again");
        }

        // The entries of the image from which this node was made may come before all new ones.
        var own = $"{Files.ReadIfThere("/etc/machine-id", Files.ReadSmall)?.Trim()}-{running}";
        var isNewestFirst = !menu.HasEntryFiles || !menu.Top.Entries.Exists(entry =>
            entry.Id.Split('-')[0] != own.Split('-')[0] && EntryFiles.Order.Compare(entry.Id, own) > 0);
        if (!menu.IsSaved && (menu.Default != GrubMenu.First || !isNewestFirst))
            return ($"GRUB always starts the entry \"{menu.Default}\"", $"set GRUB_DEFAULT=saved {WriteMenu}");
        return menu.HasEntryFiles ? KernelArguments.CheckThoseOfNewKernels() : null;
    }

    // The environment has only 1024 bytes, and the entry of a new kernel is about as long as that of the running one.
    private static void TryOnCopy(GrubFiles grub, string running)
    {
        RequireOneBoot(grub);
        if (!grub.Menu.IsSaved)
            throw new FormatException($"GRUB always starts its first entry. Set GRUB_DEFAULT=saved {WriteMenu}");
        var (entry, old) = (grub.Menu.EntryFor(running), grub.Menu.FilesOf(running, File.Exists));
        if (old.Find(file => !File.Exists(file)) is { } missing)
            throw new FormatException($"{missing} is missing");
        string[] names = [GrubVariables.Saved, GrubVariables.Next, GrubVariables.Before];
        var changed = grub.ChangeCopy(names.Select(name => $"{name}={entry}"));
        if (!Array.TrueForAll(names, name => grub.Menu.Starts(changed.GetValueOrDefault(name, ""), running)))
            throw new FormatException("GRUB's environment does not keep what is written to it");
    }

    private static void RequireOneBoot(GrubFiles grub)
    {
        if (grub.Menu is not { ReadsNext: true, ClearsNext: true })
            throw new FormatException("grub.cfg has no block for next_entry, as grub2-mkconfig would write it");
        grub.RequireWritable();
    }

    private static long ReadSize(string path)
    {
        using var file = Files.Open(path);
        return file.Length;
    }
}
