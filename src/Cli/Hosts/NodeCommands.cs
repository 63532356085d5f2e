using System.CommandLine;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Hocon;

namespace MeshNet.Cli.Hosts;

/// <summary><c>meshnet node ls</c>.</summary>
public static class NodeListCommand
{
    public static Command Create(CliContext context)
    {
        Option<string> timeout = HostReplies.Timeout("2s", "Timeout for each host's uptime, memory and clock, up to 1m");
        Option<bool> all = new("--all")
        {
            Description = "Show every column, and the hosts that have left, as in output to a pipe or a file",
        };
        Command command = new("ls", "List the hosts of the mesh, and this host's path to each") { context.Json, all, timeout };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            TimeSpan limit = HostReplies.ReadTimeout(parsed.GetValue(timeout)!);
            using DaemonClient daemon = context.Connect(parsed);
            NodeRow[] nodes = await daemon.GetAsync("/meshnet/nodes", ModelJson.Default.NodeRowArray, cancellation);
            EpochRow epoch = await daemon.GetAsync("/meshnet/epoch", ModelJson.Default.EpochRow, cancellation);
            TextWriter screen = parsed.InvocationConfiguration.Output;
            string exclusion = parsed.GetValue(context.Json)
                ? ""
                : await DescribeExclusionAsync(daemon, nodes, cancellation);
            if (context.IsTerminal(screen) && !parsed.GetValue(all) && !parsed.GetValue(context.Json))
            {
                NodeOverview.Print(screen, nodes);
                PrintIfAny(screen, exclusion);
                PrintRemovals(screen, epoch);
                return;
            }

            string error = "";
            try
            {
                nodes = await WithVitalsAsync(daemon, nodes, limit, cancellation);
            }
            catch (CliException failure)
            {
                error = $"uptime, memory and clocks are not known: {failure.Message}";
            }

            context.Show(
                parsed, nodes, ModelJson.Default.NodeRowArray, output => Print(output, nodes, epoch, error, exclusion));
        }));
        return command;
    }

    /// <summary>The other hosts ignore one that is removed or shut out, so it takes them for dead.</summary>
    private static async Task<string> DescribeExclusionAsync(
        DaemonClient daemon, NodeRow[] nodes, CancellationToken cancellation)
    {
        if (!nodes.Any(node => node is { Self: false, Status: "dead" or "suspect" }))
        {
            return "";
        }

        StatusReport status = await daemon
            .GetAsync("/meshnet/status", ModelJson.Default.StatusReport, cancellation);
        return status.State is HostState.Removed or HostState.ShutOut
            ? $"this host is {status.State}, so it cannot tell which hosts are running: see 'meshnet status'"
            : "";
    }

    private static void PrintIfAny(TextWriter output, string line)
    {
        if (line.Length > 0)
        {
            output.WriteLine(line);
        }
    }

    private static async Task<NodeRow[]> WithVitalsAsync(DaemonClient daemon, NodeRow[] nodes, TimeSpan timeout, CancellationToken cancellation)
    {
        List<HostReply<VitalsRow>> replies = [];
        await foreach (HostReply<VitalsRow> reply in HostReplies.AskAsync(
            daemon, "vitals", null, ModelJson.Default.VitalsRow, timeout, cancellation))
        {
            replies.Add(reply);
        }

        HostReply<VitalsRow>? own = replies.Find(reply => nodes.Any(node => node.Self && node.Id == reply.Line.Node));
        return [.. nodes.Select(node => node with { Vitals = Evaluate(replies.Find(reply => reply.Line.Node == node.Id), own) })];
    }

    /// <summary>Both clocks were read between the request and the later reply, so a skew below that interval is noise.</summary>
    private static NodeVitals? Evaluate(HostReply<VitalsRow>? reply, HostReply<VitalsRow>? own)
    {
        if (reply?.Answer is not { } vitals)
        {
            return null;
        }

        TimeSpan ahead = own?.Answer is { } here ? vitals.Clock - here.Clock : TimeSpan.Zero;
        bool isKnown = own is not null && ahead.Duration() > (own.After > reply.After ? own.After : reply.After);
        return new(vitals.UptimeSeconds, vitals.MemoryBytes, isKnown ? (long)ahead.TotalMilliseconds : 0);
    }

    private static void Print(TextWriter output, NodeRow[] nodes, EpochRow epoch, string error, string exclusion)
    {
        Table.Print(
            output,
            ["ID", "NAME", "STATUS", "VOTES", "ADDRESS", "VTEP", "ENDPOINTS", "VERSION", "UPTIME", "MEMORY", "CLOCK", "PATH", "RTT", "ENCRYPTION"],
            nodes.Select(node => new[]
            {
                node.Id[..8] + (node.Self ? " *" : ""),
                node.Name,
                node.DescribeStatus(),
                node.Voter ? "yes" : "no",
                node.Address,
                node.Vtep,
                node.Endpoints.ToString(CultureInfo.InvariantCulture),
                node.Version,
                node.Vitals is { } up ? Durations.Format(TimeSpan.FromSeconds(up.UptimeSeconds)) : "-",
                node.Vitals is { } memory ? string.Create(CultureInfo.InvariantCulture, $"{memory.MemoryBytes / 1_000_000} MB") : "-",
                node.Vitals is { } clock ? string.Create(CultureInfo.InvariantCulture, $"{clock.ClockAheadMilliseconds / 1000.0:+0.0;-0.0;0} s") : "-",
                NodeOverview.PathOf(node),
                NodeOverview.RoundTripOf(node),
                NodeOverview.EncryptionOf(node),
            }));
        PrintIfAny(output, error);
        PrintIfAny(output, exclusion);
        string voters = epoch.Voters == 1 ? "voter" : "voters";
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"epoch {epoch.Epoch}, {epoch.Voters} {voters}"));
        PrintRemovals(output, epoch);
    }

    private static void PrintRemovals(TextWriter output, EpochRow epoch)
    {
        foreach (RemovalRow removal in epoch.Removals.Where(removal => !removal.Settled))
        {
            output.WriteLine(removal.Describe());
        }
    }
}

/// <summary><c>meshnet node rm</c>: takes hosts that are gone for good out of the mesh.</summary>
public static class NodeRemoveCommand
{
    public static Command Create(CliContext context)
    {
        Argument<string[]> nodes = new("node") { Description = "Names or ids of the hosts", Arity = ArgumentArity.OneOrMore };
        Option<bool> assertOff = new("--assert-off")
        {
            Description = "You assert that they are off for good, so their addresses are reused without waiting. If one still runs, two containers may share an address",
        };
        Option<bool> force = new("--force")
        {
            Description = "Remove them even if they are reachable, which cuts their containers off from the mesh. Prefer 'meshnet leave' there. Without a majority, "
                + "it locks them out at once",
        };
        Command command = new("rm", "Remove hosts that are gone for good; needs a majority of the voters, and is refused while they are reachable")
        {
            nodes, assertOff, force,
        };
        command.SetAction(CliContext.Run(async (parsed, cancellation) =>
        {
            using DaemonClient daemon = context.Connect(parsed);
            RemoveNodes request = new([.. parsed.GetValue(nodes)!], parsed.GetValue(assertOff), parsed.GetValue(force));
            Answer answer = await daemon.PostAsync("/meshnet/nodes/remove", request, RequestJson.Default.RemoveNodes, cancellation);
            parsed.InvocationConfiguration.Output.WriteLine(answer.Message);
        }));
        return command;
    }
}
