using System.CommandLine;
using System.CommandLine.Parsing;

namespace PcmkKpatch.Commands;

/// <summary>The exit codes of all commands.</summary>
internal static class Exit
{
    /// <summary>Done, and you need not do anything.</summary>
    public const int NothingToDo = 0;

    /// <summary>The command failed, could not find out the answer, or was typed wrong.</summary>
    public const int NotDone = 1;

    public const int ActionRequired = 2;
}

/// <summary>The section of the help that lists a command.</summary>
internal enum CommandGroup
{
    Everyday,
    Trouble,
    Other,

    /// <summary>Only systemd and the package call it, so the help does not show it.</summary>
    Internal,
}

/// <summary>A command as its own file declares it.</summary>
internal sealed class Subcommand : Command
{
    /// <summary>The name of values that are file names. The bash completion replaces it by files.</summary>
    public const string File = "FILE";

    public Subcommand(
        CommandGroup group, string name, string summary, IReadOnlyList<Symbol> symbols, Func<ParseResult, int> run)
        : base(name)
    {
        (Group, Summary, Hidden) = (group, summary, group == CommandGroup.Internal);
        foreach (var option in symbols.OfType<Option>())
            Add(option);
        foreach (var argument in symbols.OfType<Argument>())
            Add(argument);
        static IEnumerable<string> Typed(ParseResult parsed) => parsed.Tokens.Select(token => token.Value);
        bool IsForAll(ParseResult parsed) => OptionForAll is { } option && IsGiven(parsed.CommandResult, option);
        SetAction(parsed => NeedsRoot && !Posix.IsRoot && !IsForAll(parsed)
            ? Terminal.Refuse($"only root can do this. Type: sudo pcmk-kpatch {Typed(parsed).AsWords()}")
            : Execute(parsed));

        int Execute(ParseResult parsed)
        {
            // systemd sets this variable for a unit that prints into the journal (systemd.exec(5)).
            var isLogged = Console.IsErrorRedirected && Environment.GetEnvironmentVariable("JOURNAL_STREAM") is { };
            ProgramOutputFile.IsUnattended = group == CommandGroup.Internal || isLogged;
            return run(parsed);
        }
    }

    public CommandGroup Group { get; }

    /// <summary>Its line in the overview.</summary>
    public string Summary { get; }

    public required string Example { get; init; }

    public bool NeedsRoot { get; init; } = true;

    /// <summary>With this option, any user may run the command.</summary>
    public Option? OptionForAll { get; init; }

    /// <summary>An option without a value.</summary>
    public static Option<bool> Flag(string name, string help) =>
        new(name) { Description = help, Arity = ArgumentArity.Zero };

    public static Option<bool> Json() =>
        Flag("--json", "Print one JSON object. Its names are stable; new ones can be added");

    /// <summary>An option with a text as its value.</summary>
    public static Option<string?> Text(string name, string valueName, string help)
    {
        var option = new Option<string?>(name) { Description = help, HelpName = valueName };
        if (valueName == File)
            option.CompletionSources.Add(File);
        option.Validators.Add(RefuseOptionAsValue);
        return option;
    }

    /// <summary>An option that you can repeat.</summary>
    public static Option<string[]> Texts(string name, string valueName, string help)
    {
        var option = new Option<string[]>(name) { Description = help, HelpName = valueName };
        option.Validators.Add(RefuseOptionAsValue);
        return option;
    }

    /// <summary>An optional argument.</summary>
    public static Argument<string?> Word(string name, string help)
    {
        var argument = new Argument<string?>(name) { Description = help, Arity = ArgumentArity.ZeroOrOne };
        if (name == File)
            argument.CompletionSources.Add(File);
        argument.Validators.Add(RefuseOptionAsValue);
        return argument;
    }

    /// <summary>Any number of arguments.</summary>
    public static Argument<string[]> Words(string name, string help)
    {
        var argument = new Argument<string[]>(name) { Description = help, Arity = ArgumentArity.ZeroOrMore };
        argument.Validators.Add(result => RefuseOptionAsValue(result, "-"));
        return argument;
    }

    /// <summary>Refuses the first one together with any of the others.</summary>
    public Subcommand Alone(Option first, params Symbol[] others)
    {
        Validators.Add(result =>
        {
            if (IsGiven(result, first) && others.FirstOrDefault(other => IsGiven(result, other)) is { } other)
                result.AddError($"{first.Name} and {other.Name} cannot be combined");
        });
        return this;
    }

    /// <summary>Refuses each of the options if none of the others is given.</summary>
    public Subcommand Needs(IReadOnlyList<Option> options, params Symbol[] others)
    {
        Validators.Add(result =>
        {
            var given = options.FirstOrDefault(option => IsGiven(result, option));
            if (given is not null && !others.Any(other => IsGiven(result, other)))
                result.AddError($"{given.Name} needs {string.Join(" or ", others.Select(other => other.Name))}");
        });
        return this;
    }

    private static bool IsGiven(CommandResult result, Symbol symbol) => symbol switch
    {
        Option option => result.GetResult(option) is { Implicit: false },
        Argument argument => result.GetResult(argument) is { Tokens.Count: > 0 },
        _ => false,
    };

    // An option in the place of a value means that the value was forgotten.
    private static void RefuseOptionAsValue(SymbolResult result) => RefuseOptionAsValue(result, "--");

    private static void RefuseOptionAsValue(SymbolResult result, string prefix)
    {
        foreach (var token in result.Tokens)
        {
            if (token.Value is "")
                result.AddError("a value is empty");
            else if (token.Value.StartsWith(prefix, StringComparison.Ordinal))
                result.AddError($"expected a value but found the option '{token.Value}'");
        }
    }
}
