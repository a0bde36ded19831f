using System.Runtime.CompilerServices;

namespace PcmkKpatch.Tests.Simulation;

/// <summary>
/// Replaces the words of each reason and message by meaningless ones, on its way to another node, the agent or the
/// adviser. A worker keeps its own words, because it compares them to see whether it must publish them again.
/// </summary>
internal sealed class Blur(bool isOn)
{
    // Different texts stay different. Each keeps its length, because what is cut off is not published again.
    public string Of(string text) => isOn
        ? string.Concat(text.Select(sign => char.IsAsciiLetterLower(sign) ? (char)('a' + (sign % 26)) : sign))
        : text;

    /// <summary>Its text stays, so that it can be swapped.</summary>
    public Token? Of(Token? token, SimNode? except = null)
    {
        if (!isOn || token is null || token.Node == except?.Name)
            return token;
        var copy = token with { };
        SetReason(copy, Of(token.Reason));
        return copy;
    }

    public StoredCib Of(StoredCib cib, SimNode except) => isOn ? cib with { Token = Of(cib.Token, except) } : cib;

    public Run? Of(Run? run) => isOn && run is not null
        ? run with { Reason = Of(run.Reason), WhyServicesStay = Of(run.WhyServicesStay) }
        : run;

    public RequiredAction? Of(RequiredAction? action) => isOn && action is not null
        ? action with { Why = Of(action.Why), WhatToDo = action.WhatToDo is { } words ? Of(words) : null }
        : action;

    public NodeHistory Of(NodeHistory history) =>
        isOn ? history with { Runs = [.. history.Runs.Select(run => run with { Reason = Of(run.Reason) })] } : history;

    /// <summary>The value of an attribute with a node's state or progress.</summary>
    public string OfState(string value) =>
        isOn && NodeState.Parse(value) is var state ? (state with { Text = Of(state.Text) }).ToString() : value;

    [UnsafeAccessor(UnsafeAccessorKind.Method, Name = "set_Reason")]
    private static extern void SetReason(Token token, string reason);
}
