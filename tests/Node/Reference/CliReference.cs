using System.CommandLine;
using MeshNet.Cli.Manual;
using MeshNet.Node.Commands;

namespace MeshNet.Node.Tests.Reference;

/// <summary>The command tree as Markdown.</summary>
internal static class CliReference
{
    public static string Of(RootCommand root)
    {
        Command local = new("local");
        SettingsOptions.AddTo(local);
        return string.Join(
            "\n\n",
            [
                "## Common options",
                List(root.Options),
                "Commands that read the settings file also take these *settings options*:",
                List(local.Options),
                "## Commands",
                .. root.Subcommands.OrderBy(command => command.Name, StringComparer.Ordinal)
                    .SelectMany(command => Sections(command, "meshnet", [.. local.Options.Select(option => option.Name)])),
            ]);
    }

    /// <summary>A command that only groups others has no section of its own.</summary>
    private static IEnumerable<string> Sections(Command command, string parent, string[] settingsOptions)
    {
        if (command.Hidden)
        {
            yield break;
        }

        string name = $"{parent} {command.Name}";
        if (command.Action is not null)
        {
            bool readsSettings = !settingsOptions.Except(command.Options.Select(option => option.Name)).Any();
            Argument[] arguments = [.. command.Arguments.Where(argument => !argument.Hidden)];
            yield return $"### `{name}{string.Concat(arguments.Select(ManualPage.Usage))}`";
            yield return $"{command.Description}.{(readsSettings ? " Takes the settings options." : "")}";
            string list = List(
                [.. arguments.Where(argument => argument.Description is not null), .. command.Options.Where(option => !readsSettings || !settingsOptions.Contains(option.Name))]);
            if (list.Length > 0)
            {
                yield return list;
            }
        }

        foreach (string section in command.Subcommands.SelectMany(child => Sections(child, name, settingsOptions)))
        {
            yield return section;
        }
    }

    private static string List(IEnumerable<Symbol> symbols) =>
        string.Join('\n', symbols.Where(symbol => !symbol.Hidden).Select(symbol => $"- `{Usage(symbol)}`: {symbol.Description}"));

    private static string Usage(Symbol symbol) => symbol is Option option
        ? option.Name + (option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0 ? "" : $" {option.HelpName ?? "VALUE"}")
        : symbol.Name.ToUpperInvariant();
}
