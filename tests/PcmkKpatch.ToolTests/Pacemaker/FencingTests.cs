using System.Xml.Linq;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Pacemaker;

/// <summary>
/// Fencing as seen from this node. crm_mon and cibadmin are the real ones, on a CIB file. There is no fencer without a
/// cluster, so the output of stonith_admin and the element fence_history are written as in Pacemaker's source
/// (lib/fencing/st_output.c, lib/pacemaker/pcmk_fence.c, lib/common/output_xml.c at 2.0.5, 2.1.5 and 3.0.0). They were
/// not captured.
/// </summary>
internal sealed class FencingTests
{
    private const string Properties = "configuration/crm_config";
    private const string Resources = "configuration/resources";
    private CibFile _cib = null!;

    [SetUp]
    public void Begin() => _cib = new CibFile();

    [TearDown]
    public void End() => _cib.Dispose();

    // 2.0.5 writes the name of the list with a capital letter, later releases without.
    [TestCase("Registered fence devices", "2.3")]
    [TestCase("registered fence devices", "2.25")]
    [TestCase("registered fence devices", "2.38")]
    public void devices_are_read_from_every_release(string title, string api)
    {
        Assert.That(
            StonithAdmin.Parse(
                Listed(title, api, "<item name=\"device\">ipmi-1</item><item name=\"device\">a &lt; b</item>")),
            Is.EqualTo((string[])["ipmi-1", "a < b"]));
        Assert.That(StonithAdmin.Parse(Listed(title, api, "")), Is.Empty);
    }

    [Test]
    public void an_incomplete_list_is_a_failure()
    {
        var whole = Listed("registered fence devices", "2.25", "<item name=\"device\">ipmi-1</item>");
        for (var length = 0; length < whole.Length; length += 7)
            Assert.That(
                () => StonithAdmin.Parse(whole[..length]), Throws.TypeOf<ToolFailedException>(), $"cut at {length}");
        string[] malformed =
        [
            whole.Replace("code=\"0\"", "code=\"1\""), whole.Replace("<list ", "<lust ").Replace("</list>", "</lust>"),
            whole.Replace("ipmi-1", ""), whole.Replace("ipmi-1", "<b/>"), whole.Replace(">ipmi-1</item>", "/>"),
        ];
        foreach (var bad in malformed)
            Assert.That(() => StonithAdmin.Parse(bad), Throws.TypeOf<ToolFailedException>(), bad);
    }

    // Exit code 102 means "no fencer". With bad usage there would be another one.
    [TestCase("--fence=n2")]
    [TestCase("-F n2; $(reboot) `reboot` \"'<&*")]
    public void stonith_admin_accepts_any_node_name_and_reports_no_fencer(string node) =>
        Assert.That(
            () => StonithAdmin.Able(node),
            Throws.TypeOf<ToolFailedException>().With.Property("ExitCode").EqualTo(102).And.Message
                .Matches<string>(message => message.Shown!.Contains("Could not connect to fencer")));

    [Test]
    public void without_a_fencer_the_devices_are_unknown_and_the_failed_tool_is_named()
    {
        var view = new PacemakerForecast().Fencing("n1");

        Assert.That((view.Enabled, view.Devices, view.Unknown.Count), Is.EqualTo(((bool?)false, (object?)null, 2)));
        Assert.That(view.Unknown.Select(why => why.Shown), Has.All.Contain("Could not connect to fencer"));
    }

