using System.CommandLine;
using MeshNet.Contracts;

namespace MeshNet.Cli.Manual;

/// <summary>The manual page in troff's man macros. Commands and options come from the command tree, so none can be missing.</summary>
internal static class ManualPage
{
    private const string Introduction = """
        .SH NAME
        meshnet \- one overlay network for many Docker hosts
        .SH SYNOPSIS
        .B meshnet
        .I COMMAND
        .RI [ OPTIONS ]
        .SH DESCRIPTION
        One daemon runs on every Docker host, and the daemons gossip with each other. A network that is created on one host appears on all of them,
        and its containers reach each other by address and by name.
        .PP
        .B systemctl enable \-\-now meshnet
        starts the daemon.
        .B meshnet init
        then starts a mesh on the first host, and prints the command that adds another.
        .SH COMMANDS
        """;

    private const string Conclusion = """
        .SH FILES
        .TP
        .I /etc/meshnet/meshnet.conf
        The settings. All of them, with their defaults, are in
        .IR /usr/share/doc/meshnet/reference.conf .
        .TP
        .I /var/lib/meshnet
        Persistent state, including the mesh's secret. Do not restore it from a backup.
        .TP
        .I /run/meshnet
        The CLI's socket and the network namespaces of the overlays.
        .SH EXIT STATUS
        0 on success, 1 on an error, which is one line on standard error, and 130 after Ctrl\-C.
        .SH SEE ALSO
        .BR docker (1),
        .BR systemctl (1),
        .I /usr/share/doc/meshnet/docs/README.md
        """;

    public static void Write(RootCommand root, TextWriter output)
    {
        output.WriteLine($".TH MESHNET 8 \"\" \"MeshNet {ProductVersion.Text}\" \"System administration\"");
        output.WriteLine(Introduction);
        foreach (Command command in root.Subcommands)
        {
            WriteCommand(command, "meshnet", output);
        }

        output.WriteLine(".SH OPTIONS");
        output.WriteLine("Every command takes these.");
        WriteOptions(root, output);
        output.WriteLine(Conclusion);
    }

    /// <summary>Writes a section for each runnable command; a command that only groups others gets none.</summary>
    private static void WriteCommand(Command command, string parent, TextWriter output)
    {
        if (command.Hidden)
        {
            return;
        }

        string name = $"{parent} {command.Name}";
        if (command.Action is not null)
        {
            string arguments = string.Concat(command.Arguments.Where(argument => !argument.Hidden).Select(Usage));
            output.WriteLine($".SS \"{Escape(name + arguments)}\"");
            WriteText(command.Description, output);
            WriteOptions(command, output);
        }

        foreach (Command child in command.Subcommands)
        {
            WriteCommand(child, name, output);
        }
    }

    public static string Usage(Argument argument)
    {
        string name = argument.Name.ToUpperInvariant() + (argument.Arity.MaximumNumberOfValues > 1 ? "..." : "");
        return argument.Arity.MinimumNumberOfValues == 0 ? $" [{name}]" : $" {name}";
    }

    private static void WriteOptions(Command command, TextWriter output)
    {
        foreach (Option option in command.Options.Where(option => !option.Hidden))
        {
            string value = option.ValueType == typeof(bool) || option.Arity.MaximumNumberOfValues == 0 ? "" : $" \\fI{Escape(option.HelpName ?? "VALUE")}\\fR";
            output.WriteLine(".TP");
            output.WriteLine($"\\fB{Escape(option.Name)}\\fR{value}");
            WriteText(option.Description, output);
        }
    }

    private static void WriteText(string? text, TextWriter output) => output.WriteLine($"\\&{Escape((text ?? "").TrimEnd('.'))}.");

    private static string Escape(string text) =>
        text.Replace("\\", "\\e", StringComparison.Ordinal).Replace("-", "\\-", StringComparison.Ordinal).Replace("\"", "\\(dq", StringComparison.Ordinal);
}
