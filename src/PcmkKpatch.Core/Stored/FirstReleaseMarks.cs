namespace PcmkKpatch.Core.Stored;

/// <summary>
/// The first release drains a node with a transient standby, or with a health attribute. For a run that it has begun,
/// either counts as our standby.
/// </summary>
/// <param name="Stored">The standby attributes in the CIB.</param>
/// <param name="HasHealth">The node has <see cref="HealthAttribute"/>.</param>
public sealed record FirstReleaseMarks(Standby Stored, bool HasHealth)
{
    public const string HealthAttribute = "#health-pcmk-kpatch";

    /// <summary>The transient attributes that must be deleted to return the node to service.</summary>
    public IEnumerable<string> Names
    {
        get
        {
            if (Stored.Transient == Standby.OurValue)
                yield return "standby";
            if (HasHealth)
                yield return HealthAttribute;
        }
    }

    /// <summary>The standby as a run must see it. If you have set one, too, it still shows as yours.</summary>
    public Standby AsStandby()
    {
        var yours = new[] { Stored.Transient, Stored.Permanent }
            .FirstOrDefault(value => value != Standby.OurValue && CibBoolean.IsTrue(value));
        return Names.Any() ? new Standby(yours, Standby.OurValue) : Stored;
    }
}
