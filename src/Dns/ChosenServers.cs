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
    /// <summary>Empty if the container uses the host's servers.</summary>
    public ImmutableArray<IPAddress> Of(ContainerDns container) => !mounted.IsEmpty ? mounted : !container.Servers.IsEmpty ? container.Servers : ofEngine;

    /// <inheritdoc cref="IForwarder.AskAsync"/>
    public Task<byte[]?> AskAsync(ImmutableArray<IPAddress> servers, byte[] query, DnsTransport transport, CancellationToken cancellation) =>
        forwarder.AskAsync(servers.Select(server => new IPEndPoint(server, HostNameServers.Port)), Open, query, transport, cancellation);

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
