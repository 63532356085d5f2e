using MeshNet.Hosting.Transport;

namespace MeshNet.Node.Tests.Transport;

/// <summary>Datagrams for a host that does not answer ARP wait in the kernel, and count against the socket's send buffer meanwhile.</summary>
public sealed class AbsentHostTests : IDisposable
{
    private const int AbsentHosts = 20;
    private const int DatagramsPerHost = 200;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    private readonly TestNamespace _host = new("absent");

    public AbsentHostTests()
    {
        _host.Execute("ip", "link", "set", "lo", "up");
        _host.Execute("ip", "link", "add", "lan", "up", "type", "veth", "peer", "name", "nobody");
        _host.Execute("ip", "link", "set", "nobody", "up");
        _host.Execute("ip", "address", "add", "192.0.2.1/24", "dev", "lan");
        // In milliseconds: ARP does not give up while the test runs.
        _host.Execute("ip", "ntable", "change", "name", "arp_cache", "dev", "lan", "retrans", "60000");
    }

    public void Dispose() => _host.Dispose();

    [PrivilegedFact]
    public async Task A_host_that_is_there_is_reached_while_datagrams_wait_for_absent_ones()
    {
        await using SocketPacketNetwork network = Open(new() { Listen = new(IPAddress.Any, 0) });
        using Socket peer = _host.Namespace.CreateSocket(AddressFamily.InterNetwork, SocketType.Dgram);
        peer.Bind(new IPEndPoint(IPAddress.Loopback, 0));

        await SendToAbsentHosts(network);
        network.SendDatagram((IPEndPoint)peer.LocalEndPoint!, new byte[3]);

        Assert.Equal(3, await peer.ReceiveAsync(new byte[8]).WaitAsync(Timeout));
    }

    [PrivilegedFact]
    public async Task A_full_send_buffer_drops_and_counts_datagrams_instead_of_blocking()
    {
        await using SocketPacketNetwork network = Open(new() { Listen = new(IPAddress.Any, 0), SendBufferBytes = 64 * 1024 });

        await SendToAbsentHosts(network);

        Assert.InRange(network.Status.DatagramsRefused, 1, AbsentHosts * DatagramsPerHost);
    }

    private static Task SendToAbsentHosts(SocketPacketNetwork network) => Task.Run(() =>
    {
        for (int sent = 0; sent < AbsentHosts * DatagramsPerHost; sent++)
        {
            network.SendDatagram(new(IPAddress.Parse($"192.0.2.{10 + (sent % AbsentHosts)}"), 7946), new byte[1200]);
        }
    }).WaitAsync(Timeout);

    private SocketPacketNetwork Open(PacketNetworkOptions options) => _host.Namespace.Run(() => new SocketPacketNetwork(options));
}
