using System.Security;
using System.Text.Json.Nodes;
using PcmkKpatch.Tests;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Published;

/// <summary>Law 17. All secrets are made up, and no name or word beside them says that they are one.</summary>
internal sealed partial class CollectTests
{
    private readonly List<string> _secrets = [];

    [Test]
    [Category("Gate")]
    public void no_secret_is_in_the_archive_and_what_support_needs_is()
    {
        PlantAll();

        var answer = RunWithJournal($"{_box.Program} collect --output {Archive}");

        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        Unpack();
        var files = Directory.GetFiles(_folder.At("unpacked"), "*", SearchOption.AllDirectories);
        AssertNoSecret(string.Concat(files.Select(file => $"{file}\n{File.ReadAllText(file)}")));
        using var all = Assert.EnterMultipleScope();
        Assert.That(
            Part("cluster/cib.xml"),
            Does.Contain("<primitive id=\"orders\" class=\"ocf\" provider=\"heartbeat\" type=\"mysql\"")
                .And.Contain("name=\"resource-stickiness\" value=\"1000\"").And.Contain("score=\"INFINITY\"")
                .And.Contain("name=\"master-orders\" value=\"10001\"").And.Contain("timeout=\"3600s\"")
                .And.Contain("name=\"window\" value=\"Sat 01:00-05:00\"").And.Contain("value=\"/opt/ours/on-drain\"")
                .And.Contain("halted node=n2 run=5fe1c0de77aa").And.Contain("rc-code=\"1\""));
        Assert.That(
            Part("files/var/lib/pcmk-kpatch/last.json"),
            Does.Contain("the hook /opt/ours/on-drain drained has failed: exit code 3: ***")
                .And.Contain("\"id\": \"f90782be431a\"").And.Contain("5.14.0-362.8.1.el9_3.x86_64")
                .And.Contain("\"master-store\": \"10\"").And.Contain("2027-01-05T08:17:15.3170113"));
        Assert.That(Part("journal.txt"), Does.Match(@"T\d\d:\d\d.* n1: drain: orders does not stop: \*\*\*\n"));
        Assert.That(Part("notices.json"), Does.Contain("n1: drain: orders does not stop"));
        Assert.That(Part("status.json"), Does.Contain("halted by n2: /opt/ours/on-drain: exit code 1"));
        Assert.That(Part("files/etc/pcmk-kpatch/cve-severities"), Does.Contain("CVE-2024-1086 important"));
        Assert.That(
            Part("kernel/log.txt"),
            Does.Contain("WARNING: CPU: 1 PID: 77 at fs/open.c:1234 do_open+0x1a/0x2b0")
                .And.Contain("livepatch: 'kpatch_1_2': starting patching transition"));
    }

    [Test]
    public void no_secret_is_in_our_part_of_an_sos_report()
    {
        PlantAll();
        var lines = File.ReadLines(Sources.Path("rpm/dist/etc/sos/extras.d/pcmk-kpatch")).Where(line => line[0] != '#');

        // sos copies the file of a line that begins with a colon, and runs any other line.
        var commands = lines.Select(line => line[0] == ':' ? $"cat {line[1..]}" : line);
        var answer = RunWithJournal(string.Join('\n', commands));

        Assert.That(answer.Output, Does.Contain("==> status.json <==").And.Contain("f90782be431a"), answer.Errors);
        AssertNoSecret(answer.Output + answer.Errors);
    }

    private void AssertNoSecret(string text)
    {
        Assert.That(_secrets, Has.Count.GreaterThan(40));
        Assert.That(_secrets.Where(secret => text.Contains(secret, StringComparison.Ordinal)), Is.Empty);
    }

    private string Plant(string? secret = null)
    {
        _secrets.Add(secret ?? $"hunter{_secrets.Count}x");
        return _secrets[^1];
    }