    [Test]
    public void the_fence_history_is_read_with_its_times()
    {
        var history = History("""
            <fence_event action="reboot" target="n2" client="pacemaker-controld.1" origin="n1" status="pending"
                extended-status="1"/>
            <fence_event action="off" target="n3" client="stonith_admin.2" origin="n1" status="failed"
                exit-reason="no route" delegate="n2" completed="2026-10-05 12:02:42.088147Z"/>
            <fence_event status="success" delegate="n1" action="reboot" target="n3" client="c" origin="n1"
                completed="2026-10-05 13:02:42 +01:00"/>
            """);

        Assert.That(history, Is.EqualTo((FenceEvent[])
        [
            new(FenceResult.Pending, "n2", "reboot", null),
            new(
                FenceResult.Failed,
                "n3",
                "off",
                new DateTimeOffset(2026, 10, 5, 12, 2, 42, TimeSpan.Zero).AddMicroseconds(88147),
                "no route"),
            new(FenceResult.Succeeded, "n3", "reboot", new DateTimeOffset(2026, 10, 5, 12, 2, 42, TimeSpan.Zero)),
        ]));
    }

    [TestCase("status=\"success\" target=\"n3\" action=\"off\"")]
    [TestCase("status=\"failed\" target=\"n3\" action=\"off\" completed=\"yesterday\"")]
    [TestCase("status=\"success\" target=\"n3\" action=\"off\" completed=\"&lt;undefined time&gt;\"")]
    [TestCase("status=\"fenced\" target=\"n3\" action=\"off\" completed=\"2026-10-05 12:02:42Z\"")]
    [TestCase("target=\"n3\" action=\"off\" completed=\"2026-10-05 12:02:42Z\"")]
    [TestCase("status=\"pending\" action=\"off\"")]
    [TestCase("status=\"pending\" target=\"n3\"")]
    public void an_unknown_form_of_fence_event_makes_only_the_history_unknown(string attributes)
    {
        Assert.That(
            History($"<fence_event status=\"pending\" target=\"n2\" action=\"off\"/><fence_event {attributes}/>"),
            Is.Null);
    }

    [Test]
    public void the_fence_history_is_unknown_if_the_fencer_did_not_answer() =>
        Assert.That(Seen("<fence_history status=\"102\"/>").FenceHistory, Is.Null);

    [Test]
    public void if_nothing_was_fenced_the_history_is_empty() =>
        Assert.That(
            (Seen("").FenceHistory, History("")), Is.EqualTo((Array.Empty<FenceEvent>(), Array.Empty<FenceEvent>())));

    [Test]
    public void the_fencer_says_whom_a_device_fences_and_otherwise_its_configuration()
    {
        Device("here", "");
        Device("not-me", Nvpair("not-me", "pcmk_host_list", "n2"));
        Device("not-listed", "");
        Device("not-sure", Nvpair("not-sure", "pcmk_host_list", "n1"));
        Device("named", Nvpair("named", "pcmk_host_list", "n2 n1"));
        Device("others", Nvpair("others", "pcmk_host_list", "n2,n3"));
        Device("mapped", Nvpair("mapped", "pcmk_host_map", "n2:port2;N1:port1"));
        Device("all", Nvpair("all", "pcmk_host_check", "none"));
        Device("asks", Nvpair("asks", "pcmk_host_check", "dynamic-list") + Nvpair("asks2", "pcmk_host_list", "n1"));
        Device("silent", "");
        _cib.Ran("n2", "here", "start");

        string[] registered = ["here", "not-me", "not-listed", "not-sure"];
        var view = Fencing.Combine("n1", CrmMon.Ask(), registered, ["here"], Config(), NotAsked);

        var devices = view.Devices!
            .Select(d => $"{d.Id} {d.CanFence?.ToString() ?? "?"}{(d.Works ? " works" : "")}");
        string[] expected =
        [
            "all True", "asks ?", "here True works", "mapped True", "named True", "not-listed ?", "not-me False",
            "not-sure ?", "others False", "silent ?",
        ];
        Assert.That(devices, Is.EqualTo(expected));
    }

