using NUnit.Framework;
using static PcmkKpatch.Tests.Checks.Vendor;

namespace PcmkKpatch.Tests.Checks;

/// <summary>Law 13 in random repositories. Kernel N fixes CVE N, and a live patch some of the later ones.</summary>
public sealed class UpdateKernelLawTests
{
    private const int Count = 8;

    [Test]
    public void no_severe_cve_opens_again_and_none_stays_open_without_need()
    {
        for (var seed = 0; seed < 500; seed++)
            Check(seed);
    }

    private static void Check(int seed)
    {
        var random = new Random(seed);
        var all = Enumerable.Range(0, Count).ToList();
        var severities = all.ConvertAll(_ => (CveSeverity)random.Next(4));
        var fixes = all.ConvertAll(kernel =>
            random.Next(2) == 0 ? null : all.FindAll(cve => cve > kernel && random.Next(2) == 0));
        var (running, isPatched) = (random.Next(Count), random.Next(2) == 0);
        var patches = all.Where(kernel => fixes[kernel] is not null).ToDictionary(kernel => kernel, kernel =>
            Patch(Release(kernel), 1, random.Next(500)) with { Cves = [.. fixes[kernel]!.Select(Cve)] });
        var inForce = isPatched ? patches.GetValueOrDefault(running) : null;
        var offers = new KernelOffers(
            [.. all.Select(kernel => Build(Release(kernel), 80 - kernel))], [.. patches.Values], Ago(1))
        {
            Advisories = [.. all.Select(kernel => Fix(Release(kernel), severities[kernel], 80 - kernel, kernel))],
        };
        var view = View with
        {
            Running = Views.Kernel with
            {
                Release = Release(running),
                Patches = inForce is null ? [] : [new LivePatch(inForce.Module!, true, false, BuildId: null)],
            },
            Newer = Fact.Known<string?>(null),
            Offers = Fact.Known<KernelOffers?>(offers),
            OfPatches = Fact.Known<IReadOnlyList<string>>([]),
        };
        HashSet<int> FindOpen(int kernel, bool withPatch) =>
        [
            .. all.Where(cve => cve > kernel && severities[cve] >= CveSeverity.Important)
                .Except(withPatch ? fixes[kernel] ?? [] : []),
        ];

        var release = new KernelChoice(view, Today).Choose().Release;

        // The newest kernel closes them all.
        var open = FindOpen(all.Single(kernel => Release(kernel) == release), withPatch: true);
        Assert.That(open, Is.Empty, $"seed {seed}");
        var choice = new KernelChoice(view, Today);
        foreach (var kernel in all.Where(kernel => kernel != running))
        {
            var reopens = !FindOpen(kernel, withPatch: true).IsSubsetOf(FindOpen(running, isPatched));
            var whyNot = choice.FindWhyNot(Release(kernel), patches.GetValueOrDefault(kernel)?.Module);
            Assert.That(whyNot is not null, Is.EqualTo(reopens), $"seed {seed}, kernel {kernel}: {whyNot}");
        }
    }

    private static string Release(int number) => $"5.14.0-570.{number + 1}.1.el9_6.x86_64";
}
