using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Features.Ingress;
using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Edges;

/// <summary>Traces a connection to a port of an edge: over the internet, and back through a tunnel.</summary>
internal sealed class EdgeTrace : IFeatureTrace
{
    public string Name => "edge";

    public string Usage => "EDGE:PORT";

    /// <summary>The connection goes to a plain outside address, which the egress feature recognises.</summary>
    public bool TryFindAddress(MeshView view, string destination, PortRange port, out IPAddress? address)
    {
        address = null;
        return false;
    }

    /// <summary>The hosts with a tunnel are the trace's replicas, since any of them may get the connection.</summary>
    public TraceEnds? FindEnds(MeshView view, string from, TraceTarget target)
    {
        if (target.Port is not { } port || view.EdgeNamed(target.Name) is not { } edge)
        {
            return null;
        }

        IngressTrace.RequireContainer(view, port);
        IngressServices services = new();
        services.Follow(view);
        IngressService service = services.All
            .FirstOrDefault(one => EdgePlan.PortsOf(edge, [one]).Any(ports => ports.Contains(port)))
            ?? throw ControlException.NotFound(
                $"no running container's label opens {port} on edge {edge.Name}: see 'meshnet ingress ls'");
        TraceEnd own = IngressTrace.EndAt(view, view.Self);
        TraceEnd start = from == TraceTarget.ThisHost ? own : TracePair.Show(view, TraceSearch.FindOne(view, from));
        IEnumerable<NodeId> hosts = edge.Hosts.Select(host => host.Id).Where(view.Nodes.ContainsKey);
        return new(view.Networks[service.Members[0].Network].Record.Name, start, own with { Name = edge.Name })
        {
            Port = $"{port}",
            Feature = Name,
            Replicas = [.. hosts.Select(host => IngressTrace.EndAt(view, host))],
        };
    }

    public async Task<TraceReport> FollowAsync(TraceEnds ends, ITraceHosts hosts)
    {
        TraceEnd edge = ends.To;
        PortRange port = TraceTarget.ParsePort(ends.Port!);
        (EdgeRow? tunnel, string error) = await AskAsync(hosts, edge, "edges", edge.Name);
        Problem? fault = FaultOf(edge, tunnel, error);
        string place = fault?.Type == EdgeProblems.NotForwarding ? edge.Name : edge.Node;
        TraceStep first = TraceStep.Of(place, $"tunnel to {edge.Name}", tunnel?.Summary() ?? "", fault);

        // An earlier file serves until a renewed one is installed, so only the connection can tell.
        bool mayServe = tunnel is { State: "outdated", ResolvedAddress: not null };
        List<TraceStep> steps = [mayServe ? TraceStep.Of(edge.Node, first.Matter, tunnel!.Summary(), null) : first];
        if (steps[^1].Fault is null)
        {
            steps.Add(await CheckPortAsync(hosts, edge, port));
        }

        if (steps[^1].Fault is not null)
        {
            return TraceRun.Report(ends, steps, [], null);
        }

        TraceEnd server = edge with { Endpoint = tunnel!.ResolvedAddress! };
        (TraceConnection? attempt, string silence) =
            await ConnectionCheck.AskAsync(hosts, ends.From, ends.From, server, ends.Port);
        ConnectionCheck check = ConnectionCheck.Of(ends.From, server, ends.Port!, attempt, silence);
        Problem closed = EdgeProblems.Closed(edge.Name, $"{port}");
        bool isClosed = check.Step.Fault is not null && await IsClosedAsync(hosts, edge, port);
        steps.Add(isClosed ? TraceStep.Of(edge.Name, check.Step.Matter, "", closed) : check.Step);
        steps[0] = check.Step.Fault is null ? steps[0] : first;
        if (!check.HasConnected)
        {
            return TraceRun.Report(ends, steps, [], check.Unverified);
        }

        TraceStep? arrival = await CheckArrivalAsync(hosts, ends, port);
        return arrival is null
            ? TraceRun.Report(ends, steps, [], "a host does not respond, so the server itself may have answered")
            : TraceRun.Report(ends, [.. steps, arrival], [], null);
    }

