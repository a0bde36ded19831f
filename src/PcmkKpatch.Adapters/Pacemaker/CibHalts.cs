namespace PcmkKpatch.Pacemaker;

/// <summary>The halts in a private attribute of each node, and the resumed runs in a cluster property.</summary>
internal sealed class CibHalts : IHalts
{
    public const string ResumedId = "pcmk-kpatch-resumed";

    public void Publish(string run) => NodeAttributes.PublishPrivately(AttributeNames.Halt, run);

    // Any member of the group haclient can write an attribute, and the text goes into XML.
    public IReadOnlyDictionary<string, string> ReadPublished() => NodeAttributes.Read(AttributeNames.Halt)
        .Where(halt => halt.Value.All(char.IsAsciiLetterOrDigit)).ToDictionary();

    public IReadOnlyList<string> ReadResumed() => CibAdmin.QueryOwn(ResumedId)?.Split(' ') ?? [];

    public void WriteResumed(IReadOnlyList<string> runs)
    {
        var value = new CibValue(ResumedId, string.Join(' ', runs));
        if (!CibAdmin.Put(value))
            _ = CibAdmin.Create(value);
    }
}
