using System.Text.Json;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>
/// "hold" of the published binary, and what "status" shows of it, with the real cibadmin, crm_attribute and crm_mon on
/// a CIB in a file.
/// </summary>
[Category("Long")]
[Parallelizable(ParallelScope.All)]
[FixtureLifeCycle(LifeCycle.InstancePerTestCase)]
internal sealed class HoldVerbTests : IDisposable
{
    private readonly Sandbox _box = new("three-nodes");

    public HoldVerbTests() => _box.Dc("S_IDLE");

    public void Dispose() => _box.Dispose();

    [Test]
    public void hold_reports_that_nothing_is_held()
    {
        Tells([], "^no node is held\n$");
        Tells(["--clear", "--all"], "^there is no hold of all nodes\n$");
        Tells(["--clear", "n2"], "^there is no hold of n2\n$");
        Assert.That(Texts(), Is.Empty);
    }

    [Test]
    [Category("Gate")]
    public void a_node_is_held_until_the_hold_is_cleared()
    {
        Tells(["n2"], "^held: n2 by root\nNo run begins there\\. .* pcmk-kpatch hold --clear n2\n$");
        Assert.That(Texts(), Is.EqualTo((string[])["hold node=n2 until= by=root why="]));
        Tells([], "^n2 by root\n$");
        Tells(["--clear", "n2"], "^no longer held: n2 by root\n$");
        Assert.That(Texts(), Is.Empty);
        Assert.That(_box.Left(), Is.Empty, "it writes no file");
    }

    [Test]
    public void hold_accepts_its_arguments_in_any_order()
    {
        Tells(
            ["--all", "--reason", "no changes", "--until", "2035-12-01T06:00+01:00"],
            "^held: every node until 2035-12-01 05:00 UTC by root: no changes\nNo node starts while the hold is in force.*"
                + " pcmk-kpatch hold --clear --all\n$");
        Assert.That(Texts(), Is.EqualTo((string[])["hold node= until=2035-12-01T05:00:00Z by=root why=no%20changes"]));
        Tells(
            ["--until", "2035-12-01", "n2", "--reason", "firmware"],
            "^held: n2 until .*: firmware\nalso held: every node until .*: no changes\n");
        Tells(["--clear", "--all"], "^no longer held: every node .*\nalso held: n2 until .*: firmware\n$");
        Tells(["n2", "--clear"], "^no longer held: n2 ");
    }

    [Test]
    public void a_hold_in_force_is_not_replaced_by_another_one()
    {
        Run(["n2", "--reason", "firmware"], ("SUDO_USER", "anna"));
        Refuses(["n2", "--reason", "disks"], "already held: n2 by anna: firmware\\. .* hold --clear n2\n$");
        Run(["--all"], ("SUDO_USER", "anna"));
        Refuses(["--all"], "already held: every node by anna\\. .* hold --clear --all\n$");
    }

    [Test]
    public void your_own_hold_can_be_placed_again_with_another_end()
    {
        Tells(["--all", "--until", "3d", "--reason", "upgrade"], "^held: every node until ");
        Tells(["--all", "--reason", "upgrade"], "^held: every node by root: upgrade\nNo node starts");
        Assert.That(Texts(), Is.EqualTo((string[])["hold node= until= by=root why=upgrade"]));
    }

    // Anna's playbook has failed, and Bob runs it again.
    [Test]
    public void a_hold_with_the_same_reason_can_be_placed_again_by_another_administrator()
    {
        foreach (var user in (string[])["anna", "bob"])
        {
            var answer = Run(["--all", "--reason", "upgrade"], ("SUDO_USER", user));
            Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        }

        Assert.That(Texts(), Is.EqualTo((string[])["hold node= until= by=bob why=upgrade"]));
    }

    [TestCase("anna", "anna")]
    [TestCase("an\u001bna", "root")]
    [TestCase("an na", "root")]
    [TestCase("annaannaannaannaannaannaannaannaanna", "root")]
    public void a_hold_names_the_sudo_user_if_the_name_is_valid(string user, string by)
    {
        Assert.That(Run(["n2"], ("SUDO_USER", user)).ExitCode, Is.Zero);
        Assert.That(Texts(), Is.EqualTo((string[])[$"hold node=n2 until= by={by} why="]));
    }

    [Test]
    public void an_end_time_without_a_zone_is_local_to_the_node()
    {
        Run(["--all", "--until", "2035-12-01T06:00"], ("TZ", "America/New_York"));
        Assert.That(Texts(), Is.EqualTo((string[])["hold node= until=2035-12-01T11:00:00Z by=root why="]));
    }