    [TestCase(
        "<instance_attributes id=\"d-a\"><rule id=\"r\" score=\"0\">"
        + "<expression id=\"e\" attribute=\"#uname\" operation=\"eq\" value=\"n2\"/></rule>"
        + "<nvpair id=\"l\" name=\"pcmk_host_list\" value=\"n1\"/></instance_attributes>")]
    [TestCase(
        "<instance_attributes id=\"d-a\"><nvpair id-ref=\"elsewhere\" name=\"pcmk_host_list\"/>"
        + "<nvpair id=\"l\" name=\"pcmk_host_list\" value=\"n1\"/></instance_attributes>")]
    [TestCase(
        "<instance_attributes id-ref=\"elsewhere\"/><instance_attributes id=\"d-a\">"
        + "<nvpair id=\"l\" name=\"pcmk_host_list\" value=\"n1\"/></instance_attributes>")]
    [TestCase(
        "<instance_attributes id=\"d-a\"><nvpair id=\"l\" name=\"pcmk_host_map\" value=\"n\\ 1:1\"/>"
        + "</instance_attributes>")]
    public void a_configuration_with_rules_or_references_leaves_it_unknown_whom_a_device_fences(string attributes)
    {
        _cib.Add(Resources, $"<primitive id=\"d\" class=\"stonith\" type=\"fence_ipmilan\">{attributes}</primitive>");

        Assert.That(CanFence("d", "n1"), Is.Null);
    }

    [Test]
    public void the_longest_fence_follows_from_the_cluster_and_the_devices_for_the_node()
    {
        Assert.That(LongestFence().Unknown, Is.EqualTo("no device is configured for n1"));
        Device(
            "base",
            Nvpair("base", "pcmk_host_list", "n1 n2") + Nvpair("base", "pcmk_delay_base", "5s")
                + Nvpair("base", "pcmk_delay_max", "15s"));
        Device(
            "other",
            Nvpair("other", "pcmk_host_list", "n2") + Nvpair("other", "pcmk_delay_base", "1h")
                + Nvpair("other", "pcmk_reboot_timeout", "1h"));
        _cib.Add(
            Resources,
            "<primitive id=\"no-device\" class=\"ocf\" provider=\"pacemaker\" type=\"Dummy\">"
            + $"<instance_attributes id=\"n\">{Nvpair("n", "pcmk_delay_base", "1h")}</instance_attributes>"
            + "</primitive>");
        Assert.That(LongestFence(), Is.EqualTo(Fact.Known(TimeSpan.FromSeconds(75))));
        Property("stonith-timeout", "120s");
        Assert.That(LongestFence(), Is.EqualTo(Fact.Known(TimeSpan.FromSeconds(135))));
        Device("slow", Nvpair("slow", "pcmk_off_timeout", "150s"));
        Assert.That(LongestFence(), Is.EqualTo(Fact.Known(TimeSpan.FromSeconds(165))));
        Device("odd", Nvpair("odd", "pcmk_delay_base", "soon"));
        Assert.That(LongestFence().Unknown, Is.EqualTo("soon is not a valid time"));
    }

    [Test]
    public void the_longest_fence_is_unknown_for_a_device_made_from_a_template()
    {
        _cib.Add(Resources, "<template id=\"t\" class=\"stonith\" type=\"fence_ipmilan\"/>")
            .Add(Resources, "<primitive id=\"d\" template=\"t\"/>");
        Assert.That(LongestFence().Unknown, Is.EqualTo("not all parameters of d are set in the resource itself"));
        Assert.That(
            FenceConfig.LongestFence(() => throw new ToolFailedException("cibadmin", 102, "sorry"), "n1").Unknown,
            Does.EndWith("sorry"));
    }

    [Test]
    public void a_missing_template_leaves_it_unknown_whom_a_device_fences()
    {
        _cib.Add(Resources, "<primitive id=\"d\" template=\"t\"/>");

        Assert.That(CanFence("d", "n1"), Is.Null);
    }

