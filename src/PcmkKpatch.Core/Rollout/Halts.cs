namespace PcmkKpatch.Core.Rollout;

/// <summary>Law 11: a halt only ends with "resume", whatever happens to the token.</summary>
public sealed class Halts(IHalts halts)
{
    // One for each node of the largest cluster.
    private const int MostResumed = 32;

    /// <summary>Comes before the token is freed, because a node may take it at once.</summary>
    public void Resume(Token? token)
    {
        var runs = halts.ReadPublished().Values.Append(token is { State: TokenState.Halted } ? token.Run : "")
            .Where(run => run.Length > 0).ToList();
        var before = halts.ReadResumed();
        if (runs.Except(before).Any())
            halts.WriteResumed([.. runs.Union(before).Take(MostResumed)]);
    }

    /// <summary>The halt that a free token has replaced. Null if you have resumed the rollout after each.</summary>
    internal Token? FindLost(DateTimeOffset now)
    {
        const string Why = "its run has halted the rollout, and the token was freed without pcmk-kpatch resume, "
            + "for example by an old configuration";
        var published = halts.ReadPublished().Where(halt => halt.Value.Length > 0).ToList();
        var resumed = published.Count == 0 ? [] : halts.ReadResumed();
        return published.Where(halt => !resumed.Contains(halt.Value))
            .Select(halt => Token.Halted(halt.Key, halt.Value, boot: "", now, Why)).FirstOrDefault();
    }

    /// <summary>The cluster forgets it when this node leaves.</summary>
    internal void PublishAgain(Run? last)
    {
        if (last is { HasHalted: true })
            halts.Publish(last.Id);
    }
}