    [Test]
    public void the_end_of_a_hold_can_be_a_duration()
    {
        Tells(["--all", "--until", "3d"], "held: every node until ");
        var until = DateTimeOffset.Parse(
            Texts().Single().Split(' ')[2]["until=".Length..], System.Globalization.CultureInfo.InvariantCulture);
        Assert.That(until, Is.EqualTo(DateTimeOffset.UtcNow.AddDays(3)).Within(TimeSpan.FromMinutes(2)));
    }

    [Test]
    public void an_invalid_end_time_is_refused() =>
        Refuses(["n2", "--until", "01/02/2030"], "\"01/02/2030\" is ambiguous: it can mean 2030-01-02 or 2030-02-01");

    [Test]
    public void an_unknown_node_is_refused_and_the_known_nodes_are_listed()
    {
        const string Why = "this cluster has no node n9 that could be patched; its nodes are n1, n2, n3";
        Refuses(["n9"], Why);
        Refuses(["--clear", "n9"], Why);
    }

    [Test]
    public void control_characters_in_a_reason_are_stored_but_not_printed()
    {
        Tells(
            ["n2", "--reason", "\u001b[2J'\"<&> -- \n" + new string('x', 500)],
            "held: n2 by root: \\?\\[2J'\"<&> -- \\?x+…\n");
        Assert.That(
            Texts().Single(),
            Does.Match("^hold node=n2 until= by=root why=%1B%5B2J%27%22%3C%26%3E%20--%20%0Ax+%E2%80%A6$"));
        Tells([], "^[^\u001b]*$");
    }

    [Test]
    public void a_hold_of_a_later_version_is_shown_and_can_be_cleared()
    {
        Lay("hold v2 nodes=n1,n2");
        Tells([], "^every node, because this version cannot read the hold of n2: hold v2 nodes=n1,n2\n$");
        Tells(
            ["--clear", "--all"],
            "^there is no hold of all nodes\nalso held: every node, because this version cannot read .*\n$");
        Tells(["--clear", "n2"], "^no longer held: every node, because this version cannot read ");
        Assert.That(Texts(), Is.Empty);
    }

    [Test]
    public void an_expired_hold_is_in_the_list_but_not_in_the_status_and_can_be_replaced()
    {
        Lay("hold node=n2 until=2026-01-31T22:15:00Z by=anna why=");
        Tells([], "^n2 until 2026-01-31 22:15 UTC by anna \\(over\\)\n$");
        Assert.That(Status().Output, Does.Not.Contain("Held"));
        Assert.That(Holds(Status("--json")), Is.Empty);
        Tells(["n2"], "^held: n2 by root\nNo run begins");
        Assert.That(Texts(), Has.Length.EqualTo(1));
    }

    [TestCase(0, "--all")]
    [TestCase(1, "--all", "--clear")]
    [Category("Gate")]
    public void no_hold_is_placed_or_cleared_while_services_are_moving(int holds, params string[] words)
    {
        if (holds > 0)
            Run(["--all"]);
        MoveServicesDuring($"grep -c kpatch-hold {_box.Cib.Path}");
        Tells(words, "^the cluster is moving services, .*\n(no longer )?held: every node ");
        Assert.That(File.ReadAllText(_box.Runtime("../asked")), Is.EqualTo($"{holds}\n"));
    }

    [Test]
    public void a_hold_that_was_placed_during_the_wait_is_not_replaced()
    {
        var (cib, before) = (_box.Cib.Path, _box.Cib.Text);
        File.Copy(_box.Cib.HoldAll("quarter end").Path, $"{cib}.held");
        File.WriteAllText(cib, before);
        MoveServicesDuring($"cp {cib}.held {cib}");

        var answer = Run(["--all"]);

        Assert.That(answer.ExitCode, Is.EqualTo(1), answer.ToString());
        Assert.That(answer.Errors, Does.Contain("already held: every node by anna: quarter end"));
        Assert.That(Texts(), Has.Length.EqualTo(1));
    }

    [Test]
    public void duplicate_holds_must_be_cleared_before_a_new_hold()
    {
        Lay("hold v2");
        _box.Cib.Replace(
            "</node>",
            "<instance_attributes id=\"more\"><nvpair id=\"more-h\" name=\"kpatch-hold\" value=\"hold v3\"/>"
                + "</instance_attributes></node>");
        Refuses(["n2"], "more than one hold.*: pcmk-kpatch hold --clear n2");
        Tells(["--clear", "n2"], "hold v2\n(.|\n)*hold v3\n");
        Tells(["n2"], "^held: n2 by root\n");
    }

    [Test]
    public void a_hold_fails_if_it_is_not_in_the_cib_afterwards()
    {
        _box.Tool("crm_attribute", "exit 0");
        _box.Cib.Replace("num_updates=\"0\"", "num_updates=\"10000\"");
        Refuses(
            ["n2"],
            "crm_attribute: the hold was not found in the CIB afterwards: see pcmk-kpatch hold, and try again");
        Refuses(["--all"], "not found in the CIB afterwards");
    }

