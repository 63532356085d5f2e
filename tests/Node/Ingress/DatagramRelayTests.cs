using MeshNet.Features.Ports;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Node.Tests.Ingress;

/// <summary>What goes wrong for one client of a UDP port must not affect the next.</summary>
public sealed class DatagramRelayTests : IDisposable
{
    private const int Port = 53;
    private const int ServerPort = 8080;
    private const int ClosedPort = 8081;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly TestNamespace _host = new("relay");

    public DatagramRelayTests() => _host.Execute("ip", "link", "set", "lo", "up");

    public void Dispose() => _host.Dispose();

    /// <summary>Each datagram is answered by ICMP "port unreachable", which ends its session while the next datagram is relayed.</summary>
    [PrivilegedFact]
    public Task The_relay_outlives_sessions_that_end_while_they_are_used() => RelaysAfter(20_000, new(IPAddress.Loopback, ClosedPort, 1, IsHere: true));

    [PrivilegedFact]
    public Task A_target_without_a_route_uses_up_no_connection_slots() => RelaysAfter(3000, new(IPAddress.Parse("192.0.2.1"), ServerPort, 1, IsHere: false));

    [PrivilegedFact]
    public async Task A_port_at_an_ipv4_address_relays_in_both_directions()
    {
        using Socket server = Bound(ServerPort);
        IngressRoute route = new("udp", Port, [new(IPAddress.Loopback, ServerPort, 1, IsHere: true)]);
        IPAddress second = IPAddress.Parse("127.0.0.2");
        foreach ((int index, IPAddress? address) in new[] { null, IPAddress.Any, second }.Index())
        {
            ushort port = (ushort)(Port + index);
            using ProxyListener proxy =
                ProxyListener.Open(_host.Namespace, route with { Port = port }, port, address, new());
            using Socket client = Bound(0);
            client.Connect(second, port);
            client.Send([1]);

            SocketReceiveFromResult request =
                await server.ReceiveFromAsync(new byte[4], new IPEndPoint(IPAddress.Any, 0)).WaitAsync(Timeout);
            server.SendTo([2, 2], request.RemoteEndPoint);
            Assert.Equal(2, await client.ReceiveAsync(new byte[4]).WaitAsync(Timeout));
        }
    }

    private async Task RelaysAfter(int datagrams, IngressTarget broken)
    {
        const int Burst = 50;
        using Socket listener = Bound(Port);
        using Socket server = Bound(ServerPort);
        using Socket client = Bound(0);
        using SemaphoreSlim routed = new(0);
        IngressTarget[] targets = [broken];
        Task relay = new DatagramRelay(_host.Namespace, listener, (_, _) =>
        {
            IngressRoute route = new("udp", Port, [.. targets]);
            routed.Release();
            return route.Targets;
        }).RunAsync();
        for (int sent = 1; sent <= datagrams; sent++)
        {
            client.SendTo([0], listener.LocalEndPoint!);
            if (sent > Burst)
            {
                Assert.True(await routed.WaitAsync(Timeout), $"the relay stopped after {sent - Burst} datagrams");
            }
        }

        targets[0] = new(IPAddress.Loopback, ServerPort, 1, IsHere: true);
        client.SendTo([1], listener.LocalEndPoint!);

        Assert.Equal(1, await server.ReceiveAsync(new byte[4]).WaitAsync(Timeout));
        listener.Dispose();
        await relay.WaitAsync(Timeout);
    }

    private Socket Bound(int port)
    {
        Socket socket = _host.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, port));
        return socket;
    }
}
