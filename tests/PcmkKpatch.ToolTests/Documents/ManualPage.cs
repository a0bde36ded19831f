using System.CommandLine;
using System.Text;
using System.Text.RegularExpressions;
using PcmkKpatch.ToolTests.Support;

namespace PcmkKpatch.ToolTests.Documents;

/// <summary>The manual pages in rpm/dist, made from what the program declares.</summary>
internal static partial class ManualPage
{
    private const string Head =
        """
        .\" "make reference" writes this file. "make install" fills in the words between at signs.
        .TH PCMK-KPATCH 8 "@RELEASED@" "pcmk-kpatch @VERSION@" "System Administration"
        .SH NAME
        pcmk-kpatch \- load kernel live patches on a Pacemaker cluster, one node at a time
        .SH SYNOPSIS
        .B pcmk-kpatch
        .I COMMAND
        .RI [ OPTION " ...]"
        .SH DESCRIPTION
        The Pacemaker agent
        .B ocf:pcmk:kpatch
        loads live patches, and this command shows and controls what it does.
        It drains a node, loads the patch, checks the node, returns it to service, and continues with the next node.
        If something fails, the rollout halts on all nodes until you fix the cause.
        .PP
        No node is patched until you allow it.
        First run
        .BR "pcmk-kpatch check" ,
        .B plan
        and
        .BR rehearse ,
        then
        .BR resume .
        After that,
        .B pcmk-kpatch status
        shows what to do.
        The parameters are in
        .BR ocf_pcmk_kpatch (7).
        .PP
        No run starts on a remote or guest node.
        To patch one by hand, see the section about remote nodes in
        .IR @sharedir@/docs/troubleshooting.md .

        """;

    private const string HeadOfIssues =
        """
        .\" "make reference" writes this file. "make install" fills in the words between at signs.
        .TH PCMK-KPATCH-ISSUES 7 "@RELEASED@" "pcmk-kpatch @VERSION@" "System Administration"
        .SH NAME
        pcmk-kpatch-issues \- what the id in a message of pcmk-kpatch means
        .SH DESCRIPTION
        .B pcmk-kpatch check \-\-explain
        .I ID
        prints one of these entries.
        A real message has names in the place of the words in braces.

        """;

    private const string Tail =
        """
        .TP
        .I @unitdir@/pcmk-kpatch-run.service
        The worker.
        The agent starts it.
        At boot, it starts only if a reboot interrupted a run or the probation of a patch.
        .TP
        .I @unitdir@/pcmk-kpatch-restore.service
        It loads the persisted patch if kpatch.service is missing or disabled.
        After a run that failed, it loads the patch that this node had before.
        It runs at boot, before the cluster starts.
        .TP
        .I @unitdir@/pcmk-kpatch-metrics.timer
        Writes the metrics for Prometheus every minute, if you enable it.
        .TP
        .I @unitdir@/pcmk-kpatch-monthly.timer
        Requests an update once a month, a day before its window, if you enable it.
        .TP
        .I @unitdir@/kpatch.service.d/pcmk-kpatch.conf
        Keeps kpatch.service from loading a patch at boot that has crashed this node.
        .TP
        .I @sharedir@
        All documents, alert rules for Prometheus, and a dashboard for Grafana.
        .SH SEE ALSO
        .BR pcmk-kpatch-issues (7),
        .BR ocf_pcmk_kpatch (7),
        .BR kpatch (1),
        .BR pcs (8),
        .BR crm_mon (8)

        """;

    public static string Text()
    {
        var page = new StringBuilder(Head);
        AddCommands(page);
        AddList(page, "EXIT STATUS",
        [
            ("0", "There is nothing for you to do."),
            ("1", "It could not be determined or not be done. The reason is on standard error."),
            ("2", "You must act. The command says how."),
        ]);
        AddList(page, "EVENTS", Reference.Events().Select(one => (one.Event.Name, one.Summary)));
        AddList(page, "VERDICTS", Enum.GetValues<Verdict>().Except([Verdict.Undecided]).Select(verdict =>
            (verdict.Word(), Reference.SummaryOf(verdict) + (verdict.Halts() ? " The rollout halts." : ""))));
        AddList(page, "PHASES", Enum.GetValues<Phase>().Select(phase => (phase.Word(), Reference.SummaryOf(phase))));
        AddList(page, "NODE ATTRIBUTES", Reference.Constants(typeof(AttributeNames)));
        AddList(page, "FILES", Reference.Constants(typeof(Paths)).Where(file => IsForAdministrators(file.Value)));
        return page.Append(Tail).ToString();
    }

    public static string OfIssues()
    {
        var page = new StringBuilder(HeadOfIssues);
        foreach (var kind in Catalogue.All)
        {
            page.Append(".SS ").Append(Escape(kind.Id)).Append('\n');
            foreach (var (head, text) in IssueEntry.Of(kind))
                AddItem(page, head, text);
        }

        return page.Append(".SH SEE ALSO\n.BR pcmk-kpatch (8)\n").ToString();
    }

    private static void AddCommands(StringBuilder page)
    {
        page.Append(".SH COMMANDS\n");
        foreach (var command in ProgramHelp.Root.Subcommands.OfType<Subcommand>().Where(command => !command.Hidden))
        {
            var arguments = command.Arguments.Select(argument =>
                argument.Arity.MinimumNumberOfValues > 0 ? argument.Name : $"[{argument.Name}]");
            var words = string.Join(' ', arguments.Prepend(command.Name));
            page.Append(".SS ").Append(Escape(words)).Append('\n').Append(Sentences(command.Description!));
            foreach (var symbol in command.Arguments.Cast<Symbol>().Concat(command.Options))
            {
                var value = symbol is Option { HelpName: { } name } ? $" {name}" : "";
                AddItem(page, symbol.Name + value, symbol.Description!);
            }

            page.Append(".PP\nExample:\n.B ").Append(Escape(command.Example)).Append('\n');
            foreach (var paragraph in Explanations.Find(command.Name))
                page.Append(".PP\n").Append(Sentences(paragraph));
        }
    }

    private static bool IsForAdministrators(string file) =>
        file.StartsWith(Paths.Configuration + "/", StringComparison.Ordinal);

    private static void AddList(StringBuilder page, string heading, IEnumerable<(string Word, string Text)> items)
    {
        page.Append(".SH ").Append(heading).Append('\n');
        foreach (var (word, text) in items)
            AddItem(page, word, text);
    }

    private static void AddItem(StringBuilder page, string word, string text) =>
        page.Append(".TP\n.B ").Append(Escape(word)).Append('\n').Append(Sentences(text));

    // troff wants each sentence on a line of its own.
    private static string Sentences(string text) =>
        string.Concat(EndOfSentence().Split(text).Select(sentence => Escape(sentence) + "\n"));

    private static string Escape(string text)
    {
        var escaped = text.Replace("\\", "\\e", StringComparison.Ordinal).Replace("-", "\\-", StringComparison.Ordinal)
            .Replace("\"", "\\(dq", StringComparison.Ordinal).Replace("…", "...", StringComparison.Ordinal);
        return escaped is ['.' or '\'', ..] ? "\\&" + escaped : escaped;
    }

    [GeneratedRegex(@"(?<=[a-z0-9)]\.) (?=[A-Z])")]
    private static partial Regex EndOfSentence();
}
