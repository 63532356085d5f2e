using System.Net.Sockets;
using MeshNet.Linux.Ingress;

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
}
