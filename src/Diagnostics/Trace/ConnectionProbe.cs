using System.Diagnostics;
using MeshNet.Contracts;
using MeshNet.Linux.Containers;
using MeshNet.Linux.Host;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.RtNetlink;
using MeshNet.Protocol.Policy;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Tests this host's ends of a connection: the client's handshake, the server's socket.</summary>
/// <param name="findProcess">Returns a process of a container; 0 if it has none.</param>
public sealed class ConnectionProbe(
    MeshView view, IEnumerable<IFeatureTrace> features, Func<string, Task<int>> findProcess)
{
    /// <summary>Leaves time for one repeated SYN.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(2);

    /// <param name="from">A container, or this host's id.</param>
    /// <param name="to">A container, or a destination that a feature knows.</param>
    /// <param name="port">Empty for one that the policy allows.</param>
    /// <exception cref="ControlException">An argument is unknown, or a container has just ended.</exception>
    public async Task<TraceConnection> RunAsync(string from, string to, string port)
    {
        try
        {
            PortRange? given = port.Length > 0 ? TraceTarget.ParsePort(port) : null;
            foreach (IFeatureTrace feature in features)
            {
                if (given is { } one && feature.TryFindAddress(view, to, one, out IPAddress? address))
                {
                    return await ToAddressAsync(from, address, one);
                }
            }

            return await ToContainerAsync(TraceSearch.Find(view, from, to), given);
        }
        catch (IOException refusal)
        {
            throw ControlException.Unavailable($"the connection cannot be tested: {refusal.Message}", refusal);
        }
    }

    /// <summary>Connects to the advertised gossip address of another host, if that host is open.</summary>
    /// <param name="host">The host's id.</param>
    public static Task<TraceConnection> DialAsync(MembershipView members, string host) =>
        members.Members.Values.FirstOrDefault(member => $"{member.Id}" == host) is { IsOutboundOnly: false } open
            ? ConnectAsync(new($"{open.Address.Port}/tcp", Allowed: true), Environment.ProcessId, open.Address)
            : Task.FromResult(new TraceConnection("", Allowed: true));

    private static async Task<TraceConnection> ConnectAsync(TraceConnection known, int process, IPEndPoint server)
    {
        using ContainerSide client = ContainerSide.Open(process);
        using Socket socket = client.Namespace.CreateSocket(server.AddressFamily, SocketType.Stream);
        socket.Ttl = ProbeTtl.Value;
        using CancellationTokenSource limit = new(s_timeout);
        TraceConnection tried = known with { Address = $"{server}" };
        long began = Stopwatch.GetTimestamp();
        try
        {
            await socket.ConnectAsync(server, limit.Token);
            return tried with { Milliseconds = Stopwatch.GetElapsedTime(began).TotalMilliseconds };
        }
        catch (SocketException failure)
        {
            bool isUnrouted = RouteView.InterfaceTo(client.Netlink, server.Address).Length == 0;
            return tried with { Error = failure.Message.ToLowerInvariant(), Unrouted = isUnrouted };
        }
        catch (OperationCanceledException)
        {
            return tried with { Error = $"no answer within {s_timeout.TotalSeconds:0} s" };
        }
    }

    /// <summary>The ports of both ends' rules, those in use first, and of those TCP, which can be tested.</summary>
    private static IEnumerable<PortRange> Candidates(TracePair pair, int process)
    {
        PortRange[] ruled =
        [
            .. (pair.To.Record.Allow ?? []).Concat(Destinations.RulesFor(pair.Network, pair.From, pair.To) ?? [])
                .Where(rule => rule.Protocol.Length > 0)
                .OrderBy(rule => rule.Protocol != "tcp")
                .Select(rule => rule.Ports),
        ];
        IEnumerable<PortRange> used =
            from protocol in ruled.Select(ports => ports.Protocol).Distinct()
            where process != 0
            from socket in ListeningSockets.Of(process, protocol).OrderBy(one => one.Port)
            where !IPAddress.IsLoopback(socket.Address)
            select new PortRange(protocol, (ushort)socket.Port, (ushort)socket.Port);
        return used.Concat(ruled.Select(ports => ports with { Last = ports.First }));
    }

    private async Task<TraceConnection> ToContainerAsync(TracePair pair, PortRange? given)
    {
        NetworkPolicy policy = new(pair.Network);
        int server = await ProcessOfAsync(pair.To);
        PortRange port = given ?? Candidates(pair, server).FirstOrDefault(IsAllowed);
        if (port == default)
        {
            return new("", Allowed: false);
        }

        IPAddress address = IPAddress.Parse(pair.Network.Record.TextOf(pair.To.Address));
        TraceConnection known = new($"{port}", IsAllowed(port));
        if (!Destinations.Allow(pair.Network, pair.From, pair.To, port.Protocol, port.First))
        {
            known = known with { ClientLimit = Destinations.ToText(pair.From.Record.Client!.Destinations) };
        }

        if (server != 0 && port.Protocol != "sctp")
        {
            ImmutableArray<IPEndPoint> sockets = ListeningSockets.Of(server, port.Protocol);
            known = known with { ListenerError = ListeningSockets.FindMismatch(sockets, port, address) };
        }

        int client = port.Protocol == "tcp" ? await ProcessOfAsync(pair.From) : 0;
        return client == 0 ? known : await ConnectAsync(known, client, new(address, port.First));

        bool IsAllowed(PortRange one) => policy.Allows(pair.From, pair.To, one.Protocol, one.First);
    }

    private async Task<TraceConnection> ToAddressAsync(string from, IPAddress? address, PortRange port)
    {
        TraceConnection known = new($"{port}", Allowed: true);
        int client = from == $"{view.Self}"
            ? Environment.ProcessId
            : await ProcessOfAsync(TraceSearch.FindOne(view, from));
        return client == 0 || address is null || port.Protocol != "tcp"
            ? known
            : await ConnectAsync(known, client, new(address, port.First));
    }

    private Task<int> ProcessOfAsync(EndpointView end) => end.Owner == view.Self && end.Record.ContainerId.Length > 0
        ? findProcess(end.Record.ContainerId)
        : Task.FromResult(0);
}
