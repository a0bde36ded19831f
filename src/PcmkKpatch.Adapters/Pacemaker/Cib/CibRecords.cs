namespace PcmkKpatch.Pacemaker;

/// <summary>The token in the CIB.</summary>
internal sealed class CibToken : ITokenStore
{
    public Token? Read() => CibAdmin.QueryToken();

    public bool Swap(Token? from, Token? to) => Swap(from, to, null);

    // The history does not contain rehearsals.
    public bool Release(Token? from, Token? to, Run ended) =>
        Swap(from, to, ended.Rehearsal is null ? CibHistory.With(ended) : null);

    private static bool Swap(Token? from, Token? to, CibValue? history)
    {
        if (from is { HasOldFormat: true } && Catalogue.UpgradeTokenOld.With() is var old)
            throw new ToolFailedException("the CIB", null, RequiredAction.Of(old).ToString()) { Issue = old };
        var failure = to?.Failure is { } why ? new CibValue(CibAdmin.FailureId, why.ToText(to.Run)) : null;
        CibValue?[] others = [from is null ? null : history, failure];
        return CibStore.Swap(CibAdmin.TokenId, from?.Text, to?.Text, [.. others.OfType<CibValue>()]);
    }
}

/// <summary>The summaries of the last runs that every node publishes in the CIB.</summary>
internal static class CibHistory
{
    /// <summary>Publishes this node's last runs, if that was not done when the last one released its token.</summary>
    public static void Publish(string node)
    {
        var runs = HistoryFolder.OfThisNode.Runs().ToList();
        if (runs.Count == 0)
            return;
        var text = NodeHistory.Text(node, runs);
        // The history moves to today's property set together with the token.
        var ours = CibAdmin.QueryOurs();
        if (ours.Token is not { HasOldFormat: true } && !ours.Histories.Contains(text))
            CibAdmin.Put(new CibValue(IdOf(node), text));
    }

    /// <summary>The last runs of this node, with one that is about to end.</summary>
    public static CibValue With(Run ended) =>
        new(IdOf(ended.Node), NodeHistory.Text(ended.Node, HistoryFolder.OfThisNode.RunsWith(ended)));

    internal static string IdOf(string node) => CibAdmin.HistoryPrefix + XmlName(node);

    /// <summary>A part of an XML id for a node. Ids allow fewer characters than node names.</summary>
    internal static string XmlName(string node) => string.Concat(node.Select(c =>
        char.IsAsciiLetterOrDigit(c) || c is '-' or '_'
            ? c.ToString()
            : "." + ((int)c).ToString("x")));
}

/// <summary>A value in our property set.</summary>
/// <param name="Id">The id of its nvpair, which is also its name.</param>
/// <param name="Text">The value. It needs no escaping in XML.</param>
internal sealed record CibValue(string Id, string Text)
{
    public string Xml => $"<nvpair id=\"{Id}\" name=\"{Id}\" value=\"{Text}\"/>";
}

/// <summary>The holds in the CIB.</summary>
internal sealed class CibHolds : IHoldStore
{
    private const string TryAgain = "see pcmk-kpatch hold, and try again";

    public HoldsView ReadAll()
    {
        var ours = CibAdmin.QueryOurs();
        return new HoldsView([.. ours.Holds.Select(stored => stored.Hold)], ours.Quarantines)
        {
            Unreadable = ours.Unreadable,
            OfVersions = ours.Log.TakenBack,
        };
    }

    public IReadOnlyCollection<string> ReadLastKnownQuarantines() =>
    [
        .. CibOnDisk.ReadValues(CibAdmin.QuarantinePrefix).Select(text => Core.Protocol.Quarantine.Parse(text)?.Build)
            .OfType<string>(),
    ];

    public void Quarantine(Quarantine quarantine) => CibQuarantines.Create(quarantine);

    /// <summary>Reads all holds, also expired ones, with their place in the CIB.</summary>
    public static IReadOnlyList<StoredHold> ReadStored() => CibAdmin.QueryOurs().Holds;