    [TestCase(null, "false", "stonith-enabled=true")]
    [TestCase("false", null, "fencing-enabled=true")]
    [TestCase("false", "true", "fencing-enabled=true")]
    [TestCase("true", "no", "stonith-enabled=true")]
    [TestCase("off", "false", "fencing-enabled=true stonith-enabled=true")]
    public void the_remedy_for_disabled_fencing_names_what_is_set(string? newer, string? older, string remedy)
    {
        var document = _cib.Xml;
        document.Descendants("nvpair").Where(pair => (string?)pair.Attribute("name") == "stonith-enabled").Remove();
        document.Save(_cib.Path);
        _cib.SetProperty("fencing-enabled", newer);
        _cib.SetProperty("stonith-enabled", older);
        var view = Fencing.Combine("n1", CrmMon.Ask(), [], [], Config(), NotAsked) with { Enabled = false };

        var issue = FencingChecks.Check(view, default).Single(found => found.Id == "fencing.disabled");

        Assert.That(issue.Remedy, Does.EndWith($"pcs property set {remedy}"));
        foreach (var setting in remedy.Split(' '))
            _cib.SetProperty(setting.Split('=')[0], "true");
        Assert.That(CrmMon.Ask().Fencing, Is.True);
    }

    [TestCase(null, "10", "unknown")]
    [TestCase("true", null, "no")]
    [TestCase("true", "0", "no")]
    [TestCase("true", "0s", "no")]
    [TestCase("false", "10s", "no")]
    [TestCase("true", "10s", "yes")]
    [TestCase("true", "-1", "yes")]
    [TestCase("true", "soon", "unknown")]
    [TestCase("perhaps", "10", "unknown")]
    public void watchdog_fencing_needs_sbd_and_a_watchdog_timeout(
        string? have, string? timeout, string serves)
    {
        if (have is not null)
            Property("have-watchdog", have);
        if (timeout is not null)
            Property("stonith-watchdog-timeout", timeout);

        Assert.That(
            FenceConfig.HasWatchdog(Config()),
            Is.EqualTo(serves switch { "yes" => true, "no" => false, _ => (bool?)null }));
    }

    [Test]
    public void watchdog_fencing_is_unknown_if_property_sets_disagree()
    {
        Property("have-watchdog", "true");
        Property("stonith-watchdog-timeout", "10");
        _cib.Add(
            Properties,
            "<cluster_property_set id=\"second\">"
            + "<nvpair id=\"second-w\" name=\"stonith-watchdog-timeout\" value=\"0\"/></cluster_property_set>");

        Assert.That(FenceConfig.HasWatchdog(Config()), Is.Null);
    }

    [Test]
    public void a_watchdog_device_fences_only_nodes_that_the_fencer_lists()
    {
        Property("have-watchdog", "true");
        Property("stonith-watchdog-timeout", "10");
        Assert.That(Fencing.Combine("n1", CrmMon.Ask(), [], [], Config(), NotAsked).Watchdog, Is.True);
        Assert.That(
            Fencing.Combine("n1", CrmMon.Ask(), ["watchdog"], ["watchdog"], null, NotAsked).Watchdog,
            Is.True,
            "the fencer has a device that is not in the CIB");

        Device("watchdog", Nvpair("w", "pcmk_host_list", "n2"));
        Assert.That(Fencing.Combine("n1", CrmMon.Ask(), ["watchdog"], [], Config(), NotAsked).Watchdog, Is.False);
    }

    [TestCase(true)]
    [TestCase(true, "n1")]
    [TestCase(false, "n1", "n3")]
    public void a_device_works_only_if_another_node_may_run_it(bool works, params string[] banned)
    {
        // Its device "fence" runs on n2.
        _cib.Load("forecast");
        foreach (var node in banned)
            _cib.Add(
                "configuration/constraints",
                $"<rsc_location id=\"not-{node}\" rsc=\"fence\" node=\"{node}\" score=\"-INFINITY\"/>");

        using var forecast = new PacemakerForecast();
        var view = Fencing.Combine(
            "n2", CrmMon.Ask(), ["fence"], ["fence"], Config(), () => forecast.Drain("n2"));

        Assert.That(
            view.Devices!.Select(one => (one.Id, one.CanFence, one.Works)).Single(),
            Is.EqualTo(("fence", (bool?)true, works)));
    }

