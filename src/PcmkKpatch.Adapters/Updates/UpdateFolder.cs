using System.Text.Json;

namespace PcmkKpatch.Updates;

/// <summary>The records of the last updates of this node, and what dnf has printed in each attempt.</summary>
internal sealed class UpdateFolder(string folder)
{
    // A record, and two files for each attempt: enough for the 50 rollouts of a report.
    private const int MostFiles = 200;

    public string LogOf(string attempt) => Path.Combine(folder, $"{attempt}.log");

    public string ExitCodeOf(string attempt) => Path.Combine(folder, $"{attempt}.exit");

    public string RepairMarkOf(string id) => Path.Combine(folder, $"{id}.unrepaired");

    /// <summary>Null if there is no record of that request.</summary>
    /// <exception cref="ToolFailedException">It is damaged, or a newer version wrote it.</exception>
    public PreparedUpdate? Read(string id)
    {
        // The id may come from the CIB, which can contain anything.
        if (!id.All(char.IsAsciiLetterOrDigit) || Files.ReadIfThere(RecordOf(id), File.ReadAllBytes) is not { } json)
            return null;
        try
        {
            var record = JsonSerializer.Deserialize(json, Records.Default.PreparedUpdate);
            return record switch
            {
                { Format: 1, Changes: not null } =>
                    record with { Format = PreparedUpdate.KnownFormat, Skipped = [], Dependencies = [], InForce = "" },
                { Format: PreparedUpdate.KnownFormat, Changes: not null, Skipped: not null, Dependencies: not null } =>
                    record,
                _ => throw new JsonException("a newer pcmk-kpatch wrote it: upgrade this node"),
            };
        }
        catch (JsonException e)
        {
            throw new ToolFailedException(RecordOf(id), null, e.Message);
        }
    }

    public void Write(PreparedUpdate prepared)
    {
        RootOnly.CreateFolder(folder);
        var json = JsonSerializer.SerializeToUtf8Bytes(prepared, Records.Default.PreparedUpdate);
        Files.WriteDurably(RecordOf(prepared.Id), json);
        var others = Directory.GetFiles(folder).Where(file => file != RecordOf(prepared.Id));
        foreach (var old in others.OrderByDescending(File.GetLastWriteTimeUtc).Skip(MostFiles))
            Files.Delete(old);
    }

    private string RecordOf(string id) => Path.Combine(folder, $"{id}.json");
}