    // Law 5. Its own copy of the CIB would have the higher epoch then.
    [Test]
    public void a_node_that_has_not_joined_writes_nothing([Values("hold --all", "resume")] string command)
    {
        var before = _box.Cib.Replace("join=\"member\"", "join=\"pending\"").Text;

        var answer = _box.Verb(command.Split(' '));

        Assert.That((answer.ExitCode, _box.Cib.Text), Is.EqualTo((1, before)), answer.ToString());
    }

    // Otherwise the empty status of a node that reboots next could count as the newer one.
    [Test]
    public void a_change_is_followed_by_many_updates()
    {
        Run(["n2"]);

        Assert.That((int?)_box.Cib.Xml.Root!.Attribute("num_updates"), Is.AtLeast(10000));
    }

    [Test]
    public void a_node_without_quorum_neither_places_nor_clears_a_hold()
    {
        Run(["n3"]);
        _box.WithoutQuorum();
        foreach (var words in (string[][])[["n2"], ["--all"], ["--clear", "n3"]])
            Refuses(words, "this node has no quorum: run this on a node that has it\n$");
    }

    [Test]
    public void the_status_lists_all_holds_and_what_a_node_is_doing()
    {
        _box.Tool("attrd_updater", "echo 'name=\"kpatch-progress\" host=\"n2\" value=\"drain: db is active\"'");
        Run(["n2", "--until", "2035-12-01T06:00Z", "--reason", "firmware"], ("SUDO_USER", "anna"));
        Run(["--all"]);
        var text = Status();
        Assert.That(text.ExitCode, Is.EqualTo(2), $"no agent is configured in this cluster: {text}");
        Assert.That(
            text.Output,
            Does.Contain("\n         n2 until 2035-12-01 06:00 UTC by anna: firmware\n")
                .And.Contain("\nHeld     every node by root\n").And.Match("n2 .*draining\n(?s:.*)n2: db is active\n"));
        Assert.That(
            Holds(Status("--json")),
            Is.EquivalentTo(
                (string[])
                    [
                        """{"node":"n2","until":"2035-12-01T06:00:00Z","by":"anna","reason":"firmware","unreadable":null}""",
                        """{"node":null,"until":null,"by":"root","reason":null,"unreadable":null}""",
                    ]
            )
        );
    }

    // This command runs when the cluster is first asked whether it is idle. After that, it is.
    private void MoveServicesDuring(string command) => _box.Tool("crmadmin", $"""
        if [ "$1" = --dc_lookup ]; then
            echo 'Designated Controller is: n1'
        elif [ -e /run/asked ]; then
            echo 'Controller on n1 in state S_IDLE: ok'
        else
            {command} >/run/asked
            echo 'Controller on n1 in state S_TRANSITION_ENGINE: ok'
        fi
        """);

    private void Tells(string[] words, string says)
    {
        var answer = Run(words);
        Assert.That((answer.ExitCode, answer.Errors), Is.EqualTo((0, "")), answer.ToString());
        Assert.That(answer.Output, Does.Match(says));
    }

    private void Refuses(string[] words, string why)
    {
        var before = _box.Cib.Text;
        var answer = Run(words);
        Assert.That((answer.ExitCode, answer.Output), Is.EqualTo((1, "")), answer.ToString());
        Assert.That(answer.Errors, Does.Match($"^pcmk-kpatch: .*{why}").And.Not.Contain("   at "));
        Assert.That(_box.Cib.Text, Is.EqualTo(before));
    }

    private Answer Run(string[] words, params (string Name, string Value)[] environment) =>
        _box.Run([_box.Program, "hold", .. words], environment);

    private Answer Status(params string[] options) => _box.Verb(["status", .. options]);

    private static string[] Holds(Answer json)
    {
        Assert.That(json.ExitCode, Is.EqualTo(2), json.ToString());
        using var document = JsonDocument.Parse(json.Output);
        return
        [
            .. document
                .RootElement.GetProperty("holds")
                .EnumerateArray()
                .Select(hold => JsonSerializer.Serialize(hold)),
        ];
    }

    // The permanent attribute of n2, as crm_attribute writes it.
    private void Lay(string text) => _box.Cib.Replace(
        "<node id=\"2\" uname=\"n2\"/>",
        "<node id=\"2\" uname=\"n2\"><instance_attributes id=\"nodes-2\"><nvpair id=\"nodes-2-kpatch-hold\" "
            + $"name=\"kpatch-hold\" value=\"{text}\"/></instance_attributes></node>");

    private string[] Texts() =>
        [
            .. _box.Cib.Xml.Descendants("nvpair").Where(e => (string?)e.Attribute("name") == "kpatch-hold")
                .Select(e => (string)e.Attribute("value")!),
        ];
}
