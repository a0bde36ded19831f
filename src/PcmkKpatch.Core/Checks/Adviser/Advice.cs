namespace PcmkKpatch.Core.Checks;

/// <summary>What is going on, in one sentence, and what to do about it, in this order.</summary>
public sealed record Advice(string Summary, params IReadOnlyList<Step> Steps)
{
    /// <summary>You can take the steps, but nothing waits for them.</summary>
    public bool IsOptional { get; init; }

    /// <summary>The node that is in its run cannot be asked, so it is unknown whether you must act.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>A service is down, but the rollout itself does not need you.</summary>
    public bool IsOnlyOfServices { get; init; }

    /// <summary>Its steps are the answer to a service that is down, so no others come before them.</summary>
    public bool ExplainsOutage { get; init; }

    /// <summary>The node of which the summary says what it waits for, or null.</summary>
    public string? Quoted { get; init; }

    /// <summary>The quarantine that the summary names, or null.</summary>
    public Quarantine? Quarantine { get; init; }

    /// <summary>What you must do. Null if you need not do anything.</summary>
    public string? WhatToDo => IsOptional || IsUnknown ? null : Text;

    /// <summary>What you can do next, if you need not do anything.</summary>
    public string? Hint => WhatToDo is null ? Text : null;

    private string? Text => Steps.Count == 0 ? null : Step.Join(Steps);
}

/// <summary>
/// One thing for you to do. Its command follows from its type, and never from a text that a node has published.
/// </summary>
/// <param name="Words">What comes before the command.</param>
public closed record Step(string Words)
{
    /// <summary>What to do in a rarer case, which its words name.</summary>
    public Step? Instead { get; init; }

    /// <summary>Null if the words say all.</summary>
    public string? Command => this switch
    {
        Look or Fix or BootFormerKernel or RehearseAgain => null,
        AskOn => "pcmk-kpatch status",
        Rehearse => "pcmk-kpatch rehearse",
        Resume => "pcmk-kpatch resume",
        Abort => "pcmk-kpatch abort",
        Release { Confirmed: { } node } => $"pcmk-kpatch release --confirm {node.AsWord()}",
        Release => "pcmk-kpatch release",
        Update update => $"pcmk-kpatch update {OptionsOf(update.Kind).Concat(update.Choice).AsWords()}".TrimEnd(),
        Cancel => "pcmk-kpatch update --cancel",
        Repair => "pcmk-kpatch update --repair",
        ClearQuarantine clear => $"pcmk-kpatch quarantine --clear {clear.Patches.AsWords()}".TrimEnd(),
        ClearHold hold => Hold.HowToClear(hold.Node),
        StartWorker => "systemctl start pcmk-kpatch-run",
        // On another node, the plain command would reboot the one that has the services.
        Reboot reboot => reboot.IsHere ? "systemctl reboot" : $"ssh {reboot.Node.AsWord()} systemctl reboot",
        Start start => $"pcs cluster start {start.Node.AsWord()}",
        Standby standby => $"pcs node standby {standby.Node.AsWord()}",
        Unstandby standby => $"pcs node unstandby {standby.Node.AsWord()}",
        ConfirmOff off => $"pcs stonith confirm {off.Node.AsWord()}",
        Remove remove => $"pcs cluster node remove {remove.Node.AsWord()} --skip-offline --force",
    };

    public static string Join(IEnumerable<Step> steps) => string.Join(". Then ", steps);

    /// <summary>What the catalogue says.</summary>
    public static Fix Of(Issue issue, string? node = null)
    {
        string?[] parts = [issue.Remedy, issue.Command];
        return new(string.Join(": ", parts.Where(part => part?.Length > 0)), issue.Id, node);
    }

    public sealed override string ToString() => Words + (Command is null ? "" : $": {Command}")
        + (Instead?.ToString() is [var first, .. var rest] ? $". {char.ToUpperInvariant(first)}{rest}" : "");

    private static string[] OptionsOf(UpdateKind kind) => kind switch
    {
        UpdateKind.Security => ["--security"],
        UpdateKind.Hook => ["--hook"],
        UpdateKind.HookAndReboot => ["--hook", "--reboot"],
        UpdateKind.Undo => ["--undo"],
        UpdateKind.CatchUp => ["--catch-up"],
        _ => [],
    };

    /// <summary>Find a cause and fix it, or wait. Only you know how.</summary>
    public sealed record Look(string Words) : Step(Words);

    /// <summary>Fix the issue with that id, in the words of the catalogue. On that node, if any.</summary>
    public sealed record Fix(string Words, string Id, string? Node) : Step(Words);

    /// <summary>Only that node knows what to do.</summary>
    public sealed record AskOn(string Node) : Step($"to see the details, run on {Node}");

    public sealed record Rehearse() : Step("first rehearse it, which moves services");

    public sealed record RehearseAgain() : Step(TokenChecks.HowToRehearseAgain);

    public sealed record Resume(string Words = "let the rollout continue") : Step(Words);

    public sealed record Abort(string Words, string Node) : Step(Words);

    public sealed record Release(string Words, string? Confirmed = null) : Step(Words);

    /// <summary>Request an update, or an undo.</summary>
    public sealed record Update(string Words, UpdateKind Kind) : Step(Words)
    {
        /// <inheritdoc cref="UpdateRequest.Choice"/>
        public IReadOnlyList<string> Choice { get; init; } = [];
    }

    public sealed record Cancel(string Words) : Step(Words);

    public sealed record Repair(string Node) : Step($"fix that cause, and repeat the update. On {Node}");

    public sealed record ClearQuarantine() : Step("all nodes have a newer patch, so end the quarantine")
    {
        /// <summary>Empty if nothing else would be allowed with them.</summary>
        public IReadOnlyList<string> Patches { get; init; } = [];
    }

    public sealed record ClearHold(string? Node) : Step("remove the hold");

    /// <summary>On the node that gives the advice.</summary>
    public sealed record StartWorker(string Words = "start the worker") : Step(Words);

    public sealed record BootFormerKernel(string Node)
        : Step($"make the former kernel of {Node} the default with grubby, or choose it at the console");

    public sealed record Reboot(string Words, string Node, bool IsHere) : Step(Words);

    public sealed record Start(string Node) : Step($"switch {Node} on. If it runs, start its cluster");

    public sealed record Standby(string Node) : Step("if they do not leave then, put it in standby");

    public sealed record Unstandby(string Node, string Words = "end the standby") : Step(Words);

    public sealed record ConfirmOff(string Node)
        : Step($"see why: stonith_admin --history {Node.AsWord()}. If it is certainly powered off");

    public sealed record Remove(string Node) : Step("only if it will never come back");
}
