using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace PcmkKpatch.Commands;

/// <summary>All commands, and the suggestions after a typo.</summary>
internal static class CommandLine
{
    // A word such as "@home" in the reason of a hold is text, not a file with more arguments.
    private static readonly ParserConfiguration s_parser = new()
    {
        ResponseFileTokenReplacer = null,
        EnablePosixBundling = false,
    };

    private static readonly InvocationConfiguration s_invocation = new()
    {
        EnableDefaultExceptionHandler = false,
        ProcessTerminationTimeout = null,
    };

    public static int Run(string[] args)
    {
        var parsed = Parse(Root(new Services()), args);
        if (parsed.Action is ParseErrorAction)
            return RefuseUsage(parsed);
        try
        {
            return parsed.Invoke(s_invocation);
        }
        catch (Exception e) when (e is ToolFailedException or IOException or UnauthorizedAccessException)
        {
            return Terminal.Refuse(e.Message);
        }
    }

    public static ParseResult Parse(RootCommand root, string[] args)
    {
        string[] words = args is ["help", .. var about] ? [.. about, "--help"] : args;
        return root.Parse(words, s_parser);
    }

    /// <summary>The whole command line. The help, the completion and the tests of the documents read it.</summary>
    public static RootCommand Root(Services services)
    {
        var root = new RootCommand();
        foreach (var command in Commands(services))
            root.Add(command);
        root.Options.Clear();
        root.Add(new HelpOption("--help", "-h") { Description = "Show this help", Action = new HelpText() });
        root.Add(new VersionOption("--version") { Description = "Show the version", Action = new VersionText() });
        return root;
    }

    private static IEnumerable<Subcommand> Commands(Services services) =>
    [
        StatusCommand.Define(services),
        CheckCommand.Define(services),
        PlanCommand.Define(services),
        RehearseCommand.Define(services),
        ResumeCommand.Define(services),
        UpdateCommand.Define(services),
        HoldCommand.Define(services),
        ReportCommand.Define(services),
        AbortCommand.Define(services),
        ReleaseCommand.Define(services),
        QuarantineCommand.Define(services),
        CollectCommand.Define(services),
        ApproveCommand.Define(services),
        ExpediteCommand.Define(services),
        InspectCommand.Define(services),
        MetricsCommand.Define(services),
        KeepOffCommand.Define(services),
        InterceptCommand.Define(services),
        EndProbationCommand.Define(services),
        RestorePatchCommand.Define(services),
        MigrateCommand.Define(services),
        SelfCheckCommand.Define(services),
        PrepareUpdateCommand.Define(services),
        new Subcommand(CommandGroup.Internal, "run", "the worker", [], _ => services.RunWorker())
        {
            Description = "The worker. It runs as pcmk-kpatch-run.service, not by hand.",
            Example = "systemctl start pcmk-kpatch-run",
        },
    ];

    private static int RefuseUsage(ParseResult parsed)
    {
        if (parsed.Tokens.Count == 0)
        {
            HelpText.WriteOverview(parsed.RootCommandResult.Command, Console.Error);
            return Exit.NotDone;
        }

        var command = parsed.CommandResult.Command;
        // A list of arguments takes every unknown word.
        var listed = command.Arguments.Where(argument => argument.Arity.MaximumNumberOfValues > 1)
            .SelectMany(argument => parsed.GetResult(argument)?.Tokens ?? []).Select(token => token.Value);
        var word = parsed.UnmatchedTokens.Concat(listed.Where(one => one.StartsWith('-'))).FirstOrDefault();
        Terminal.Warn(word is null ? parsed.Errors[0].Message : UnknownWord(command, word));
        string[] help = command is Subcommand ? [command.Name, "--help"] : ["--help"];
        Console.Error.WriteLine($"See: pcmk-kpatch {help.AsWords()}");
        return Exit.NotDone;
    }

    private static string UnknownWord(Command command, string word)
    {
        var isOption = word.StartsWith('-');
        var known = isOption
            ? command.Options.Select(option => option.Name).ToList()
            : [.. command.Subcommands.Where(sub => !sub.Hidden).Select(sub => sub.Name)];
        if (known.Contains(word))
            return $"write {word} after {command.Name}";

        var kind = (isOption, command) switch
        {
            (true, _) => "option",
            (_, Subcommand) => "argument",
            _ => "command",
        };
        var nearest = known.MinBy(name => Spelling.CountEdits(word, name));
        return nearest is not null && Spelling.CountEdits(word, nearest) <= 2
            ? $"unknown {kind} '{word}'; did you mean: {nearest}"
            : $"unknown {kind} '{word}'";
    }

    private sealed class VersionText : SynchronousCommandLineAction
    {
        public override int Invoke(ParseResult parseResult)
        {
            Console.Out.WriteLine(ThisProgram.Version);
            return Exit.NothingToDo;
        }
    }
}
