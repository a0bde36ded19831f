using System.Globalization;

namespace PcmkKpatch.Tests;

/// <summary>"make test" and "make unit" run only a sample of the cases of exhaustive tests.</summary>
internal static class Sample
{
    /// <summary>One of how many cases runs. Without PCMK_KPATCH_EVERY, all of them run.</summary>
    public static readonly int Every = int.Parse(
        Environment.GetEnvironmentVariable("PCMK_KPATCH_EVERY") ?? "1", CultureInfo.InvariantCulture);
}