    /// <summary>Places a hold on its node, or on all nodes. It replaces the hold that is there.</summary>
    /// <exception cref="ToolFailedException">The hold may have been placed or not.</exception>
    public static void Place(Hold hold)
    {
        CibAdmin.UpdateHold(hold.Node, hold.Text);
        var all = ReadStored();
        if (!all.Any(stored => stored.Node == hold.Node && stored.Hold == hold))
        {
            throw new ToolFailedException(
                "crm_attribute", null, $"the hold was not found in the CIB afterwards: {TryAgain}");
        }

        if (hold.Node is null && all.Any(stored => stored.Id == FirstReleaseSet.HoldId))
            CibAdmin.Delete(FirstReleaseSet.HoldId);
    }

    /// <summary>Deletes the holds on a node, or those on all nodes if it is null.</summary>
    /// <returns>The deleted holds.</returns>
    /// <exception cref="ToolFailedException">The holds may have been deleted or not.</exception>
    public static IReadOnlyList<StoredHold> Clear(string? node)
    {
        List<StoredHold> found = [.. ReadStored().Where(stored => stored.Node == node)];
        found.ForEach(CibAdmin.DeleteHold);
        if (found.Count > 0 && ReadStored().Any(stored => stored.Node == node))
            throw new ToolFailedException(CibAdmin.Name, null, $"a hold was found in the CIB afterwards: {TryAgain}");
        return found;
    }
}

/// <summary>The quarantines in the CIB, one value for each crash.</summary>
internal sealed class CibQuarantines(IHost host) : IQuarantineRecords
{
    public IReadOnlyList<PatchProbation> ReadOwn() => ProbationStore.List();

    public PatchProbation? ReadProbation() => new ProbationStore().Read();

    public string? ReadStored(Quarantine crash) => CibOnDisk.ReadValue(IdOf(crash));

    /// <summary>The cluster has a value for this crash, even if you have cleared it.</summary>
    public bool IsPublished(PatchProbation own) => CibAdmin.Has(
        $"//crm_config/*/nvpair[@id='{IdOf(new Quarantine(host.Node, own.Boot, own.Patch, own.BuildId, default))}']");

    public void Publish(Quarantine crash) => Create(crash);

    public static void Create(Quarantine crash) => CibAdmin.Create(new CibValue(IdOf(crash), crash.Text));

    /// <summary>Allows the patch again. Another node that crashed with it still has its own record.</summary>
    public void Clear(Quarantine crash)
    {
        if (crash.Node != host.Node)
        {
            CibAdmin.Put(new CibValue(IdOf(crash), Quarantine.Cleared));
            return;
        }

        // Before this node has joined, its CIB may be out of date.
        CibWriter.RequireMembership();
        ProbationStore.ClearQuarantine(crash.Build, host);
        CibAdmin.Delete(IdOf(crash));
    }

    public static string IdOf(Quarantine quarantine) =>
        CibAdmin.QuarantinePrefix + CibHistory.XmlName($"{quarantine.Build}-{quarantine.Boot}");
}

/// <summary>The request for a rehearsal in the CIB.</summary>
internal sealed class CibRehearsals : IRehearsalStore
{
    public RehearsalRequest? Read() => ReadRequest();

    /// <summary>Reads the request. Null if there is none.</summary>
    public static RehearsalRequest? ReadRequest() =>
        CibAdmin.QueryRehearsal() is { } text ? RehearsalRequest.Parse(text) : null;

    /// <summary>Places the request. The token must exist already.</summary>
    /// <returns>False if there is another request.</returns>
    public static bool Place(RehearsalRequest request) => CibStore.Swap(CibAdmin.RehearsalId, from: null, request.Text);

    /// <summary>Deletes that request and no other one.</summary>
    /// <exception cref="ToolFailedException">The request may have been deleted or not.</exception>
    public static void Delete(RehearsalRequest request)
    {
        // The text goes into XPath unescaped. That is safe only if this program wrote it.
        if (request.IsUnreadable)
        {
            throw new ToolFailedException(
                CibAdmin.Name, null, $"the request for a rehearsal was not written by this version: {request.Text}");
        }

        CibAdmin.DeleteRehearsal(request.Text);
        if (ReadRequest() == request)
        {
            throw new ToolFailedException(
                CibAdmin.Name, null, "the request for a rehearsal was found in the CIB afterwards: try again");
        }
    }
}
