using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace PcmkKpatch.Commands;

/// <summary>The answer to --help: one screen with all commands, or one command with an example.</summary>
internal sealed class HelpText : SynchronousCommandLineAction
{
    private const int Width = 100;

    private static readonly (CommandGroup Group, string Title)[] s_groups =
    [
        (CommandGroup.Everyday, "Everyday:"),
        (CommandGroup.Trouble, "If something has gone wrong:"),
        (CommandGroup.Other, "Others:"),
    ];

    public override int Invoke(ParseResult parseResult)
    {
        var output = parseResult.InvocationConfiguration.Output;
        if (parseResult.CommandResult.Command is Subcommand command)
        {
            // A hidden command has no help of its own.
            if (command.Hidden)
                output.WriteLine($"Description:\n  {command.Description}\n");
            else
                new HelpAction { MaxWidth = Width }.Invoke(parseResult);
            output.WriteLine($"Example:\n  {command.Example}");
            if (Explanations.Find(command.Name) is [_, ..] details)
                output.WriteLine($"\nDetails:\n{string.Join("\n\n", details.Select(Indent))}");
        }
        else
        {
            WriteOverview(parseResult.RootCommandResult.Command, output);
        }

        return Exit.NothingToDo;
    }

    public static void WriteOverview(Command root, TextWriter text)
    {
        text.WriteLine("pcmk-kpatch loads kernel live patches on a Pacemaker cluster, one node at a time.");
        foreach (var (group, title) in s_groups)
        {
            text.WriteLine($"\n{title}");
            foreach (var command in root.Subcommands.OfType<Subcommand>().Where(command => command.Group == group))
                text.WriteLine($"  {command.Name,-11} {command.Summary}");
        }

        text.WriteLine(
            """

            Options and an example of each command: pcmk-kpatch COMMAND --help
            What the id at the end of a message means: pcmk-kpatch check --explain ID
            Exit codes: 0 nothing for you to do, 1 not determined or not done, 2 you must act
            """);
    }

    private static string Indent(string paragraph) =>
        string.Join('\n', PlainText.Wrap(paragraph, Width - 2).Select(line => $"  {line}"));
}
