using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Ingress;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

/// <summary>Traces a connection to an ingress port of a host.</summary>
internal sealed class IngressTrace : IFeatureTrace
{
    public static readonly ProblemType<(string port, string host, string reason)> PortFails = new(
        "ingress-port-fails",
        Severity.Critical,
        "ingress port {port} on {host} {reason}",
        Remedy.Inspect("meshnet ingress ls --all"))
    {
        Help = "Only `meshnet trace` reports this. The status of that host, or of the container's, has the remedy.",
    };

    public string Name => "ingress";

    public string Usage => "an ingress port as HOST:PORT";

    /// <exception cref="ControlException">All of the port's containers keep crashing.</exception>
    public static void RequireContainer(MeshView view, PortRange port)
    {
        if (PortContainers.All(view).FirstOrDefault(one => one.Ports.Contains(port))
            is { Running: 0, Crashing: [var first, ..] } down)
        {
            string logs = ShellCommand.Of($"docker logs {first.Name}");
            throw ControlException.Conflict(
                $"ingress port {down.Ports} {down.Describe(view)}. To see more, on that host: {logs}",
                RefusalCode.Missing);
        }
    }

    /// <exception cref="ControlException">No service has the port.</exception>
    private static IngressService FindService(MeshView view, PortRange port)
    {
        RequireContainer(view, port);
        IngressServices services = new();
        services.Follow(view);
        return services.All.FirstOrDefault(service => service.Ports.Contains(port))
            ?? throw ControlException.NotFound($"{port} is not an ingress port: see 'meshnet ingress ls'");
    }

    /// <param name="name">A host's name, address or id; empty for this host.</param>
    private static NodeId? FindHost(MeshView view, string name) => name is "" or "localhost" ? view.Self : view.Nodes
        .Where(host => IngressService.IsNamed(host.Value, name)
            || $"{host.Value.Vtep}" == name
            || host.Key.ToShortString() == name
            || $"{host.Key}" == name)
        .Select(host => (NodeId?)host.Key)
        .FirstOrDefault();

    public bool TryFindAddress(MeshView view, string destination, PortRange port, out IPAddress? address)
    {
        NodeId[] hosts = [.. view.Nodes.Keys.Where(host => $"{host}" == destination)];
        address = hosts is [NodeId entry] ? AddressOf(view, entry, FindService(view, port).Ports) : null;
        return hosts.Length > 0;
    }

    public TraceEnds? FindEnds(MeshView view, string from, TraceTarget target)
    {
        if (target.Port is null && PortRange.ParseLabel(target.Name) is { Count: 1 } alone)
        {
            target = new("", alone);
        }

        if (target.Port is not { } port || FindHost(view, target.Name) is not { } entry)
        {
            return null;
        }

        IngressService service = FindService(view, port);
        TraceEnd start = from == TraceTarget.ThisHost
            ? EndAt(view, view.Self)
            : TracePair.Show(view, TraceSearch.FindOne(view, from));
        string network = view.Networks[service.Members[0].Network].Record.Name;
        IEnumerable<NodeId> serving = service.Members.Where(member => !member.Endpoint.IsOnDeadHost)
            .Select(member => member.Host)
            .Distinct();
        return new(network, start, EndAt(view, entry))
        {
            Port = $"{port}",
            Feature = Name,
            Replicas = [.. serving.Select(host => EndAt(view, host))],
        };
    }

    /// <summary>The entry host connects to its own port first, which tells a fault behind it from one before.</summary>
    public async Task<TraceReport> FollowAsync(TraceEnds ends, ITraceHosts hosts)
    {
        TraceEnd entry = ends.To;
        (IngressRow[]? rows, string error) =
            await hosts.AskAsync(entry, "ingress", ModelJson.Default.IngressRowArray);
        PortRange port = TraceTarget.ParsePort(ends.Port!);
        IngressRow? row = rows?.FirstOrDefault(one => PortRange.Parse(one.Port)?.Contains(port) == true);
        string state = row is { Open: false, Edges: [string edge, ..] }
            ? $"{IngressRows.Closed}it opens on an edge, so trace {edge}:{port}"
            : row?.Error ?? "is not known there";
        Problem? fault = state switch
        {
            _ when rows is null => TraceCheck.NoReportFrom(entry, error),
            "" => null,
            _ => PortFails.Raise(entry.Node, (row?.Port ?? $"{port}", entry.Node, state)),
        };
        string seen = row is null ? "" : $"service {row.Service}: {Printable.List(row.Containers)}";
        List<TraceStep> steps = [TraceStep.Of(entry.Node, $"ingress port {port}", seen, fault)];
        string? unverified = row?.Unverified;
        foreach (TraceEnd client in new[] { entry, ends.From }.Distinct().TakeWhile(_ => steps[^1].Fault is null))
        {
            ConnectionCheck check = await ConnectAsync(ends, client, hosts);
            steps.Add(check.Step);
            unverified ??= check.Unverified;
        }

        return TraceRun.Report(ends, steps, [], unverified);
    }

    private static async Task<ConnectionCheck> ConnectAsync(TraceEnds ends, TraceEnd client, ITraceHosts hosts)
    {
        TraceEnd entry = ends.To;
        ArrivalCheck arrival = await ArrivalCheck.BeginAsync(hosts, ends);
        (TraceConnection? attempt, string silence) =
            await ConnectionCheck.AskAsync(hosts, client, client, entry, ends.Port);
        ConnectionCheck check = ConnectionCheck.Of(client, entry, ends.Port!, attempt, silence);
        if (!check.HasConnected)
        {
            return check;
        }

        string reason = $"answers {client.Name}, but no container of its service got that connection";
        Problem stray = PortFails.Raise(entry.Node, (ends.Port!, entry.Node, reason));
        return await arrival.HasArrivedAsync() switch
        {
            true => check,
            false => new(TraceStep.Of(entry.Node, check.Step.Matter, "", stray)),
            null => check with { Unverified = "the containers' hosts cannot confirm that one of them answered" },
        };
    }

    /// <returns>Null for a host behind NAT, whose address may be that of another machine at this site.</returns>
    private static IPAddress? AddressOf(MeshView view, NodeId host, PortRange ingress)
    {
        IPAddress advertised = view.Nodes[host].Vtep;
        if (host != view.Self)
        {
            HostPaths paths = new(view);
            return paths.IsOpen(host) || paths.IsPlain(view.Self, host) ? advertised : null;
        }

        // The settings may open the port only at some addresses. Behind 1:1 NAT, the host lacks its advertised one.
        using ContainerSide own = ContainerSide.Open(Environment.ProcessId);
        IEnumerable<IPAddress> addresses = own.Netlink.Addresses.List().Select(one => one.Address)
            .Where(one => one.AddressFamily == advertised.AddressFamily && !IPAddress.IsLoopback(one))
            .OrderBy(one => !one.Equals(advertised));
        return ListeningSockets.Of(Environment.ProcessId, ingress.Protocol)
            .Where(one => ingress.Contains(ingress.Protocol, (ushort)one.Port) && !ListeningSockets.IsWildcard(one))
            .Select(one => one.Address)
            .Concat(addresses)
            .FirstOrDefault();
    }

    public static TraceEnd EndAt(MeshView view, NodeId host)
    {
        string name = TracePair.NameOf(view, host);
        return new($"{host}", name, name, host == view.Self, $"{host}");
    }
}
