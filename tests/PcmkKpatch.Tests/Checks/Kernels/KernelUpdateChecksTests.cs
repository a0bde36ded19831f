using NUnit.Framework;

namespace PcmkKpatch.Tests.Checks;

public sealed class KernelUpdateChecksTests
{
    private static readonly KernelsView s_well = new()
    {
        Running = Fact.Known(Views.Kernel with { Release = "5.14.0-362.8.1.el9_3.x86_64" }),
        Next = Fact.Known("5.14.0-362.8.1.el9_3.x86_64"),
        Installed = Fact.Known<IReadOnlyList<string>>(["5.14.0-362.8.1.el9_3.x86_64", "5.14.0-70.13.1.el9_0.x86_64"]),
        Offered = Fact.Known<IReadOnlyList<OfferedPatch>?>([new("kpatch-patch-1-3", IsEmpty: false)]),
    };

    [Test]
    public void an_up_to_date_kernel_has_no_issues() => Assert.That(Check(s_well), Is.Empty);

    [Test]
    public void issues_that_concern_every_patch_are_reported()
    {
        var findings = Check(With(k => k with { CanLivePatch = false, FtraceEnabled = false, ModulesDisabled = true }));

        findings.Expect("error kernel.livepatch", "error kernel.ftrace", "error kernel.modules-disabled");
    }

    [TestCase(1UL << 9, "kernel warning (W)")]
    [TestCase(1UL << 7, "oops (D)")]
    [TestCase((1UL << 15) | (1UL << 12), null)]
    public void a_tainted_kernel_should_be_rebooted(ulong taint, string? sign)
    {
        var findings = Check(With(k => k with { Taint = taint }));

        findings.Expect(sign is null ? null : "warning kernel.tainted");
        Assert.That(findings.Select(f => f.Why), Is.All.Contains(sign ?? ""));
    }

    [TestCase(SupportState.Unknown, "warning kernel.support-unknown")]
    [TestCase(SupportState.Unsupported, "warning kernel.unsupported")]
    public void an_unsupported_kernel_is_reported(SupportState state, string expected)
    {
        var view = With(k => k with { Support = new(state, "because") });

        Check(view).Expect(expected);
        Assert.That(Check(view, $"{expected.Split(' ')[1]}=off"), Is.Empty);
        Check(view, $"{expected.Split(' ')[1]}=refuse").Expect(expected.Replace("warning", "error"));
    }

    [Test]
    public void a_kernel_without_live_patches_is_reported()
    {
        Check(Offered([])).Expect("warning kernel.no-patches");
        Check(Offered([new("kpatch-patch-1-0-0", IsEmpty: true)])).Expect("note kernel.only-empty-patch");
        Assert.That(
            Check(Offered([new("kpatch-patch-1-0-0", IsEmpty: true), new("kpatch-patch-1-2", IsEmpty: false)])),
            Is.Empty);
        Check(Offered(null)).Expect("note kernel.no-dnf");
        Check(s_well with { Offered = Fact.Unknown<IReadOnlyList<OfferedPatch>?>("no cache") })
            .Expect("warning kernel.patches-unknown");
    }

    [TestCase("5.14.0-427.13.1.el9_4.x86_64", true)]
    [TestCase("5.14.0-362.18.1.el9_3.x86_64", true)]
    [TestCase("5.14.0-362.8.1.el9_3.x86_64", false)]
    [TestCase("5.14.0-362.el9.x86_64", false)]
    [TestCase("5.14.0-427.13.1.el9_4.x86_64+debug", false)]
    [TestCase("rescue", false)]
    public void an_installed_newer_kernel_means_that_a_reboot_is_due(string other, bool due)
    {
        var findings = Check(
            s_well with { Installed = Fact.Known<IReadOnlyList<string>>(["5.14.0-362.8.1.el9_3.x86_64", other]) });

        findings.Expect(due ? "warning kernel.reboot-due" : null);
        Assert.That(findings.Select(f => f.Why), Is.All.Contain(other));
    }

    // You may have chosen the older kernel, because the newer one has no live patches.
    [TestCase("5.14.0-362.8.1.el9_3.x86_64", "for its live patches, ignore this")]
    [TestCase("5.14.0-362.8.1.el9_3.x86_64", "grubby --set-default /boot/vmlinuz-5.14.0-427.1.el9_4.x86_64")]
    [TestCase("5.14.0-427.1.el9_4.x86_64", "systemctl reboot")]
    public void a_newer_kernel_must_be_the_default_before_a_reboot(string next, string remedy)
    {
        var view = s_well with
        {
            Next = Fact.Known(next),
            Installed = Fact.Known<IReadOnlyList<string>>(["5.14.0-427.1.el9_4.x86_64"]),
        };

        Assert.That(Check(view).Single().Remedy, Does.Contain(remedy).And.Contain("install the live patch"));
    }

    [Test]
    public void the_newest_installed_kernel_is_named() =>
        Assert.That(
            Check(
                    s_well with
                    {
                        Installed = Fact.Known<IReadOnlyList<string>>([
                            "5.14.0-503.1.el9_5.x86_64",
                            "5.14.0-427.1.el9_4.x86_64",
                        ]),
                    }
                )
                .Single()
                .Why,
            Does.StartWith("kernel 5.14.0-503"));

    [Test]
    public void unreadable_values_are_reported_as_unknown()
    {
        Check(s_well with { Installed = Fact.Unknown<IReadOnlyList<string>>("oops") })
            .Expect("warning kernel.installed-unknown");
        Check(s_well with { Running = Fact.Unknown<KernelView>("oops") }).Expect("error kernel.unknown");
    }

    private static KernelsView With(Func<KernelView, KernelView> change) =>
        s_well with
        {
            Running = s_well.Running.IsKnown(out var kernel, out _)
                ? Fact.Known(change(kernel))
                : throw new InvalidOperationException(),
        };

    private static KernelsView Offered(IReadOnlyList<OfferedPatch>? offers) =>
        s_well with { Offered = Fact.Known(offers) };

    private static List<Issue> Check(KernelsView view, string gates = "") =>
        [.. KernelUpdateChecks.Check(view, GateLevels.Parse(gates, out _)!)];
}
