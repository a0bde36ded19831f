namespace PcmkKpatch.Core.Protocol;

/// <summary>What may have caused a failure.</summary>
public enum Suspect
{
    /// <summary>The node was not changed, or that is unknown.</summary>
    None,

    Patch,

    /// <summary>The kernel into which the node was rebooted.</summary>
    Kernel,

    /// <summary>The packages of an update. They may include a kernel and its patch.</summary>
    Packages,

    /// <summary>An update that has not completed, so a repair may help.</summary>
    HalfUpdate,

    /// <summary>The hook, or the work that it has done.</summary>
    Hook,
}

/// <summary>
/// Why a node is parked, or the rollout is halted. Decisions and advice follow from this, never from a reason.
/// </summary>
/// <param name="Verdict">What has happened. <see cref="Verdict.Undecided"/> if that is unknown.</param>
/// <param name="Node">The node that has failed. After a trial, another one has halted the rollout.</param>
/// <param name="Suspect">What that node has got.</param>
public sealed record Failure(Verdict Verdict, string Node, Suspect Suspect)
{
    /// <summary>The node has booted since, and started its new kernel again. So another reboot will not help.</summary>
    public bool StartsSameKernel { get; init; }

    /// <summary>The id of the issue that has prevented the rollback. Null if none did.</summary>
    public string? RollbackRefusedBy { get; init; }

    /// <summary>The services of the parked node cannot leave it.</summary>
    public bool KeepsServices { get; init; }

    /// <summary>Reads what <see cref="ToText"/> wrote. Null if it is of another run, or of a newer version.</summary>
    public static Failure? Parse(string text, string run)
    {
        var words = new CibWords(text.Split(' '));
        if (words.Text("run") != run || words.Text("node") is not { } node
            || EnumText.Parse<Verdict>(words.Text("verdict") ?? "") is not { } verdict
            || EnumText.Parse<Suspect>(words.Text("suspect") ?? "") is not { } suspect)
            return null;
        return new(verdict, node, suspect)
        {
            StartsSameKernel = words.Text("kernel") is not null,
            RollbackRefusedBy = words.Text("rollback"),
            KeepsServices = words.Text("services") is not null,
        };
    }

    /// <summary>The value in the CIB, beside the token of that run.</summary>
    public string ToText(string run) =>
        $"failure run={CibText.Escape(run)} node={CibText.Escape(Node)} verdict={Verdict.Word()}"
        + $" suspect={Suspect.Word()} kernel={(StartsSameKernel ? "same" : "")}"
        + $" rollback={CibText.Escape(RollbackRefusedBy ?? "")} services={(KeepsServices ? "stay" : "")}";
}