    private void PlantAll()
    {
        PlantInResources();
        PlantInRestOfCib();
        PlantInFiles();
        _box.Tool("corosync-cfgtool", $"echo 'cannot use key {Plant()}' >&2; exit 1");
        _box.Tool("stonith_admin", $"""
            echo '<pacemaker-result><fence_event target="n2" exit-reason="{Plant()}"/><status code="0"/>'
            echo '</pacemaker-result>'
            """);
        _box.Lay(_box.Library("kernel-log"), $"""
            [   12.000001] n1 kernel: WARNING: CPU: 1 PID: 77 at fs/open.c:1234 do_open+0x1a/0x2b0
            [   12.000002] n1 kernel: RAX: {Plant("68756e7465723221")} RBX: 0000000000000000
            [   12.000003] n1 kernel: CIFS: Attempting to mount //{Plant()}@files/patches
            [   13.000000] n1 kernel: livepatch: 'kpatch_1_2': starting patching transition
            """);
        _box.Tool("journalctl", """
            case $* in *--dmesg*) cat /var/lib/kernel-log ;; *) exec /usr/bin/journalctl "$@" ;; esac
            """);
    }

    private void PlantInResources() => _box.Cib.Add("configuration/resources", $"""
        <group id="shop" description="{Plant()}"><!-- {Plant()} -->
          <primitive id="orders" class="ocf" provider="heartbeat" type="mysql">
            <instance_attributes id="o-i">
              <nvpair id="o-1" name="additional_parameters" value="-u app -p {Plant()}"/>
              <nvpair id="o-2" name="dsn" value="mysql://app:{Plant()}@db.invalid/orders"/>
              <nvpair id="o-3" name="code" value="{Plant("90417263")}"/>
              <nvpair id="o-4" name="phrase" value="{Plant("the node is drained twice")}"/>
              <nvpair id="o-5" name="x" value="{SecurityElement.Escape($"{Plant()}&<{Plant()}>")}"/>
              <nvpair id="o-6" name="timeout" value="{Plant()}"/>
            </instance_attributes>
            <meta_attributes id="o-m">
              <nvpair id="o-7" name="note" value="{Plant()}"/><nvpair id="o-8" name="resource-stickiness" value="1000"/>
            </meta_attributes>
            <operations><op id="o-op" name="stop" interval="0" timeout="3600s" description="{Plant()}"/></operations>
          </primitive>
          <primitive id="ours" class="ocf" provider="pcmk" type="kpatch"><instance_attributes id="k-i">
            <nvpair id="k-1" name="window" value="Sat 01:00-05:00"/>
            <nvpair id="k-2" name="hook" value="/opt/ours/on-drain"/>
            <nvpair id="k-3" name="gate_command" value="/opt/ours/ask -p {Plant()}"/>
            <nvpair id="k-4" name="notify" value="https://chat.invalid/{Plant()}"/>
            <nvpair id="k-5" name="extra" value="{Plant()}"/>
          </instance_attributes></primitive>
        </group>
        """);

    private void PlantInRestOfCib()
    {
        var likeBuildId = Plant("0123456789abcdef0123456789abcdef01234567");
        var reason = $"/opt/ours/on-drain: exit code 1: id={Plant()} {likeBuildId}";
        _box.Cib.Token = Token.Halted("n2", "5fe1c0de77aa", "b", DateTimeOffset.UtcNow, reason).Text;
        _box.Cib.Add("configuration/resources", $"""
            <bundle id="box"><podman image="r.invalid/{Plant()}" options="-e A={Plant()}"/></bundle>
            """);
        _box.Cib.Add("configuration/constraints", $"""
            <rsc_location id="l" rsc="shop"><rule id="l-r" score="INFINITY">
              <expression id="l-e" attribute="site" operation="eq" value="{Plant()}"/>
            </rule></rsc_location>
            """);
        _box.Cib.Add("configuration/nodes", $"""
            <node id="9" uname="n9"><instance_attributes id="n9-i">
              <nvpair id="n9-1" name="bmc" value="{Plant()}"/><nvpair id="n9-2" name="master-orders" value="10001"/>
            </instance_attributes></node>
            """);
        _box.Cib.Add("configuration", $"""
            <alerts><alert id="chat" path="/opt/{Plant()}">
              <recipient id="chat-r" value="https://chat.invalid/T0/{Plant()}"/>
            </alert></alerts>
            """);
        _box.Cib.Add("configuration", $"""
            <acls><acl_role id="r"><acl_permission id="r-p" kind="read" xpath="//nvpair[@value='{Plant()}']"/>
            </acl_role><acl_target id="{Plant()}"/></acls>
            """);
        _box.Cib.Add("status", $"""
            <node_state id="9" uname="n9"><lrm id="9"><lrm_resources>
              <lrm_resource id="orders" class="ocf" provider="heartbeat" type="mysql">
                <lrm_rsc_op id="orders_last_failure_0" operation_key="orders_start_0" operation="start" call-id="2"
                  rc-code="1" op-status="0" interval="0" exit-reason="denied for {Plant()}"
                  op-digest="{Plant("8dbd72932f144bfee9e36b4fc4292f2c")}"><parameters name="{Plant()}"/></lrm_rsc_op>
              </lrm_resource>
            </lrm_resources></lrm></node_state>
            """);
    }

