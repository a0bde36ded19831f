using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class StorageSetupChecksTests
{
    private static readonly StorageDefinition s_dlm = Resource("dlm", StorageSetupChecks.Daemon, 90, 100);
    private static readonly StorageDefinition s_fs = Resource("fs", StorageSetupChecks.FileSystem, 60, 60) with
    {
        IsGfs2 = true,
    };

    private static StorageDefinition Resource(string id, string agent, int start, int stop) =>
        new()
        {
            Id = id,
            Agent = agent,
            CloneId = $"{id}-clone",
            Operations =
            [
                new() { Name = "start", Timeout = $"{start}" },
                new() { Name = "stop", Timeout = $"{stop}s" },
                new()
                {
                    Name = "monitor",
                    Interval = "30s",
                    OnFail = "fence",
                },
            ],
        };

    private static ClusterConfig Config(string policy, params StorageDefinition[] storage) => Views.Config with
    {
        Properties = policy.Length > 0 ? new Dictionary<string, string> { ["no-quorum-policy"] = policy } : [],
        Storage = storage,
    };

    [Test]
    public void the_recommended_setup_has_no_issues()
    {
        Assert.That(
            StorageSetupChecks.Check(
                Config("freeze", s_dlm, s_fs, Resource("lvm", StorageSetupChecks.LockDaemon, 90, 90))),
            Is.Empty);
        Assert.That(StorageSetupChecks.Check(Config("", s_dlm)), Is.Empty, "without GFS2 the policy does not matter");
        Assert.That(
            StorageSetupChecks.Check(Config("stop", s_fs)),
            Is.Empty,
            "a GFS2 without a lock manager shares nothing");
    }

    [TestCase("")]
    [TestCase("stop")]
    [TestCase("ignore")]
    public void gfs2_needs_no_quorum_policy_freeze(string policy)
    {
        var finding = StorageSetupChecks.Check(Config(policy, s_dlm, s_fs)).Single();
        Assert.That(
            (finding.Id, finding.Command),
            Is.EqualTo(("storage.no-quorum-policy", "pcs property set no-quorum-policy=freeze")));
    }

    [Test]
    public void shared_storage_must_be_in_a_clone()
    {
        var issues = StorageSetupChecks.Check(Config("freeze", s_dlm, s_fs with { CloneId = "" }));

        var issue = issues.Expect("warning storage.not-cloned")[0];
        Assert.That(issue.Command, Is.EqualTo("pcs resource clone fs meta interleave=true"));
    }

    [Test]
    public void a_monitor_without_on_fail_fence_is_reported()
    {
        var restarts = s_dlm with
        {
            Operations = [.. s_dlm.Operations.Take(2), new() { Name = "monitor", Interval = "30s", Timeout = "70s" }],
        };
        var findings = StorageSetupChecks.Check(Config("freeze", restarts)).ToList();
        findings.Expect("warning storage.on-fail");
        // pcs resets the options that the command does not have.
        const string Command = "pcs resource update dlm op monitor interval=30s timeout=70s on-fail=fence";
        Assert.That(findings[0].Command, Is.EqualTo(Command));
        Assert.That(
            StorageSetupChecks.Check(
                Config("freeze", restarts) with
                {
                    OperationDefaults = new Dictionary<string, string> { ["on-fail"] = "fence" },
                }),
            Is.Empty);
        StorageSetupChecks.Check(Config("freeze", s_dlm with { Operations = [.. s_dlm.Operations.Take(2)] }))
            .Expect("warning storage.on-fail");
    }

    [TestCase("stop", "", "", true)]
    [TestCase("stop", "60s", "", true)]
    [TestCase("stop", "", "2min", false)]
    [TestCase("start", "30s", "2min", true)]
    [TestCase("start", "soon", "", true)]
    public void a_short_timeout_is_reported(string operation, string own, string byDefault, bool isReported)
    {
        var dlm = s_dlm with
        {
            Operations = [.. s_dlm.Operations.Select(o => o.Name == operation ? o with { Timeout = own } : o)],
        };
        var defaults = byDefault.Length > 0 ? new Dictionary<string, string> { ["timeout"] = byDefault } : [];
        var issues = StorageSetupChecks.Check(Config("freeze", dlm) with { OperationDefaults = defaults });
        Assert.That(issues.Select(issue => issue.Id), isReported ? Has.One.StartsWith("storage.") : Is.Empty);
    }
}
