using System.Text.RegularExpressions;

namespace MeshNet.Messages;

/// <summary>A text with placeholders. Split at the braces, it has them at the odd positions.</summary>
internal static partial class Template
{
    /// <summary>The placeholder for a command that the caller has built with <see cref="ShellCommand"/>.</summary>
    public const string WholeCommand = "command";

    public static IEnumerable<string> Placeholders(string template) =>
        template.Split('{', '}').Where((_, index) => index % 2 == 1);

    /// <summary>Fills a shell command, in which each value becomes one word.</summary>
    public static string FillCommand(string template, Dictionary<string, string> values) =>
        Fill(template, name => name == WholeCommand ? values[name] : ShellCommand.Word(values[name]));

    /// <summary>
    /// Fills a sentence. A value becomes one word for the shell where users will paste it: in a
    /// <c>'quoted {command}'</c>, and after an <c>--option</c>, with or without quotes.
    /// </summary>
    public static string FillText(string template, Dictionary<string, string> values) => Part().Replace(
        template,
        part => (part.Groups["option"], part.Groups["plain"]) switch
        {
            ({ Success: true } option, _) => ShellCommand.Quoted(values[option.Value]),
            (_, { Success: true } plain) => values[plain.Value],
            _ => FillCommand(part.Value, values),
        });

    private static string Fill(string template, Func<string, string> valueOf) =>
        string.Concat(template.Split('{', '}').Select((part, index) => index % 2 == 1 ? valueOf(part) : part));

    [GeneratedRegex(
        @"(?<= --[a-z-]+ )(?:'\{(?<option>\w+)\}'|\{\w+\})|(?<=^|[ (])'[a-z][\w.-]* [^']*'|\{(?<plain>\w+)\}")]
    private static partial Regex Part();
}
