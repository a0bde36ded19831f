namespace PcmkKpatch.Pacemaker;

/// <summary>The halts in a private attribute of each node, and the resumed runs in a cluster property.</summary>
internal sealed class CibHalts : IHalts
{
    public const string ResumedId = "pcmk-kpatch-resumed";

    public void Publish(Halt? halt) =>
        NodeAttributes.PublishPrivately(AttributeNames.Halt, halt is null ? "" : $"{halt.Run} {halt.Node}");

    // Any member of the group haclient can write an attribute, and the id goes into XML.
    public IReadOnlyDictionary<string, Halt> ReadPublished() => NodeAttributes.Read(AttributeNames.Halt)
        .Select(text => (text.Key, Words: text.Value.Split(' ', 2, StringSplitOptions.RemoveEmptyEntries)))
        .Where(text => text.Words is [var run, _] && run.All(char.IsAsciiLetterOrDigit))
        .ToDictionary(text => text.Key, text => new Halt(text.Words[1], text.Words[0]));

    public IReadOnlyList<string> ReadResumed() => CibAdmin.QueryOwn(ResumedId)?.Split(' ') ?? [];

    public void WriteResumed(IReadOnlyList<string> runs)
    {
        var value = new CibValue(ResumedId, string.Join(' ', runs));
        if (!CibAdmin.Put(value))
            _ = CibAdmin.Create(value);
    }
}
