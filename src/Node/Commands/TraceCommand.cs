using System.CommandLine;
using MeshNet.Cli;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Diagnostics.Trace;

namespace MeshNet.Node.Commands;

/// <summary><c>meshnet trace A B</c>: the path between two containers, and its first fault.</summary>
public static class TraceCommand
{
    public static Command Create(CliContext context)
    {
        Argument<string> from = new("FROM") { Description = "A container by name, NAME.NETWORK, address or id, on any host" };
        Argument<string> to = new("TO") { Description = "Another container or a virtual IP on the same network" };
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
                throw new CliException($"{fault.What} [{fault.Code}]. To {(fault.Inspects ? "see more" : "fix it")}, on {fault.Node}: {fault.Repair}");
            }
        }));
        return command;
    }

    private static async Task<TraceAnswer> AskAsync(DaemonClient daemon, TraceEnd own, TraceEnd peer, CancellationToken cancellation)
    {
        string half = TraceRun.PathOfHalf(own, peer);
        // A daemon that has not been restarted since the upgrade sends no id.
        string host = own.NodeId.Length > 0 ? own.NodeId : own.Node;
        string path = own.IsHere ? $"/meshnet/{half}" : $"/meshnet/hosts/{Uri.EscapeDataString(host)}/{half}?patience={TraceRun.Timeout.TotalSeconds:0}s";
        try
        {
            return new(own.Node, await daemon.GetAsync(path, ModelJson.Default.TraceHalf, cancellation).ConfigureAwait(false));
        }
        catch (CliException failure)
        {
            return new(own.Node, Half: null, failure.Message);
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
        // Steps after the first fault usually fail because of it.
        Table.Print(
            output,
            ["HOST", "PART", "SEEN"],
            report.Steps.TakeWhile(step => step.Fault is null).Select(step => new[] { step.Node, step.Matter, step.Seen }));
        if (report.Works)
        {
            output.WriteLine("it works");
        }
    }

    /// <param name="container">Null if its host did not answer.</param>
    private static string[] Row(TraceNetwork network, TraceStation endpoint, TraceContainer? container) =>
    [
        $"{endpoint.Name}.{network.Name}",
        endpoint.Node,
        endpoint.Address,
        endpoint.Mac,
        container?.Interface ?? "",
        container?.Mtu.ToString(CultureInfo.InvariantCulture) ?? "",
        string.Join(", ", endpoint.Names),
    ];
}
