using PcmkKpatch.ToolTests.Support;
using static PcmkKpatch.ToolTests.Compatibility.FirstReleaseSamples;

namespace PcmkKpatch.ToolTests.Compatibility;

/// <summary>The properties of the first release, with the real cibadmin.</summary>
[Category("Long")]
internal sealed class FirstReleaseSetTests
{
    private const string History = "pcmk-kpatch-history-node2";
    private readonly CibToken _tokens = new();
    private CibFile _cib = null!;

    [SetUp]
    public void Begin() => _cib = new CibFile();

    [TearDown]
    public void End() => _cib.Dispose();

    [TestCase("token free", TokenState.Free)]
    [TestCase("token free after a failure", TokenState.Free)]
    [TestCase("token held", TokenState.Held)]
    [TestCase("token held to rehearse", TokenState.Held)]
    [TestCase("token parked", TokenState.Parked)]
    [TestCase("token halted", TokenState.Halted)]
    [Category("Gate")]
    public void every_reader_finds_the_token(string name, TokenState state)
    {
        AddSet(Text(name));

        Assert.That((_tokens.Read()!.State, _tokens.Read()!.HasOldFormat), Is.EqualTo((state, true)));
        Assert.That(CibAdmin.QueryOurs().Token, Is.EqualTo(_tokens.Read()));
        Assert.That(FirstReleaseSet.FindIn(File.ReadAllBytes(_cib.Path)), Is.EqualTo((true, true)));
    }

    [Test]
    public void the_token_is_not_changed_before_it_has_moved()
    {
        AddSet(Text("token halted"));
        var before = _cib.Text;

        var refusal = Assert.Throws<ToolFailedException>(() => _tokens.Swap(_tokens.Read(), Token.Free));

        Assert.That(refusal.Message, Does.Contain("(upgrade.token-old)"));
        Assert.That(_cib.Text, Is.EqualTo(before));
    }

    [Test]
    public void an_unreadable_token_is_never_changed()
    {
        AddSet("x' or @id!='");

        Assert.That(() => _tokens.Swap(_tokens.Read(), Token.Free), Throws.InstanceOf<ToolFailedException>());
        Assert.That(_cib.Token, Is.EqualTo("x' or @id!='"));
    }

    [Test]
    public void a_guard_is_no_hold_for_us()
    {
        AddSet("free");
        AddGuard();

        Assert.That(CibHolds.ReadStored().Single().Hold.Text, Is.EqualTo(Text("kpatch-hold all and node")));
    }

    [Test]
    public void the_move_keeps_everything([Values] bool hasNewSet)
    {
        AddSet(Text("token halted"));
        _cib.Replace("<crm_config>", "<crm_config><!-- yours -->");
        if (hasNewSet)
            CibQuarantines.Create(new Quarantine("n2", "b", "p", "abc1", DateTimeOffset.UnixEpoch));
        AddGuard();
        var before = CibAdmin.QueryOurs();

        Assert.That(FirstReleaseMove.Read().Move(), Is.True);

        var after = CibAdmin.QueryOurs();
        Assert.That(after.Token, Is.EqualTo(before.Token! with { HasOldFormat = false }));
        Assert.That(after.Token!.Reason, Does.EndWith("reboot node2"));
        Assert.That(after.Rehearsal!.Id, Is.EqualTo("e90bc5b9c23e").And.EqualTo(before.Rehearsal!.Id));
        Assert.That(after.Holds.Single().Hold, Is.EqualTo(before.Holds.Single().Hold));
        Assert.That(after.Quarantines, Is.EqualTo(before.Quarantines));
        Assert.That(after.Histories, Is.EqualTo(before.Histories));
        Assert.That(NodeHistory.Parse(_cib.Value(History)!)!.Runs[0].Verdict, Is.EqualTo("load-refused"));
        Assert.That(SetOf(History), Is.EqualTo(CibAdmin.SetId));
        Assert.That(_cib.Text, Does.Contain("<!-- yours -->").And.Contain("\"trio\"").And.Not.Contain("-upgrade"));
        Assert.That(FirstReleaseSet.FindIn(File.ReadAllBytes(_cib.Path)), Is.EqualTo((false, false)));
        Assert.That(_tokens.Swap(after.Token, Token.Free), Is.True);
        _cib.AssertValid();
    }

    // As if the node crashed after each change, and another one continued.
    [Test]
    public void nothing_is_missing_at_any_moment_of_the_move([Values] bool isTokenOld)
    {
        AddSet(Text("token halted"));
        var halted = _tokens.Read()!.Text;
        AddGuard();
        CibQuarantines.Create(new Quarantine("n2", "b", "p", "abc1", DateTimeOffset.UnixEpoch));
        if (!isTokenOld)
            _cib.Token = halted;

        for (var changes = 0; changes < 4; changes++)
        {
            Assert.That(FirstReleaseSet.FindIn(File.ReadAllBytes(_cib.Path)).HasAny, Is.True);
            Assert.That(FirstReleaseMove.Read().Advance(), Is.True);
            var ours = CibAdmin.QueryOurs();
            Assert.That((ours.Token!.Text, ours.Quarantines[0].Build), Is.EqualTo((halted, "abc1")));
            Assert.That(new[] { ours.Holds.Count, ours.Histories.Count }, Has.All.Positive);
        }

        Assert.That(FirstReleaseSet.FindIn(File.ReadAllBytes(_cib.Path)), Is.EqualTo((false, false)));
        string[] ids = [CibAdmin.TokenId, CibAdmin.RehearsalId, History, $"{CibAdmin.QuarantinePrefix}abc1-b"];
        Assert.That(ids.Select(SetOf), Has.All.EqualTo(CibAdmin.SetId));
    }

    [Test]
    public void nothing_moves_if_the_configuration_has_changed_meanwhile()
    {
        AddSet("free");
        var properties = FirstReleaseMove.Read();
        CibHolds.Place(Hold.Of("n2", null, "firmware", "anna"));
        var before = _cib.Text;

        Assert.That(properties.Move(), Is.False);
        Assert.That(_cib.Text, Is.EqualTo(before));
    }

    [Test]
    public void a_new_hold_replaces_the_old_one([Values] bool isMoved)
    {
        AddSet("free");
        if (isMoved)
            FirstReleaseMove.Read().Move();
        var hold = Hold.Of(null, null, "audit", "anna");

        CibHolds.Place(hold);

        Assert.That(CibHolds.ReadStored().Single().Hold, Is.EqualTo(hold));
    }

    [Test]
    public void an_old_request_for_a_rehearsal_can_be_cancelled()
    {
        AddSet("free");

        CibRehearsals.Delete(CibRehearsals.ReadRequest()!);

        Assert.That(_cib.Value(CibAdmin.RehearsalId), Is.Null);
    }

    private void AddGuard() => _cib.Add("configuration/crm_config", GuardSet);

    private void AddSet(string token) => _cib.Add("configuration/crm_config", Set(
        (CibAdmin.TokenId, token),
        (CibAdmin.HoldName, Text("kpatch-hold all and node")),
        (CibAdmin.RehearsalId, Text("pcmk-kpatch-rehearsal wished")),
        (History, Text($"{History} failed"))));

    private string SetOf(string id) => (string)_cib.Xml.Descendants("nvpair")
        .Single(pair => (string?)pair.Attribute("id") == id).Parent!.Attribute("id")!;
}
