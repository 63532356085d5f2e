using System.Net.Sockets;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Tests.Ingress;

public sealed class ListeningSocketsTests
{
    [PrivilegedFact]
    public void A_process_has_called_the_servers_of_its_connections_and_not_their_clients()
    {
        using TcpListener server = new(IPAddress.Loopback, 0);
        server.Start();
        IPEndPoint address = (IPEndPoint)server.LocalEndpoint;
        using TcpClient client = new();
        client.Connect(address);
        using TcpClient accepted = server.AcceptTcpClient();

        IPEndPoint[] called = ListeningSockets.CalledBy(Environment.ProcessId);

        Assert.Contains(address, called);
        Assert.DoesNotContain(accepted.Client.RemoteEndPoint, called);
        Assert.Contains(address, ListeningSockets.Of(Environment.ProcessId, "tcp"));
    }

    [PrivilegedTheory]
    [InlineData("tcp", true)]
    [InlineData("tcp", false)]
    [InlineData("udp", true)]
    [InlineData("udp", false)]
    public void A_wildcard_of_IPv6_serves_IPv4_only_without_V6ONLY(string protocol, bool isDual)
    {
        using NetworkNamespace inside = NamespaceFile.CreateUnmounted();
        SocketType type = protocol == "tcp" ? SocketType.Stream : SocketType.Dgram;
        using Socket server = inside.CreateSocket(AddressFamily.InterNetworkV6, type);
        server.DualMode = isDual;
        server.Bind(new IPEndPoint(IPAddress.IPv6Any, 80));
        if (protocol == "tcp")
        {
            server.Listen();
        }

        ImmutableArray<IPEndPoint> sockets = ListeningSockets.Of(inside, protocol);

        PortRange port = new(protocol, 80, 80);
        string? expected = isDual ? null : $"listens on {port} only at ::, not at 0.0.0.0";
        Assert.Equal(expected, ListeningSockets.FindMismatch(sockets, port, IPAddress.Parse("10.0.0.2")));
        Assert.Null(ListeningSockets.FindMismatch(sockets, port, IPAddress.Parse("fd00::2")));
    }
}
