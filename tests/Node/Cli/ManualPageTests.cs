using System.CommandLine;
using MeshNet.Cli.Manual;

namespace MeshNet.Node.Tests.Cli;

public sealed class ManualPageTests
{
    private static readonly RootCommand Root = CommandTree.Create();

    [Fact]
    public void Every_command_that_does_something_has_a_section_with_its_options()
    {
        string page = Page();
        (string Path, Command Command)[] commands = [.. Root.Subcommands.SelectMany(command => Below(command, "meshnet")).Where(item => item.Command.Action is not null)];
        Assert.Contains(commands, item => item.Path == "meshnet network create");
        foreach ((string path, Command command) in commands)
        {
            string section = page.Split($"\n.SS \"{path}").Skip(1).Select(text => text.Split("\n.S")[0]).FirstOrDefault(text => text[0] is ' ' or '"')
                ?? throw new Xunit.Sdk.XunitException($"the manual has no section for '{path}'");
            Assert.All(command.Options, option => Assert.Contains($"\n\\fB{option.Name}\\fR", section, StringComparison.Ordinal));
        }
    }

    [Fact]
    public void No_line_of_text_is_taken_for_a_request_of_troff() =>
        Assert.All(
            Page().Split('\n').Where(line => line.StartsWith('.') || line.StartsWith('\'')),
            line => Assert.Matches(@"^\.(TH|SH|SS|TP|PP|B|I|BR|IR|RI)( |$)", line));

    private static string Page()
    {
        using StringWriter output = new() { NewLine = "\n" };
        ManualPage.Write(Root, output);
        return output.ToString().Replace("\\-", "-", StringComparison.Ordinal);
    }

    private static IEnumerable<(string Path, Command Command)> Below(Command command, string parent)
    {
        string path = $"{parent} {command.Name}";
        return command.Hidden ? [] : command.Subcommands.SelectMany(child => Below(child, path)).Prepend((path, command));
    }
}
