using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Dns;
using Tmds.Linux;

namespace MeshNet.Dns;

/// <summary>
/// The DNS servers that the user chose for a container instead of the host's. As in Docker, they are queried from the container's namespace: they may be on one
/// of its networks or on its loopback, and a container without egress cannot reach others.
/// </summary>
/// <param name="mounted">Those in a resolv.conf that the container mounts, which override <c>--dns</c>.</param>
/// <param name="ofEngine">dockerd's default for <c>--dns</c>.</param>
internal sealed class ChosenServers(UpstreamForwarder forwarder, NetworkNamespace sandbox, ImmutableArray<IPAddress> mounted, ImmutableArray<IPAddress> ofEngine)
{
    /// <summary>The addresses of a container's loopback, link and ingress link.</summary>
    private static readonly ImmutableArray<IPNetwork> s_adjacent =
        [.. "0.0.0.0/8 127.0.0.0/8 224.0.0.0/3 ::/64 fe80::/10".Split(' ').Select(IPNetwork.Parse)];

    public Func<IEnumerable<IPAddress>> ReadHostServers { get; init; } = () => [];

    /// <summary>Empty if the container uses the host's servers.</summary>
    public ImmutableArray<IPAddress> Of(ContainerDns container) => !mounted.IsEmpty ? mounted : !container.Servers.IsEmpty ? container.Servers : ofEngine;

    /// <inheritdoc cref="IForwarder.AskAsync"/>
    public Task<byte[]?> AskAsync(ImmutableArray<IPAddress> servers, byte[] query, DnsTransport transport, CancellationToken cancellation) =>
        forwarder.AskAsync(servers.Select(server => new IPEndPoint(server, HostNameServers.Port)), Open, query, transport, cancellation);

    /// <summary>The servers of a container whose lookups leave from an exit: its own, or else that exit's.</summary>
    public ImmutableArray<IPAddress> ThroughExit(NameTable table)
    {
        ImmutableArray<IPAddress> own = [.. ExceptHosts(Of(table.Container))];
        return own.IsEmpty ? (table.Lookups?.ExitServers ?? []).Items : own;
    }

    /// <summary>
    /// Whether the host can ask these servers without the container being able to answer. A container may have written
    /// to a mounted file, and only the container reaches a server behind an exit host.
    /// </summary>
    public bool AreBeyondReach(ImmutableArray<IPAddress> servers, NameTable table) => ExceptHosts(servers).All(server =>
        mounted.IsEmpty
        && !table.Holds(server)
        && table.Container.Subnets?.Concat(s_adjacent).Any(subnet => subnet.Contains(server)) == false
        && table.Lookups?.List.Rules.Any(rule => rule.Exits.Length > 0 && rule.Covers(server, [])) != true);

    /// <inheritdoc cref="IForwarder.AskAsync"/>
    public Task<byte[]?> AskFromHostAsync(
        ImmutableArray<IPAddress> servers, byte[] query, DnsTransport transport, CancellationToken cancellation) =>
        forwarder.AskAsync(
            servers.Select(server => new IPEndPoint(server, HostNameServers.Port)),
            (family, type) => new(family, type, ProtocolType.Unspecified),
            query,
            transport,
            cancellation);

    private IEnumerable<IPAddress> ExceptHosts(ImmutableArray<IPAddress> servers) =>
        servers.Except(ofEngine).Except(ReadHostServers());

    private Socket Open(AddressFamily family, SocketType type)
    {
        Socket socket = sandbox.CreateSocket(family, type);
        try
        {
            byte[] mark = BitConverter.GetBytes(FirewallMark.ForwardedQuery);
            socket.SetRawSocketOption(LibC.SOL_SOCKET, LibC.SO_MARK, mark);
            return socket;
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }
}
