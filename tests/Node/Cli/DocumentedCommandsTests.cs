using System.CommandLine;
using System.Text.RegularExpressions;
using MeshNet.Architecture.Tests;

namespace MeshNet.Node.Tests.Cli;

/// <summary>What a reader copies from a document's code block has to be a command of ours.</summary>
public sealed partial class DocumentedCommandsTests
{
    [Fact]
    public void Every_command_in_a_document_is_one_of_the_command_line()
    {
        RootCommand root = CommandTree.Create();
        string text = string.Concat(
            Directory.EnumerateFiles(Path.Combine(Repository.Root, "docs"), "*.md", SearchOption.AllDirectories)
                .Append(Path.Combine(Repository.Root, "README.md")).Select(File.ReadAllText));
        string[] commands =
        [
            .. CodeBlock().Matches(text).SelectMany(block => Command().Matches(Typed(block.Value))).Select(match => match.Groups["arguments"].Value),
        ];
        Assert.NotEmpty(commands);
        Assert.DoesNotContain(commands, command => root.Parse(command).Errors.Count > 0);
    }

    /// <summary>In a console block, the lines without a prompt are output.</summary>
    private static string Typed(string block) => block.StartsWith("```console", StringComparison.Ordinal)
        ? string.Join('\n', block.Split('\n').Where(line => line.StartsWith("$ ", StringComparison.Ordinal)).Select(line => line[2..]))
        : block;

    [GeneratedRegex(@"^```.*?^```", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();

    /// <summary>Up to a comment, a redirection, a pipe or an ampersand.</summary>
    [GeneratedRegex(@"^(sudo |echo \S+ \| )?meshnet (?<arguments>[^#>&|\n]+)", RegexOptions.Multiline)]
    private static partial Regex Command();
}