    private void PlantInFiles()
    {
        const string Released = "tests/PcmkKpatch.ToolTests/Golden/released/711010fe/patched/state/last.json";
        var run = JsonNode.Parse(File.ReadAllText(Sources.Path(Released)))!;
        run["reason"] = $"the hook /opt/ours/on-drain drained has failed: exit code 3: {Plant("not-to-be-seen")}";
        run["evidence"] = new JsonArray($"Curl error for https://me:{Plant()}@r.invalid/{Plant()}/repomd.xml");
        run["attribute_baseline"] = new JsonObject { ["master-store"] = "10", ["name"] = Plant() };
        _box.Lay(_box.State("last.json"), run.ToJsonString());
        _box.Lay(_box.State("history/20270105T081715Z-f90782be431a.json"), $"{{\"reason\": \"{Plant()}");
        _box.Lay(_box.State($"history/{Plant()}.json"), $"{{\"id\": \"{Plant()}\"}}");
        _box.Lay(_box.State("summaries/n2.txt"), $"run=a5 verdict=hook-failed why=exit%20code%201:%20{Plant()}\n");
        _box.Lay(_box.State("output"), $"%2Fopt%2Fours%2Fon-drain 2999-01-01T00:00:00Z {Plant("it is on the disk")}\n");
        _box.Lay(_box.State("updates/a5-0.log"), Plant());
        _box.Lay(_box.State("transaction.sh"), Plant());
        _box.Lay(_box.Runtime("action-required"), $"/opt/ours/ask: exit code 1: {Plant("c2VjcmV0/+in/on==")}");
        _box.Lay(_box.Runtime("progress"), $"12:00:00 n1: soak: Bearer {Plant("eyJhbGciOi.eyJzdWIi.SflKxwRJ")}\n");
        _box.Lay(_box.Library("etc/pcmk-kpatch/notify.sh"), $"curl -u {Plant()}");
        _box.Lay(_box.Library("etc/pcmk-kpatch/cve-severities"), $"# {Plant()}\nCVE-2024-1086 important\n");
        _box.Lay(_box.Library("cmdline"), $"ro netroot=iscsi:me:{Plant()}@10.0.0.9::::iqn\n");
        _box.Mounts = """
            mount -t overlay -o lowerdir=/var/lib/etc:/etc etc /etc
            mount -t tmpfs log /var/log
            mount --bind /var/lib/cmdline /proc/cmdline
            """;
    }

    // The second entry has a control character, so journalctl prints its bytes: 81 is Q.
    private Answer RunWithJournal(string command) => _box.Run(["sh", "-c", $"""
        PATH={Path.GetDirectoryName(_box.Program)}:/usr/bin:/bin
        {RealJournal.Begin}
        for text in 'n1: drain: orders does not stop: {Plant()}' '{Plant("QQQQ")}\001'; do
            printf "MESSAGE=$text\nSYSLOG_IDENTIFIER=pcmk-kpatch\nOBJECT_SYSTEMD_UNIT=pcmk-kpatch-run.service\n" |
                logger --journald
        done # {Plant("81,81,81")}
        printf 'MESSAGE={Plant("the patch is the key")}\nOBJECT_SYSTEMD_UNIT=pcmk-kpatch-notify-1.service\n' |
            logger --journald
        journalctl --sync
        {command}
        code=$?; kill $journald; exit $code
        """]);
}
