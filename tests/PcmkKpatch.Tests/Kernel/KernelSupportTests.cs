using NUnit.Framework;

namespace PcmkKpatch.Tests.Kernel;

public sealed class KernelSupportTests
{
    private const string Table =
        """
        # kernels
        supported-kernels 1
        el9   5.14.0-70.13.1  x86_64,ppc64le  kpatch-5_14_0-70_13_1-1-5  RHEL 9, from 9.0 on
        el10  6.12.0-211.16.1 x86_64          -                          RHEL 10  # and later
        """;

    [TestCase("5.14.0-70.13.1.el9_0.x86_64", SupportState.Supported)]
    [TestCase("5.14.0-70.13.1.el9_0.ppc64le", SupportState.Supported)]
    [TestCase("5.14.0-362.8.1.el9_3.x86_64", SupportState.Supported)]
    [TestCase("5.14.0-503.el9.x86_64", SupportState.Supported)]
    [TestCase("6.12.0-300.el10_3.x86_64", SupportState.Supported)]
    [TestCase("5.14.0-70.5.1.el9_0.x86_64", SupportState.Unsupported)]
    [TestCase("5.14.0-70.el9.x86_64", SupportState.Unsupported)]
    [TestCase("5.14.0-362.8.1.el9_3.aarch64", SupportState.Unsupported)]
    [TestCase("5.14.0-362.8.1.el9_3.x86_64+rt", SupportState.Unsupported)]
    [TestCase("6.12.0-55.9.1.el10_0.x86_64", SupportState.Unsupported)]
    [TestCase("6.1.0-50-amd64", SupportState.Unknown)]
    [TestCase("5.14.21-150500.55.7-default", SupportState.Unknown)]
    [TestCase("4.18.0-305.30.1.el8_4.x86_64", SupportState.Unknown)]
    [TestCase("5.14.0-70.13.1.el90.x86_64", SupportState.Unknown)]
    [TestCase("linux", SupportState.Unknown)]
    [TestCase("", SupportState.Unknown)]
    public void a_kernel_is_supported_unsupported_or_unknown(string release, SupportState state)
    {
        var support = Read(Table).Find(release);

        Assert.That(support.State, Is.EqualTo(state));
        Assert.That(support.Why, Is.Not.Empty);
    }

    [TestCase("EL9 5.14.0-70 PPC64LE,X86_64 - RHEL 9")]
    [TestCase("el9 5.14.0-70 \"x86_64\" - RHEL 9")]
    [TestCase("el9 5.14.0-70 ppc64le, x86_64 - RHEL 9")]
    [TestCase("el9 5.14.0-70 ppc64le x86_64 - RHEL 9")]
    [TestCase("supported-kernels,1,,,\nel9,5.14.0-70,\"ppc64le, x86_64\",-,RHEL 9")]
    [TestCase("Distribution,First kernel,Architectures,First patch,Vendor\nel9,5.14.0-70,ppc64le,x86_64,-,RHEL 9")]
    [TestCase("Vendor;Distribution;Kernel;Patch;Arch\nRHEL 9;el9;5.14.0-70;;ppc64le,x86_64")]
    public void an_ordinary_spelling_means_the_same(string table) => Assert.That(
        Read(table).Find("5.14.0-362.8.1.el9_3.x86_64"),
        Is.EqualTo(new KernelSupport(SupportState.Supported, "RHEL 9")));

    [Test]
    public void the_source_of_the_support_is_named()
    {
        Assert.That(
            Read(Table).Find("5.14.0-362.8.1.el9_3.x86_64"),
            Is.EqualTo(
                new KernelSupport(SupportState.Supported, "RHEL 9, from 9.0 on")
                {
                    FirstPatch = "kpatch_5_14_0_70_13_1_1_5",
                }));
        Assert.That(
            Read(Table).Find("6.12.0-300.el10_3.x86_64"),
            Is.EqualTo(new KernelSupport(SupportState.Supported, "RHEL 10")));
    }

    [TestCase("", "it is empty")]
    [TestCase(
        "supported-kernels 2\nel9 …\n",
        "line 1: this version does not know the file's format; it knows: supported-kernels 1")]
    [TestCase("supported-kernels 1\nel9 5.14.0-70 x86_64 -\n", "line 2: write distribution, first kernel")]
    [TestCase(
        "supported-kernels 1\nel9 5.14.0-70.el9 x86_64 - RHEL\n",
        "line 2: \"5.14.0-70.el9\" is not a kernel version; write for example 5.14.0-70.13.1")]
    [TestCase("supported-kernels 1\nel9 newest x86_64 - RHEL\n", "line 2: \"newest\" is not a kernel version")]
    [TestCase("supported-kernels 1\nel9 1 x86_64 - RHEL\nel9 2 x86_64 - RHEL\n", "line 3: \"el9\" appears twice")]
    [TestCase("el9 5.14.0-70 amd64 - RHEL", "line 1: \"amd64\" is not a list of these: x86_64")]
    [TestCase("el9 5.14.0-70 x86_64, ppc64el - RHEL", "line 1: \"ppc64el\" is no architecture")]
    public void a_malformed_table_is_rejected_completely(string text, string why)
    {
        Assert.That(SupportTable.Parse(text, out var error), Is.Null);
        Assert.That(error, Does.StartWith(why));
    }

