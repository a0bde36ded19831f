using System.Text.Json.Serialization;

namespace PcmkKpatch.Core.Runs;

/// <summary>One thing that a run does to its node, and how far it is. The journal stores it.</summary>
[JsonPolymorphic(TypeDiscriminatorPropertyName = "change")]
[JsonDerivedType(typeof(InstallPackages), "install-packages")]
[JsonDerivedType(typeof(RunHook), "run-hook")]
[JsonDerivedType(typeof(BootKernel), "boot-kernel")]
[JsonDerivedType(typeof(LoadPatch), "load-patch")]
public closed record Change
{
    /// <summary>The node leaves the cluster for it. So it is drained, whatever the parameter drain says.</summary>
    internal abstract bool LeavesCluster { get; }

    /// <summary>The release of the kernel with which the node returns. Null if this change does not say.</summary>
    internal virtual string? Kernel => null;

    /// <summary>What it does to the node is known before. Only then is a patch chosen, or an approval asked.</summary>
    internal virtual bool IsPredictable => true;
}

/// <summary>Loads a live patch.</summary>
public sealed record LoadPatch(PatchModule Module) : Change
{
    internal override bool LeavesCluster => false;
}

/// <summary>Reboots the node into a newer kernel, or after an update.</summary>
/// <param name="From">The release of the running kernel.</param>
/// <param name="To">The release of the new kernel. After an update, it may be the same one, or an older one.</param>
public sealed record BootKernel(string From, string To) : Change
{
    internal override bool LeavesCluster => true;

    internal override string Kernel => To;

    /// <summary>The run has asked for the reboot, or was about to. It cannot be taken back.</summary>
    public bool IsRequested { get; init; }

    /// <summary>Which kernel the boot loader starts by default.</summary>
    public DefaultKernel DefaultKernel { get; init; }

    /// <summary>The live patches in force before the reboot, separated by spaces.</summary>
    public string PatchesBefore { get; init; } = "";
}

/// <summary>The default kernel of a node that is rebooted into a newer one.</summary>
public enum DefaultKernel
{
    /// <summary>The new one, as before the reboot.</summary>
    New,

    /// <summary>The old one. The boot loader starts the new one only once, so that the run can check it.</summary>
    Old,

    /// <summary>The old one, and the run leaves it so, because it could not check the new one.</summary>
    StaysOld,
}

/// <summary>A change that "pcmk-kpatch update" requests. It is made while the cluster is stopped on the node.</summary>
/// <param name="Id">The id of the request.</param>
/// <param name="Packages">How many packages are known to change.</param>
/// <param name="HasPacemaker">Pacemaker may be among them.</param>
public closed record UpdateChange(string Id, int Packages, bool HasPacemaker) : Change
{
    internal override bool LeavesCluster => true;

    /// <summary>Who has requested it. Empty if that is unknown.</summary>
    public string By { get; init; } = "";

    /// <summary>When. Null if that is unknown.</summary>
    public DateTimeOffset? Requested { get; init; }

    /// <summary>The run has stopped the cluster on its node, or was about to, and has not started it again.</summary>
    public bool IsAway { get; init; }

    /// <summary>How often the transaction was repeated: once by the run itself, and then on your request.</summary>
    public int Repairs { get; init; }

    /// <summary>The RPM database has all packages, or the hook has succeeded.</summary>
    public bool IsInstalled { get; init; }

    /// <summary>The node has booted with them, into the planned kernel, or need not boot.</summary>
    public bool IsRebooted { get; init; }

    /// <summary>The run has failed, and its node must stay in standby when it has joined again.</summary>
    public bool MustPark { get; init; }

    /// <summary>What the node has done, for a sentence that begins with its name.</summary>
    public abstract string DescribeResult();
}

/// <summary>
/// Has dnf install packages. Their list is not in the journal, because each step reads that, and it may have thousands
/// of lines.
/// </summary>
public sealed record InstallPackages(string Id, int Packages, bool HasPacemaker)
    : UpdateChange(Id, Packages, HasPacemaker)
{
    /// <summary>The run has tested the transaction again, with the token.</summary>
    public bool IsTested { get; init; }

    /// <summary>The packages go back to the versions that they had before an update.</summary>
    public bool IsUndo { get; init; }

    /// <inheritdoc cref="PreparedUpdate.LeavingPatch"/>
    public string? LeavingPatch { get; init; }

    public static InstallPackages Of(PreparedUpdate prepared) => new(
        prepared.Id, prepared.Changes.Count, HasPacemaker: prepared.Changes.Any(change => change.Name == "pacemaker"))
    {
        IsUndo = prepared.IsUndo,
        LeavingPatch = prepared.LeavingPatch,
    };

    public string Describe() => PreparedUpdate.Count(Packages);

    public override string DescribeResult() => $"has {(IsUndo ? "taken back" : "updated")} {Describe()}";
}

/// <summary>Has your hook do the work, instead of dnf. It may well update Pacemaker.</summary>
/// <param name="Id">The id of the request.</param>
/// <param name="Running">The release of the running kernel.</param>
/// <param name="Expected">The kernel that the trial under load asks for. The run finds out later which it gets.</param>
public sealed record RunHook(string Id, string Running, string Expected)
    : UpdateChange(Id, Packages: 0, HasPacemaker: true)
{
    internal override string Kernel => Expected;

    internal override bool IsPredictable => false;

    public override string DescribeResult() => "has had the hook do its work";
}
