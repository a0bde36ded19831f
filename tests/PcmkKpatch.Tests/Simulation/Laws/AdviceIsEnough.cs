namespace PcmkKpatch.Tests.Simulation.Laws;

/// <summary>
/// Law 18. The administrator fixes the causes that the world has planted. Then he only does what "status" says on one
/// node. No command may be refused, the other laws must hold, and the cluster must end whole.
/// </summary>
internal static class AdviceIsEnough
{
    private const int MostWaits = 20;

    /// <param name="world">The cluster, after the faults have stopped.</param>
    /// <param name="here">Where he is logged in. He only goes elsewhere if the cluster does not answer there.</param>
    /// <param name="advise">Null for the real adviser.</param>
    public static void Require(World world, SimNode here, Func<Situation, Advice>? advise = null)
    {
        var follower = new SimFollower(world, advise ?? Adviser.Advise);
        var rounds = 8 + (3 * world.Nodes.Count);
        for (var round = 0; round < rounds; round++)
        {
            world.Nodes.ForEach(world.Admin.FixCauses);
            if (world.RunUntil(() => Ending.AllPatched(world), TimeSpan.FromSeconds(2)))
                return;
            _ = world.Nodes.Prepend(here).Any(node => follower.Follow(node));
            // A run may take more than an hour before it counts as overdue. To wait for that is no try.
            if (follower.WaitsForRun && round < MostWaits)
                rounds++;
            Ending.Require(world);
            // A node that is out of the cluster counts as ended. He gives it some time before he looks again.
            if (round > 2)
                world.RunUntil(() => Ending.AllPatched(world), TimeSpan.FromMinutes(round));
        }

        if (Ending.AllPatched(world))
            return;
        var left = world.Nodes.Where(node => node.IsAnythingDue() || node.Disk.Journal is not null)
            .Select(node => $"{node}: {(node.Worker.Runs ? node.Worker.LastMessage : "no worker")}");
        throw Breach(
            world,
            $"the cluster does not end whole. The last advice was on {follower.LastAdvice}; the token is "
                + $"'{world.Cluster.TokenNow}'; {string.Join("; ", left)}");
    }

    public static LawViolatedException Breach(World world, string how) =>
        new(nameof(AdviceIsEnough), how, world.Trace.ToString());
}
