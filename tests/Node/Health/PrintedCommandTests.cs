using System.Diagnostics;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;

namespace MeshNet.Node.Tests.Health;

/// <summary>Every problem is raised with awkward values, and real shells read the commands in it.</summary>
public sealed partial class PrintedCommandTests
{
    private const string Characters = " !\"#$%&'()*+,-./:;<=>?@[\\]^_`{|}~aé";

    /// <summary>A value is in guillemets, which mean nothing to a shell. They show where it ends.</summary>
    private const string Value = "«[^»]*»";

    [Theory]
    [InlineData("bash")]
    [InlineData("sh")]
    public async Task A_value_in_a_command_of_any_problem_reaches_the_program_as_it_is(string shell)
    {
        Random random = new(1);
        string[] values =
        [
            "x'$(echo RAN)'", "it's", "a b", "`echo RAN`",
            .. Enumerable.Range(0, 20).Select(_ => new string(random.GetItems(Characters.AsSpan(), 8))),
        ];
        (string Code, string Value, string Word)[] words =
        [
            .. from declaration in ProblemRegistryTests.Declarations
               from value in values.Select(one => $"«{one}»")
               let problem = Raise((ProblemType)declaration.GetValue(null)!, value)
               from command in CommandsOf(problem)
               from word in ShellWord().Matches(command)
               where word.Value.Contains('«')
               select (problem.Type.Code, value, word.Value),
        ];

        string[] read = await Run(shell, words.Select(one => $"printf '[%s]' {one.Word}; echo"));

        Assert.Superset(
            new HashSet<string> { "egress-refused", "network-name-taken", "saved-ruleset-names-links" },
            words.Select(one => one.Code).ToHashSet());
        Assert.DoesNotContain(words.Zip(read), one => !one.Second.Contains(one.First.Value, StringComparison.Ordinal));
        Assert.Equal(words.Length, read.Length);
    }

    private static IEnumerable<string> CommandsOf(Problem problem) => Command()
        .Matches($"{problem.Message} {problem.Advice}")
        .Select(match => match.Groups["command"].Value)
        .Append(problem.Remedy);

    private static Problem Raise(ProblemType type, string value)
    {
        MethodInfo raise = type.GetType().GetMethod(nameof(ProblemType<>.Raise))!;
        Queue<string> texts =
            new(type.Placeholders.Select(name => name == "command" ? ShellCommand.Of($"echo {value}") : value));
        return (Problem)raise.Invoke(type, ["subject", Make(raise.GetParameters()[1].ParameterType)])!;

        object? Make(Type wanted)
        {
            if (wanted.IsAssignableTo(typeof(ITuple)))
            {
                return Activator.CreateInstance(wanted, [.. wanted.GenericTypeArguments.Select(Make)]);
            }

            texts.TryDequeue(out string? text);
            return wanted.IsAssignableFrom(typeof(string)) ? text : null;
        }
    }

    private static async Task<string[]> Run(string shell, IEnumerable<string> lines)
    {
        ProcessStartInfo start = new(shell) { RedirectStandardInput = true, RedirectStandardOutput = true };
        using Process process = Process.Start(start)!;
        Task<string> output = process.StandardOutput.ReadToEndAsync();
        await process.StandardInput.WriteLineAsync(string.Join('\n', lines));
        process.StandardInput.Close();
        return (await output).Split('\n')[..^1];
    }

    /// <summary>Several words in quotes that begin with a program's name, or an option and its value.</summary>
    [GeneratedRegex($"(?<![\\w»])'(?<command>[a-z][\\w-]+ (?:{Value}|[^'«])*)'"
        + $"|(?<command> --[a-z-]+[ =](?:'(?:{Value}|[^'«])*'|{Value}))|{Value}")]
    private static partial Regex Command();

    [GeneratedRegex($"(?:{Value}|'(?:{Value}|[^'«])*'|\"(?:{Value}|[^\"«])*\"|[^ ;])+")]
    private static partial Regex ShellWord();
}
