using System.CommandLine;
using MeshNet.Node.Contracts;
using MeshNet.Node.Trace;

namespace MeshNet.Node.Cli;

/// <summary><c>meshnet trace A B</c>: the way between two containers, and the first thing on it that is wrong.</summary>
public static class TraceCommand
{
    public static Command Create(CliContext context)
    {
        Argument<string> from = new("FROM") { Description = "A container by name, NAME.NETWORK, address or id, on any host" };
        Argument<string> to = new("TO") { Description = "Another one on the same network" };
        Command command = new("trace", "Trace the path between two containers and name the first fault; exit code 1 if there is one")
        {
            from,
            to,
            context.Json,
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            string[] both = [parsed.GetRequiredValue(from), parsed.GetRequiredValue(to)];
            if (both.Any(string.IsNullOrWhiteSpace))
            {
                throw new CliException("name two containers: 'meshnet endpoint ls' lists them");
            }

            using DaemonClient daemon = context.Connect(parsed);
            string pair = string.Join('/', both.Select(Uri.EscapeDataString));
            TraceEnds ends = await daemon.GetAsync($"/meshnet/trace/{pair}", ModelJson.Default.TraceEnds, cancellation).ConfigureAwait(false);
            TraceReport report = await TraceRun.FollowAsync(ends, (own, peer) => AskAsync(daemon, own, peer, cancellation)).ConfigureAwait(false);
            context.Show(parsed, report, ModelJson.Sentences.TraceReport, output => Print(output, report));
            if (report.Fault is { } fault)
            {
                throw new CliException($"{fault.What}. To mend it, on {fault.Node}: {fault.Repair}");
            }
        }));
        return command;
    }

    private static async Task<TraceAnswer> AskAsync(DaemonClient daemon, TraceEnd own, TraceEnd peer, CancellationToken cancellation)
    {
        string half = TraceRun.PathOfHalf(own, peer);
        string path = own.IsHere ? $"/meshnet/{half}" : $"/meshnet/hosts/{Uri.EscapeDataString(own.Node)}/{half}?patience={TraceRun.Timeout.TotalSeconds:0}s";
        try
        {
            return new(own.Node, await daemon.GetAsync(path, ModelJson.Default.TraceHalf, cancellation).ConfigureAwait(false));
        }
        catch (CliException silence)
        {
            return new(own.Node, Half: null, silence.Message);
        }
    }

    private static void Print(TextWriter output, TraceReport report)
    {
        if (report.Halves.IsEmpty)
        {
            return;
        }

        IEnumerable<string[]> containers = report.Halves.Select(half => Row(half.Network, half.Own, half.Container));
        if (report.Halves is [var only])
        {
            containers = containers.Append(Row(only.Network, only.Peer, null));
        }

        Table.Print(output, ["CONTAINER", "HOST", "ADDRESS", "MAC", "INTERFACE", "MTU", "NAMES"], containers);
        output.WriteLine();
        // What comes after the first fault follows from it, most of the time.
        Table.Print(
            output,
            ["HOST", "PART", "SEEN"],
            report.Steps.TakeWhile(step => step.Fault is null).Select(step => new[] { step.Node, step.Matter, step.Seen }));
        if (report.Works)
        {
            output.WriteLine("it works");
        }
    }

    /// <param name="container">Null where its host said nothing.</param>
    private static string[] Row(TraceNetwork network, TraceStation station, TraceContainer? container) =>
    [
        $"{station.Name}.{network.Name}",
        station.Node,
        station.Address,
        station.Mac,
        container?.Interface ?? "",
        container?.Mtu.ToString(CultureInfo.InvariantCulture) ?? "",
        string.Join(", ", station.Names),
    ];
}
