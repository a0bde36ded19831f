using System.Globalization;
using System.Text.Json;

namespace PcmkKpatch.ToolTests.Support;

/// <summary>The real journald, for a test in a <see cref="MountNamespace"/> with <see cref="Folders"/>.</summary>
internal sealed class RealJournal : IDisposable
{
    /// <summary>
    /// The part of a script that starts journald and waits until it answers. Its process id is $journald.
    /// </summary>
    public const string Begin =
        """
        mkdir -p /run/systemd/journal
        /usr/lib/systemd/systemd-journald >/dev/null 2>&1 </dev/null & journald=$!
        tries=0
        until journalctl --sync 2>/dev/null; do
            tries=$((tries + 1)); [ $tries -lt 600 ] || exit 99
            sleep 0.1
        done
        """;

    private readonly int _process;

    public RealJournal()
    {
        var begun = Shell.Script($"set -e\n{Begin}\necho $journald");
        Assert.That(begun.ExitCode, Is.Zero, begun.ToString());
        _process = int.Parse(begun.Output, CultureInfo.InvariantCulture);
    }

    /// <summary>The folders that journald and the catalog change.</summary>
    public static string[] Folders { get; } = ["/var/log", "/var/lib/systemd", "/usr/lib/systemd/catalog"];

    /// <summary>The output of journalctl.</summary>
    public static string Says(params string[] arguments)
    {
        var sync = Shell.Run("journalctl", ["--sync"]);
        Assert.That(sync.ExitCode, Is.Zero, sync.ToString());
        var answer = Shell.Run("journalctl", ["--no-pager", "--quiet", .. arguments]);
        Assert.That(answer.ExitCode, Is.Zero, answer.ToString());
        return answer.Output;
    }

    /// <summary>The entries of this program, with all fields.</summary>
    public static IReadOnlyList<IReadOnlyDictionary<string, string>> Entries() =>
        [
            .. Says("--all", "--output=json", "--identifier=pcmk-kpatch")
                .Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line =>
                    JsonElement.Parse(line)
                        .EnumerateObject()
                        .ToDictionary(field => field.Name, field => Text(field.Value))),
        ];

    public void Dispose() => Shell.Script("kill \"$1\"", _process.ToString());

    // If a value is not text, journalctl prints a list of its bytes.
    private static string Text(JsonElement value) =>
        value.ValueKind == JsonValueKind.String ? value.GetString()! : value.GetRawText();
}
