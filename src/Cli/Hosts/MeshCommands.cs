using System.CommandLine;
using MeshNet.Cli.Keys;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;

namespace MeshNet.Cli.Hosts;

/// <summary><c>meshnet init</c>, <c>join</c>, <c>leave</c>, <c>token</c>: this host's mesh membership.</summary>
public static class MeshCommands
{
    public static IEnumerable<Command> Create(CliContext context) =>
    [
        Init(context), MeshJoinCommand.Create(context), Rejoin(context), Leave(context), TokenCommands.Create(context),
    ];

    internal static Option<string> Advertise() => new("--advertise")
    {
        Description = "The address at which other hosts reach this one, or its interface or subnet; default: the source address of the default route",
        DefaultValueFactory = _ => "",
    };

    internal static Option<string> AdvertiseExternal() => new("--advertise-external")
    {
        Description = "The public IPv4 address of a host behind 1:1 NAT or forwarded ports, or a DNS name for it; the host remembers it",
        DefaultValueFactory = _ => "",
    };

    private static Command Init(CliContext context)
    {
        Option<string> advertise = Advertise();
        Option<string> external = AdvertiseExternal();
        Option<bool> ifNotExists = new("--if-not-exists") { Description = "If this host is in a mesh, change nothing and print the command for that mesh" };
        Command command = new("init", "Create a new mesh on this host and print the command for the other hosts") { advertise, external, ifNotExists };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            InitRequest request = new(parsed.GetValue(advertise)!, parsed.GetValue(external)!);
            Answer answer;
            bool isNew = true;
            try
            {
                answer = await daemon.PostAsync("/meshnet/init", request, RequestJson.Default.InitRequest, cancellation);
            }
            catch (CliException) when (parsed.GetValue(ifNotExists))
            {
                if (!await MeshJoinCommand.IsMemberAsync(daemon, cancellation))
                {
                    throw;
                }

                isNew = false;
                answer = await daemon.GetAsync("/meshnet/token", ModelJson.Default.Answer, cancellation);
            }

            TextWriter output = parsed.InvocationConfiguration.Output;
            if (context.IsTerminal(output))
            {
                PrintNextSteps(output, answer.Message.Split('\n'), isNew);
            }
            else
            {
                PrintWithNotes(parsed, answer);
            }
        }));
        return command;
    }

    /// <summary>Scripts take all of standard output for the result, so further lines go to standard error.</summary>
    private static void PrintWithNotes(ParseResult parsed, Answer answer)
    {
        string[] lines = answer.Message.Split('\n');
        parsed.InvocationConfiguration.Output.WriteLine(lines[0]);
        Array.ForEach(lines[1..], parsed.InvocationConfiguration.Error.WriteLine);
    }

    /// <param name="lines">The join command, and then notes as shell comments.</param>
    private static void PrintNextSteps(TextWriter output, string[] lines, bool isNew)
    {
        output.WriteLine(
            isNew ? "Created a mesh, with this host as its first member." : "This host is in a mesh already.");
        Array.ForEach(lines[1..], note => output.WriteLine($"Note: {note.TrimStart('#', ' ')}"));
        PrintStep("To add a host, run this there as root, and keep it secret:", lines[0]);
        PrintStep("Then create a network, on any host:", "docker network create -d meshnet --ipam-driver meshnet demo");

        void PrintStep(string purpose, string command)
        {
            output.WriteLine();
            output.WriteLine(purpose);
            TerminalWriter.Unwrapped(output).WriteLine($"  {command}");
        }
    }

    private static Command Rejoin(CliContext context)
    {
        Option<bool> clone = new("--clone") { Description = "This machine is a copy, and the original stays" };
        Command command = new(
            "rejoin",
            "After a restore, confirm that this host's former self is off, and regain its fixed addresses and clients; "
                + "or make a clone a host of its own")
        {
            clone,
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            string path = parsed.GetValue(clone) ? "/meshnet/rejoin/clone" : "/meshnet/rejoin";
            PrintWithNotes(parsed, await daemon.PostAsync(path, cancellation));
        }));
        return command;
    }

    private static Command Leave(CliContext context)
    {
        Command command = new("leave", "Take this host out of its mesh; refused while its containers use the mesh's networks");
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            try
            {
                Answer answer = await daemon.PostAsync("/meshnet/leave", cancellation);
                PrintWithNotes(parsed, answer);
            }
            catch (CliException refusal) when (LeaveObstacles.Explain(refusal))
            {
                string[] obstacles = await LeaveObstacles.FindAsync(daemon, cancellation);
                if (obstacles.Length < 2)
                {
                    throw;
                }

                throw new CliException($"this host cannot leave yet: {string.Join("; ", obstacles)}");
            }
        }));
        return command;
    }
}
