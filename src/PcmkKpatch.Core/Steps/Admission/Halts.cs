namespace PcmkKpatch.Core.Steps;

/// <summary>Law 11: a halt only ends with "resume", whatever happens to the token.</summary>
public sealed class Halts(IHalts halts)
{
    // One for each node of the largest cluster.
    private const int MostResumed = 32;

    /// <summary>Comes before the token is freed, because a node may take it at once.</summary>
    /// <param name="token">The token.</param>
    /// <param name="seen">The ids of the quarantines and crashes that you acknowledge.</param>
    public void Resume(Token? token, params IEnumerable<string> seen)
    {
        var runs = halts.ReadPublished().Values.Select(halt => halt.Run)
            .Concat(token is { State: TokenState.Halted } ? [token.Run] : []).Concat(seen).ToList();
        var before = halts.ReadResumed();
        if (runs.Except(before).Any())
            halts.WriteResumed([.. runs.Union(before).Take(MostResumed)]);
    }

    /// <summary>
    /// This node waits because of the token. So it still knows the halt if the node that has failed is down, or if no
    /// run has written it, as after "release". If attrd fails, the next step publishes it.
    /// </summary>
    /// <param name="token">The token.</param>
    /// <param name="readLast">
    /// Reads this node's last run. If "resume" did not find the halt of that run, the next worker would repeat it.
    /// </param>
    internal void Remember(Token? token, Func<Run?> readLast)
    {
        if (token is not { State: TokenState.Halted })
            return;
        _ = Attempt.Run(() => halts.Publish(
            readLast() is { HasHalted: true } last && last.Id != token.Run && !halts.ReadResumed().Contains(last.Id)
                ? new Halt(last.Node, last.Id)
                : new Halt(token.Node, token.Run)));
    }

    /// <summary>
    /// The halt that a free token has replaced. Null if you have resumed the rollout after each. Then this node forgets
    /// the one that it knows.
    /// </summary>
    internal Token? FindLost(string node, DateTimeOffset now)
    {
        const string Why = "its run has halted the rollout, and the token was freed without pcmk-kpatch resume, "
            + "for example by an old configuration";
        var published = halts.ReadPublished();
        var resumed = published.Count == 0 ? [] : halts.ReadResumed();
        if (published.Values.FirstOrDefault(halt => !resumed.Contains(halt.Run)) is { } lost)
        {
            return Token.Halted(lost.Node, lost.Run, boot: "", now, Why) with
            {
                Failure = new(Verdict.Undecided, lost.Node, Suspect.None),
            };
        }

        if (published.ContainsKey(node))
            halts.Publish(null);
        return null;
    }

    /// <summary>The cluster forgets it when this node leaves.</summary>
    internal void PublishAgain(Run? last)
    {
        if (last is { HasHalted: true })
            halts.Publish(new Halt(last.Node, last.Id));
    }
}
