namespace PcmkKpatch.Commands;

/// <summary>pcmk-kpatch release: takes the token from a node that is down, and halts the rollout.</summary>
internal sealed class ReleaseCommand(ICluster cluster, ITokenStore tokens, IHost host)
{
    public static Subcommand Define(Services services)
    {
        var confirm = Subcommand.Text(
            "--confirm", "NODE", "Confirm that NODE is powered off, if the cluster does not know it");
        return new(
            CommandGroup.Trouble, "release", "stop waiting for a node that crashed and will not come back", [confirm],
            parsed => new ReleaseCommand(services.Cluster, services.Tokens, services.Host)
                .Execute(parsed.GetValue(confirm)))
        {
            Description = "Ends the wait for a node that crashed during patching and will not come back. "
                + "The rollout is halted then; pcmk-kpatch status says how to continue.",
            Example = "pcmk-kpatch release --confirm node3",
        };
    }

    /// <param name="confirmed">
    /// The node that is down according to the administrator; null if the cluster must know it.
    /// </param>
    public int Execute(string? confirmed)
    {
        var token = tokens.Read();
        var view = cluster.Read();
        var user = Caller.SudoUser is { } name ? $"{name} (sudo)" : Caller.Name;
        var by = $"{user} on {view.LocalNode}";
        var plan = OperatorRules.Release(token, view, confirmed, by, DateTimeOffset.UtcNow);
        if (plan.Refusal is { } issue)
            return Terminal.Refuse($"{issue.Why}. What to do: {issue.Remedy}");

        var holder = token!.Node;
        if (plan.Quarantine is { } suspect)
        {
            CibQuarantines.Create(suspect);
            Terminal.Print($"The patch of that run (build {token.Build}) may have crashed {holder}. No node loads it "
                + "until you clear it, even if that node never comes back: pcmk-kpatch quarantine --clear");
        }

        if (!tokens.Swap(token, plan.Next))
            return Terminal.Refuse("the rollout has just changed. Look at pcmk-kpatch status, and try again");

        var done = $"the other nodes no longer wait for {holder}, and the rollout is halted";
        var why = OperatorRules.DescribeRelease(token, confirmed);
        OperatorAction.Announce(host, Event.TokenReleased, $"{done}: {by}, {why}");
        Terminal.Print(done);
        LiftBans(holder);
        Terminal.Print($"If {holder} comes back, it only finishes its own run.");
        Terminal.Print("When it is back, or removed from the cluster, see how to continue: pcmk-kpatch status");
        return Exit.NothingToDo;
    }

    private static void LiftBans(string holder)
    {
        var failure = Attempt.Run(() =>
        {
            var bans = Bans.Read();
            Bans.Lift(bans);
            if (bans.Count > 0)
                Terminal.Print($"The fail counts are deleted with which {holder} has kept {string.Join(", ", bans)}.");
        });
        if (failure is not null)
            Terminal.Warn($"{holder} may have left fail counts: {failure}. See: pcmk-kpatch status");
    }
}
