using System.Net.Sockets;
using MeshNet.Linux.Dns;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Dns;

namespace MeshNet.Linux.Tests.Nftables;

/// <summary>A client with a virtual IP, and servers behind a VXLAN link whose datagrams the test relays.</summary>
public sealed class ConnectionRetryTests : IDisposable
{
    private const int Port = 80;
    private const int Vxlan = 4789;

    private static readonly IPAddress s_service = IPAddress.Parse("10.50.0.200");

    private readonly TestNamespace _client = new("client");
    private readonly TestNamespace _servers = new("servers");
    private readonly TestNamespace _wire = new("wire");
    private readonly CancellationTokenSource _end = new(TimeSpan.FromSeconds(40));

    public void Dispose()
    {
        _end.Dispose();
        _client.Dispose();
        _servers.Dispose();
        _wire.Dispose();
    }

    [PrivilegedFact]
    public async Task An_unanswered_connection_is_balanced_again()
    {
        using Socket server = Connect(servers: 1, TimeSpan.Zero, out Task relays);
        Balance("10.50.1.1");
        const string DeadHostFirst = "dnat to numgen inc mod 2 map { 0 : 10.50.1.99, 1 : 10.50.1.1 }";
        _client.Execute("nft", $"insert rule ip {VirtualIpRules.Table} balance ip daddr {s_service} {DeadHostFirst}");
        using Socket client = _client.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);

        await client.ConnectAsync(s_service, Port, _end.Token);

        await End(relays);
        Assert.True(client.Connected);
    }

    [PrivilegedFact]
    public async Task Every_connection_is_made_although_the_round_trip_is_longer_than_the_timeout()
    {
        using Socket server = Connect(servers: 8, ConnectionRetry.Interval * 0.8, out Task relays);
        Balance([.. Enumerable.Range(1, 8).Select(number => $"10.50.1.{number}")]);

        int[] received = await Task.WhenAll(Enumerable.Range(0, 24).Select(async _ =>
        {
            using Socket client = _client.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
            await client.ConnectAsync(s_service, Port, _end.Token);
            await client.SendAsync(new byte[1], _end.Token);
            using Socket accepted = await server.AcceptAsync(_end.Token);
            return await accepted.ReceiveAsync(new byte[1], _end.Token);
        }));

        await End(relays);
        Assert.Equal(24, received.Sum());
    }

    private async Task End(Task relays)
    {
        await _end.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => relays);
    }

    private void Balance(params string[] containers)
    {
        ValueArray<uint> addresses = [.. containers.Select(IPAddress.Parse).Select(Ipv4.ToUnit)];
        VirtualIp service = new(Ipv4.ToUnit(s_service), addresses) { MayRetry = true };
        Assert.True(new VirtualIpRules(_client.Namespace, _client.Path).Apply([service]).Succeeded);
    }

    /// <returns>A socket that listens at all of the servers' addresses.</returns>
    private Socket Connect(int servers, TimeSpan oneWay, out Task relays)
    {
        AddEnd(_client, number: 1, ["10.50.0.1"], peer: "10.50.0.2");
        AddEnd(_servers, number: 2, [.. Enumerable.Range(1, servers).Select(one => $"10.50.1.{one}")], "10.50.0.1");
        relays = Task.WhenAll(Relay(from: 1, to: 2, oneWay), Relay(from: 2, to: 1, oneWay));
        Socket server = _servers.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Stream);
        server.Bind(new IPEndPoint(IPAddress.Any, Port));
        server.Listen(100);
        return server;
    }

    private void AddEnd(TestNamespace inside, int number, string[] addresses, string peer)
    {
        _wire.Execute("sh", "-ec", $"""
            ip link add end{number} up type veth peer name underlay netns {inside.Path}
            ip address add 10.60.{number}.1/24 dev end{number}
            """);
        inside.Execute("sh", "-ec", $"""
            ip link set underlay up
            ip address add 10.60.{number}.2/24 dev underlay
            ip link add wire up address 02:00:00:00:00:0{number} type vxlan id 1 dstport {Vxlan} \
              nolearning remote 10.60.{number}.1
            ethtool -K wire tx off
            for address in {string.Join(' ', addresses)}; do ip address add $address/32 dev wire; done
            ip neighbour add {peer} lladdr 02:00:00:00:00:0{3 - number} dev wire
            ip route add default via {peer} dev wire onlink
            """);
    }

    private async Task Relay(int from, int to, TimeSpan delay)
    {
        using Socket socket = _wire.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        socket.Bind(IPEndPoint.Parse($"10.60.{from}.1:{Vxlan}"));
        byte[] buffer = new byte[2000];
        while (true)
        {
            _ = Forward(buffer[..await socket.ReceiveAsync(buffer, _end.Token)]);
        }

        async Task Forward(byte[] datagram)
        {
            await Task.Delay(delay, _end.Token);
            await socket.SendToAsync(datagram, IPEndPoint.Parse($"10.60.{to}.2:{Vxlan}"), _end.Token);
        }
    }
}
