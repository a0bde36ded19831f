using PcmkKpatch.Tests.Simulation;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>
/// Compares the simulator of the unit tests with the real tools: a standby must have the effect that Pacemaker's
/// scheduler plans, and a change of the token the result that cibadmin reports.
/// </summary>
[Category("Long")]
internal sealed class SimulatorTests
{
    private const int Clusters = 40;
    private CibFile _cib = null!;

    [SetUp]
    public void Begin() => _cib = new CibFile();

    [TearDown]
    public void End() => _cib.Dispose();

    [Test]
    public void the_simulator_drains_nodes_like_the_real_scheduler()
    {
        var moves = 0;
        for (var seed = 1; seed <= Clusters; seed++)
        {
            var random = new Random(seed);
            var world = AtRest(random);
            var node = world.Nodes.Where(n => n.Partition is not null)
                .ElementAt(random.Next(world.Nodes.Count(n => n.Partition is not null)));
            Assert.That(
                Scheduled(world),
                Is.EqualTo(Simulated(world)),
                $"seed {seed}: at rest the scheduler has nothing to do");

            var before = node.Running.Count;
            world.Cluster.SetPermanent(node, node, "on", Writer.Administrator);
            AssertSame(world, $"seed {seed}: {node} is drained");
            moves += before - node.Running.Count;

            world.Cluster.SetPermanent(node, node, null, Writer.Administrator);
            AssertSame(world, $"seed {seed}: {node} is back");
        }

        Assert.That(moves, Is.GreaterThan(Clusters), "the drains must have something to move");
    }

    // Gives both the same random sequence: creates, and swaps from a present, a former or an unknown value.
    [TestCase(1)]
    [TestCase(2)]
    [TestCase(3)]
    public void the_simulated_token_behaves_like_the_real_one(int seed)
    {
        var random = new Random(seed);
        var world = new World(new WorldOptions());
        var simulated = SimPorts.Of(world, world.Nodes[0]).Tokens;
        var real = new CibToken();
        world.Admin.EditToken(null);
        List<Token> values = [Token.Free];
        for (var step = 0; step < 60; step++)
        {
            switch (random.Next(8))
            {
                case 0:
                    if (real.Swap(null, Token.Free))
                        world.Admin.Resume();
                    break;
                case 1:
                    ChangeByHand(world, random.Next(2) == 0 ? null : "held by a later version");
                    break;
                default:
                    var from = random.Next(3) == 0 ? values[random.Next(values.Count)] : Current ?? Token.Free;
                    if (from.State == TokenState.Unreadable)
                        from = Token.Free;
                    var to = random.Next(3) switch
                    {
                        0 => Token.Free,
                        1 => Token.Held("nodea", $"run-{step}", "boot", DateTimeOffset.UnixEpoch),
                        _ => Token.Halted(
                            "nodeb", $"run-{step}", "boot", DateTimeOffset.UnixEpoch, "it's <broken> & \"quoted\""),
                    };
                    values.Add(to);
                    // This changes the token outside of a run, so the laws are not checked.
                    var held = world.Nodes[0].Partition!.Cib.Token == from.Text;
                    if (held)
                        world.Cluster.WriteToken(world.Nodes[0].Partition!, to.Text);
                    Assert.That(real.Swap(from, to), Is.EqualTo(held), $"step {step}: {from} -> {to}");
                    break;
            }

            Assert.That(Current, Is.EqualTo(simulated.Read()), $"step {step}");
        }
    }

    private Token? Current => _cib.Token is { } text ? Token.Parse(text) : null;

    // An administrator deletes the token, or writes an unknown text.
    private void ChangeByHand(World world, string? text)
    {
        if (Current is null)
            return;
        _cib.Token = text;
        world.Cluster.WriteToken(world.Nodes[0].Partition!, text);
    }

    // A cluster at rest in a random state: nodes stopped, in standby or in maintenance, resources disabled.
    private static World AtRest(Random random)
    {
        var world = new World(new WorldOptions { Nodes = random.Next(2, 7) });
        world.Nodes.ForEach(n => n.Disk.Installed = null);
        for (var i = random.Next(4); i > 0; i--)
        {
            var node = world.Nodes[random.Next(world.Nodes.Count)];
            switch (random.Next(5))
            {
                case 0 when world.Nodes.Count(n => n.Partition is null) * 2 + 2 < world.Nodes.Count:
                    world.Cluster.Membership.StopStack(node);
                    break;
                case 1:
                    world.Admin.StandbyOn(node);
                    break;
                case 2:
                    world.Admin.Disable(random.Next(2) == 0 ? "vip" : SimResources.Agent);
                    break;
                case 3:
                    world.Admin.MaintenanceOn(random.Next(4) == 0 ? null : node);
                    break;
                default:
                    world.Admin.StandbyOff(node);
                    break;
            }

            Rest(world);
        }

        Rest(world);
        return world;
    }

    private static void Rest(World world) =>
        Assert.That(
            world.RunUntil(
                () => world.Cluster.Partitions.All(world.Cluster.IsDcIdle),
                TimeSpan.FromMinutes(2),
                TimeSpan.FromSeconds(5)),
            world.Trace.ToString());

    // Ask the scheduler first, because the simulation then changes the state.
    private void AssertSame(World world, string what)
    {
        var scheduled = Scheduled(world);
        Rest(world);
        Assert.That(scheduled, Is.EqualTo(Simulated(world)), what);
    }

    // If two nodes are equally good, either may be chosen. So compare what leaves a node, what stays, and how often
    // each resource is active and promoted afterwards. For a clone, compare the nodes, too.
    private string[] Scheduled(World world)
    {
        File.WriteAllText(_cib.Path, SimulatedCib.Of(world));
        var answer = Shell.Run(
            "crm_simulate", ["--simulate", "--quiet", "--xml-file", _cib.Path, "--save-output", _cib.Path]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        var resources = CrmMon.Ask().Resources.Where(r => r.Active)
            .SelectMany(r => r.Nodes.Select(node => (r.Id, Node: node, r.Promoted))).ToList();
        return Words(world, resources);
    }

    private static string[] Simulated(World world) =>
        Words(world, [.. world.Nodes.SelectMany(n => n.Running.Select(r => (r.Key, n.Name, r.Value == "Promoted")))]);

    private static string[] Words(World world, IReadOnlyList<(string Id, string Node, bool Promoted)> active) =>
        [.. SimResources.All.Select(resource =>
    {
        var of = active.Where(a => a.Id == resource.Id).ToList();
        // A primitive that must move may go to any node.
        var where = resource.Kind == ResourceKind.Primitive
            ? of.Select(
                a => world[a.Node].Partition is { } p && p.Cib.InStandby(a.Node) ? $"on {a.Node} still"
                    : "somewhere") : of.Select(a => a.Node);
        var nodes = string.Join(", ", where.Order(StringComparer.Ordinal));
        return $"{resource.Id}: {nodes}; {of.Count(a => a.Promoted)} promoted";
    })];
}
