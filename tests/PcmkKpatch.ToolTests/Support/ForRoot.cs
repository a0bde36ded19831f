namespace PcmkKpatch.ToolTests.Support;

/// <summary>A reason as root sees it on a terminal: with what the tool has printed.</summary>
internal static class ForRoot
{
    extension(string? reason)
    {
        public string? Shown => reason is null ? null : ProgramOutputFile.Show(reason);
    }

    extension(PrintedText printed)
    {
        public string Shown => printed.Keep("test").Shown ?? "";
    }
}