    /// <returns>Null if the host's tunnel works, or it reports no such edge.</returns>
    public static async Task<Problem?> FindFaultAsync(ITraceHosts hosts, TraceEnd at, string edge)
    {
        (EdgeRow? tunnel, string error) = await AskAsync(hosts, at, "edges", edge);
        return tunnel is null ? null : FaultOf(at with { Name = edge }, tunnel, error);
    }

    private static Problem? FaultOf(TraceEnd edge, EdgeRow? tunnel, string error) => tunnel switch
    {
        null => TraceCheck.NoReportFrom(edge, error),
        { State: EdgeRow.Connected, ResolvedAddress: not null } => null,
        { State: "outdated" } => EdgeProblems.RulesMissing.Raise(edge.Name, edge.Name),
        { State: "blocked" } => EdgeProblems.NotForwarding.Raise(edge.Name, edge.Name),
        { State: "unlisted" } => EdgeProblems.FileOutdated.Raise(edge.Name, (edge.Name, $"lacks {edge.Node}")),
        _ => EdgeProblems.Unreachable.Raise(edge.Name, (edge.Name, $"nothing comes from {tunnel.Address}")),
    };

    /// <summary>A probe ends before the container, so it tells a closed port from a server that is silent.</summary>
    private static async Task<bool> IsClosedAsync(ITraceHosts hosts, TraceEnd edge, PortRange port)
    {
        string route = hosts.IsPrivileged ? "edge-tests" : "edges";
        (EdgeRow? row, _) = await AskAsync(hosts, edge, route, edge.Name);
        return row?.ClosedPorts.Any(closed => PortRange.Parse(closed)?.Contains(port) == true) == true;
    }

    private static async Task<TraceStep> CheckPortAsync(ITraceHosts hosts, TraceEnd edge, PortRange port)
    {
        (IngressRow[]? rows, _) =
            await hosts.AskAsync(edge, "ingress", ModelJson.Default.IngressRowArray);
        IngressRow? row = rows?.FirstOrDefault(one => PortRange.Parse(one.Port)?.Contains(port) == true);

        // The trace makes its own connection, which is newer than the last probe.
        string state = row?.Error ?? "is not known";
        state = state.StartsWith(EdgePortRows.FailsOutside, StringComparison.Ordinal) ? "" : state;
        return TraceStep.Of(
            edge.Node,
            $"ingress port {port}",
            row is null ? "" : $"service {row.Service}: {Printable.List(row.Containers)}",
            state.Length == 0 ? null : IngressTrace.PortFails.Raise(edge.Name, ($"{port}", edge.Name, state)));
    }

    /// <returns>Null if a host that may have got the connection cannot be asked.</returns>
    private static async Task<TraceStep?> CheckArrivalAsync(ITraceHosts hosts, TraceEnds ends, PortRange port)
    {
        string edge = ends.To.Name;
        string matter = $"{edge} forwards {port}";
        (EdgeRow? Row, string)[] answers = await Task.WhenAll(
            ends.Replicas!.Select(host => AskAsync(hosts, host, $"edge-visitors/{port.First}", edge)));
        int entry = Array.FindIndex(answers, answer => answer.Row?.HasVisitor == true);
        if (entry >= 0)
        {
            return TraceStep.Of(ends.Replicas![entry].Node, matter, "connections arrive through the tunnel", null);
        }

        return answers.All(answer => answer.Row?.HasVisitor == false)
            ? TraceStep.Of(edge, matter, "", EdgeProblems.Taken(edge, $"{port}"))
            : null;
    }

    private static async Task<(EdgeRow? Row, string Error)> AskAsync(
        ITraceHosts hosts, TraceEnd at, string route, string edge)
    {
        (EdgeRow[]? rows, string error) =
            await hosts.AskAsync(at, route, ModelJson.Default.EdgeRowArray);
        return (rows?.FirstOrDefault(row => row.Name == edge), error);
    }
}