    [Test]
    public void a_truncated_cib_is_a_failure()
    {
        Device("d", Nvpair("d", "pcmk_host_list", "n1"));
        var whole = _cib.Text;
        for (var length = 0; length < whole.TrimEnd().Length; length += 97)
            Assert.That(
                () => Cib.Parse(new StringReader(whole[..length])),
                Throws.TypeOf<ToolFailedException>(),
                $"cut at {length}");
        Assert.That(
            () => Cib.Parse(new StringReader("<cib><configuration/></cib>")), Throws.TypeOf<ToolFailedException>());
    }

    [Test]
    public void a_fence_device_with_a_failed_monitor_does_not_work()
    {
        Device("d", "");
        _cib.Ran("n2", "d", "start").Ran("n2", "d", "monitor", 1);

        Assert.That(
            Fencing.Combine("n1", CrmMon.Ask(), ["d"], ["d"], Config(), NotAsked).Devices,
            Is.EqualTo((FenceDevice[])[new("d", CanFence: true, Works: false)]));
    }

    [Test]
    public void the_real_tool_reports_the_feature_set_of_each_node()
    {
        var document = _cib.Xml;
        foreach (var state in document.Descendants("node_state"))
        {
            var id = (string)state.Attribute("id")!;
            state.Add(XElement.Parse(
                $"""
                <transient_attributes id="{id}"><instance_attributes id="status-{id}">
                  <nvpair id="status-{id}-fs" name="#feature-set" value="{(id == "3" ? "3.13.0" : "3.16.2")}"/>
                </instance_attributes></transient_attributes>
                """));
        }

        document.Save(_cib.Path);

        Assert.That(
            CrmMon.Ask().Nodes.Select(n => n.FeatureSet), Is.EqualTo((string[])["3.16.2", "3.16.2", "3.13.0"]));
    }

    private void Device(string id, string attributes) =>
        _cib.Add(
            Resources,
            $"<primitive id=\"{id}\" class=\"stonith\" type=\"fence_ipmilan\"><instance_attributes id=\"{id}-ia\">"
            + $"{attributes}</instance_attributes></primitive>");

    private void Property(string name, string value) =>
        _cib.Add(Properties + "/cluster_property_set", Nvpair("p-" + name, name, value));

    private static string Nvpair(string id, string name, string value) =>
        $"<nvpair id=\"{id}-{name}\" name=\"{name}\" value=\"{value}\"/>";

    private static Fact<TimeSpan> LongestFence() => new PacemakerForecast().LossTimes("n1").FencingTime;

    private bool? CanFence(string device, string node) =>
        FenceConfig.CanFence(Config().FindPrimitive(device)!, node);

    private static Forecast NotAsked() => throw new AssertionException("no device is started only on this node");

    private Cib Config() => Cib.Parse(new StringReader(_cib.Text));

    private static IReadOnlyList<FenceEvent>? History(string events) =>
        Seen($"<fence_history>{events}</fence_history>").FenceHistory;

    // crm_mon of 2.0.5 to 3.0 prints the history after the failures and before the status.
    private static CrmMon Seen(string element)
    {
        var golden = File.ReadAllText(
            Path.Combine(TestContext.CurrentContext.TestDirectory, "Golden", "3.0.0", "golden.crm_mon.xml"));
        return CrmMon.Parse(new StringReader(golden.Replace("<status code", element + "<status code")));
    }

    private static string Listed(string title, string api, string items) =>
        $"""
        <pacemaker-result api-version="{api}" request="stonith_admin --list=n1 --timeout=20 --output-as=xml">
          <list name="{title}" count="{items.Split("<item").Length - 1}">{items}</list>
          <status code="0" message="OK"/>
        </pacemaker-result>
        """;
}