    [TestCase("5.14.0-362.8.1.el9_3.x86_64", ".el9_3.x86_64", "elx", "x86_64")]
    [TestCase("6.1.0-50-amd64", "-amd64", "amd", "-amd64")]
    [TestCase("6.8", "", "", "")]
    [TestCase("6.8-rc1", "-rc1", "rc", "-rc1")]
    [TestCase("6.8-", "-", "", "-")]
    public void a_release_is_split_into_its_parts(string text, string rest, string kind, string architecture)
    {
        var release = KernelRelease.Parse(text)!;

        Assert.That((release.Rest, release.Kind, release.Architecture), Is.EqualTo((rest, kind, architecture)));
    }

    [TestCase("x")]
    [TestCase("-1")]
    [TestCase("1234567890.1")]
    public void an_invalid_release_is_rejected(string text) => Assert.That(KernelRelease.Parse(text), Is.Null);

    [TestCase("5.14.0-362.8.1", "5.14.0-362.8", true)]
    [TestCase("5.14.0-362.10", "5.14.0-362.9", true)]
    [TestCase("6.1", "5.14", true)]
    [TestCase("5.14.0-362.8", "5.14.0-362.8.1", false)]
    [TestCase("5.14.0-362.8.el9", "5.14.0-362.8.el8", true)]
    [TestCase("6.8-5", "6.8.1-1", false)]
    [TestCase("6.08", "6.8", false)]
    [TestCase("5.9", "5.14", false)]
    public void version_numbers_are_compared_as_numbers(string left, string right, bool newer) =>
        Assert.That(KernelRelease.Parse(left)!.IsNewerThan(KernelRelease.Parse(right)!), Is.EqualTo(newer));

    // Names from Debian 11 to 14 and their backports, SLES 15 and RHEL 9.
    [TestCase("6.12.117+deb13-amd64", "6.1.0-50-amd64", true)]
    [TestCase("6.12.9+bpo-amd64", "6.1.0-50-amd64", true)]
    [TestCase("6.12.117+deb13-amd64", "6.12.9+bpo-amd64", true)]
    [TestCase("6.1.0-50-amd64", "6.1.0-0.deb11.50-amd64", true)]
    [TestCase("6.16.12+deb14+1-amd64", "6.12.117+deb13-amd64", true)]
    [TestCase("6.12.117+deb13-cloud-amd64", "6.1.0-50-cloud-amd64", true)]
    [TestCase("6.12.117+deb13-cloud-amd64", "6.1.0-50-amd64", false)]
    [TestCase("6.1.0-50-amd64", "6.12.117+deb13-amd64", false)]
    [TestCase("5.14.21-150500.55.39-default", "5.14.21-150500.55.7-default", true)]
    [TestCase("5.14.0-503.23.1.el9_5.x86_64+rt", "5.14.0-427.13.1.el9_4.x86_64", false)]
    [TestCase("5.14.0-362.24.1.el9_3.0.1.x86_64", "5.14.0-362.24.1.el9_3.x86_64", true)]
    [TestCase("5.14.0-362.24.1.el9_3.x86_64", "5.14.0-362.24.1.el9_3.0.1.x86_64", false)]
    [TestCase("5.14.0-362.24.1.el9_3.0.10.x86_64", "5.14.0-362.24.1.el9_3.0.9.x86_64", true)]
    [TestCase("5.14.0-362.24.1.0.1.el9_3.x86_64", "5.14.0-362.24.1.el9_3.x86_64", true)]
    [TestCase("6.12.57+deb13+1-amd64", "6.12.57+deb13-amd64", true)]
    [TestCase("6.12.57+deb13-amd64", "6.12.57+deb13+1-amd64", false)]
    [TestCase("6.12.57+deb13-amd64", "6.12.57+deb12-amd64", true)]
    [TestCase("6.1.0-0.deb11.50-amd64", "6.1.0-0.deb11.49-amd64", true)]
    [TestCase("6.12.1+", "6.12.0+", true)]
    [TestCase("linux", "6.12.0", false)]
    public void a_kernel_is_only_newer_than_one_of_the_same_kind(string release, string than, bool newer) =>
        Assert.That(KernelRelease.IsNewer(release, than), Is.EqualTo(newer));

    [TestCase("4.18.0-513.el8.x86_64", "4.18.0-513.5.1.el8_9.x86_64", true)]
    [TestCase("4.18.0-513.5.1.el8_9.x86_64", "4.18.0-553.5.1.el8_10.x86_64", false)]
    [TestCase("5.14.0-503.el9.x86_64", "5.14.0-511.el9.x86_64", true)]
    public void the_minor_release_is_recognised(string one, string other, bool isSame) =>
        Assert.That(KernelRelease.IsSameMinor(one, other), Is.EqualTo(isSame));

    private static SupportTable Read(string text)
    {
        var table = SupportTable.Parse(text, out var error);
        Assert.That(error, Is.Null);
        return table!;
    }
}
