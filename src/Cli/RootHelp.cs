using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;

namespace MeshNet.Cli;

/// <summary><c>meshnet --help</c>, which groups the commands by task. Each command keeps the library's own help.</summary>
public sealed class RootHelp(HelpAction standard) : SynchronousCommandLineAction
{
    private const int NameWidth = 19;

    /// <summary>In the order in which a new user needs them.</summary>
    private static readonly (string Task, string[] Commands)[] s_groups =
    [
        ("Set up a mesh", ["init", "join", "token", "node ls", "node rm", "leave", "rejoin"]),
        ("Connect containers", ["network", "endpoint", "service", "ingress", "edge", "policy", "client", "bridge", "address-space", "import"]),
        ("Maintain without losing requests", ["service update", "node drain", "node resume"]),
        ("Find out what is wrong", ["status", "doctor", "trace", "events", "top", "page", "webhook"]),
        ("Secure the mesh", ["encrypt", "key"]),
        ("Run this host's daemon", ["node", "config", "log-level", "confirm-machine", "reset"]),
    ];

    public override bool ClearsParseErrors => true;

    public static void AddTo(RootCommand root)
    {
        HelpOption help = root.Options.OfType<HelpOption>().Single();
        help.Action = new RootHelp((HelpAction)help.Action!);
    }

    public override int Invoke(ParseResult parseResult)
    {
        if (parseResult.CommandResult.Command is not RootCommand root)
        {
            // The library would print "list, ls", and scripts take a line's first word for the command's name.
            foreach (Command child in parseResult.CommandResult.Command.Subcommands)
            {
                child.Aliases.Remove("list");
            }

            return standard.Invoke(parseResult);
        }

        TextWriter screen = parseResult.InvocationConfiguration.Output;
        using TerminalWriter output = new(screen) { Width = TerminalWriter.WidthOf(screen) };
        output.WriteLine(root.Description);
        output.WriteLine();
        output.WriteLine("Usage: meshnet COMMAND [OPTIONS]");
        foreach ((string task, string[] commands) in s_groups)
        {
            PrintGroup(output, task, commands.Select(name => (name, Find(root, name).Description)));
        }

        PrintGroup(output, "Options", root.Options.Select(option => (option.Arity.MinimumNumberOfValues > 0 ? $"{option.Name} VALUE" : option.Name, option.Description)));
        output.WriteLine();
        output.WriteLine("'meshnet COMMAND --help' shows the options and subcommands of a command.");
        return 0;
    }

    private static Command Find(Command root, string path) => path.Split(' ').Aggregate(root, (parent, name) => parent.Subcommands.Single(child => child.Name == name));

    private static void PrintGroup(TextWriter output, string title, IEnumerable<(string Name, string? Description)> entries)
    {
        output.WriteLine();
        output.WriteLine($"{title}:");
        foreach ((string name, string? description) in entries)
        {
            string line = $"  {name}".PadRight(NameWidth - 1);
            foreach (string word in (description ?? "").Split(' '))
            {
                if (line.Length + 1 + word.Length > TerminalWriter.ColumnsOf(output))
                {
                    output.WriteLine(line);
                    line = new(' ', NameWidth - 1);
                }

                line += $" {word}";
            }

            output.WriteLine(line);
        }
    }
}
