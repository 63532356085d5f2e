using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using MeshNet.Protocol.Dns;

namespace MeshNet.Cli;

/// <summary>Answers a mistyped command line with a suggestion, instead of with the whole help.</summary>
public static class UsageErrors
{
    private const int EditsMax = 2;

    /// <summary>The words that similar tools use, and the end of MeshNet's command for the same.</summary>
    private static readonly (string Words, string Command)[] s_synonyms =
    [
        ("host hosts nodes peers members", "node ls"),
        ("ps container containers service services", "endpoint ls"),
        ("port ports", "ingress ls"),
        ("remove delete del revoke", "rm"),
        ("remove delete del rm", "revoke"),
        ("add new", "create"),
        ("create new", "add"),
        ("show get", "inspect"),
        ("list", "ls"),
        ("info", "status"),
        ("log logs", "events"),
        ("ping", "trace"),
        ("help", "--help"),
        ("version", "--version"),
    ];

    /// <summary>Lets <c>list</c> stand for every <c>ls</c> below a command.</summary>
    public static void AddAliases(Command command)
    {
        if (command.Name == "ls")
        {
            command.Aliases.Add("list");
        }

        foreach (Command child in command.Subcommands)
        {
            AddAliases(child);
        }
    }

    /// <returns>False if the line is valid, or names only a group of commands, whose help is the answer.</returns>
    public static bool Report(ParseResult parsed, TextWriter error)
    {
        Command command = parsed.CommandResult.Command;
        if (parsed.Action is not ParseErrorAction || (command.Action is null && parsed.UnmatchedTokens.Count == 0))
        {
            return false;
        }

        string path = PathOf(command);
        string reason = parsed.UnmatchedTokens is [string word, ..]
            ? Explain(command, word)
            : Explain(parsed.Errors[0]);
        using TerminalWriter writer = new(error) { Width = TerminalWriter.WidthOf(error) };
        writer.WriteLine($"meshnet: {reason}");
        writer.WriteLine($"See '{path} --help'.");
        return true;
    }

    /// <summary>The parser's message for a wrong choice does not name the option.</summary>
    private static string Explain(ParseError error)
    {
        string message = OneLine(error.Message);
        string option = (error.SymbolResult as OptionResult)?.Option.Name ?? "";
        return message.Contains(option, StringComparison.Ordinal) ? message : $"{option}: {message}";
    }

    /// <summary>The parser lists the choices of an option or argument on indented lines of their own.</summary>
    private static string OneLine(string message) =>
        message.Replace(":\n\t", ": ", StringComparison.Ordinal).Replace("\n\t", ", ", StringComparison.Ordinal);

    private static string Explain(Command command, string word)
    {
        string path = PathOf(command);
        string kind = word switch
        {
            ['-', ..] => "option",
            _ when command.Subcommands.Count > 0 => "command",
            _ => "further argument",
        };
        string[] meant = [.. Suggest(command, word).Select(words => $"'{path} {words}'")];
        string guess = meant.Length == 0 ? "" : $" Did you mean {string.Join(" or ", meant)}?";
        return $"'{path}' has no {kind} '{Printable.Shorten(word)}'.{guess}";
    }

    private static IEnumerable<string> Suggest(Command command, string word)
    {
        string[] known = [.. Below(command), .. command.Options.Select(option => option.Name)];
        string[] ends =
            [word, .. s_synonyms.Where(same => same.Words.Split(' ').Contains(word)).Select(same => same.Command)];
        string[] exact =
            [.. known.Where(words => ends.Any(end => $" {words}".EndsWith($" {end}", StringComparison.Ordinal)))];
        IEnumerable<string> similar =
            from words in known
            let edits = Spelling.Distance(word, words)
            where edits <= Math.Min(EditsMax, word.Length / 2) || words.StartsWith(word, StringComparison.Ordinal)
            orderby edits
            select words;
        return exact.Length > 0 ? exact.Take(3) : similar.Take(1);
    }

    private static IEnumerable<string> Below(Command command) => command.Subcommands.Where(child => !child.Hidden)
        .SelectMany(child => Below(child).Select(rest => $"{child.Name} {rest}").Prepend(child.Name));

    private static string PathOf(Command command) =>
        command.Parents.FirstOrDefault() is Command parent ? $"{PathOf(parent)} {command.Name}" : "meshnet";
}
