using System.Net.Sockets;
using System.Text;
using MeshNet.Lab.Tests.Nat;

namespace MeshNet.Lab.Tests.Edges;

/// <summary>
/// The lab's edge has no rules, and routes the home's addresses into the tunnel of one host. Its probes are datagrams,
/// because those arrive even where no reply would return.
/// </summary>
public sealed class EdgeBoundaryTests(EdgeSites sites) : EdgeTest(sites), IDisposable
{
    private const int Entry = 2;
    private const int Second = 3;
    private const int NearPort = 9002;
    private const int FarPort = 9003;
    private const int HostsOnlyPort = 9004;
    private const int ClosedPort = 9005;
    private const int GossipPort = 7947;
    private const int ClientPort = 7950;
    private const string Visitor = "203.0.113.99";

    private static readonly string[] s_sources = [Visitor, "192.168.1.77", "10.9.9.9", "100.64.0.9", "240.0.0.9"];

    /// <summary>The last three are the edge's ports for each host's WireGuard clients.</summary>
    private static readonly int[] s_ports =
        [NearPort, FarPort, HostsOnlyPort, ClosedPort, GossipPort, ClientPort, 7952, 7953, 7954];

    private readonly List<(string Name, Socket Socket)> _listeners = [];
    private readonly List<Socket> _senders = [];
    private string[] _targets = [];
    private string _tunnel = "";

    public void Dispose() =>
        _senders.Concat(_listeners.Select(one => one.Socket)).ToList().ForEach(socket => socket.Dispose());

    [LongFact]
    public async Task The_edge_reaches_only_its_ports_whatever_happens_at_home()
    {
        await Prepare();
        await ReachesOnly(NearPort, FarPort);
        Assert.False((await Server.Exec("ping", "-c", "1", "-W", "1", "-I", Visitor, _tunnel)).Ok);

        await Nat.Run("stop", Entry, LabHost.MeshNetDaemon, "KILL");
        await Nat.Run("stop", Second, LabHost.MeshNetDaemon, "KILL");
        await ReachesOnly(NearPort, FarPort);

        // Without the ingress table, Docker's published port of the same number would take the packets.
        await Shell(Nat[Second], "nft delete table ip meshnet_ingress; conntrack --flush");
        await ReachesOnly(NearPort);
        await Shell(Nat[Second], "nft flush ruleset");
        await ReachesOnly(NearPort);
        await Shell(Nat[Entry], "nft flush ruleset");
        await ReachesOnly();
        await Nat.Run("start", Entry, LabHost.MeshNetDaemon);
        await Nat.Run("start", Second, LabHost.MeshNetDaemon);
        await ReachesOnly(NearPort, FarPort);

        await Nat.Run("crash", Entry);
        Task boot = Nat.Run("boot", Entry);
        await Eventually.Becomes("the host boots", Probe, _ => boot.IsCompleted, 3 * NatLab.Timeout);
        await boot;
        await ReachesOnly(FarPort);

        await Nat.Run("stop", Entry, LabHost.MeshNetDaemon, "KILL");
        (await Nat[Second].MeshNet("edge", "rm", "cloud")).Complains("not confirmed by docker-node2");
        await Nat.Run("crash", Second);
        await Nat.Run("start", Entry, LabHost.MeshNetDaemon);
        await Eventually.Becomes(
            "the host that missed the removal ends its tunnel",
            () => Shell(Nat[Entry], "ip link; ls /run/meshnet/netns; nft list tables"),
            state => !state.Contains("mnte", StringComparison.Ordinal)
                && !state.Contains("mnwge", StringComparison.Ordinal)
                && !state.Contains("meshnet_edges", StringComparison.Ordinal),
            NatLab.Timeout);
        await Nat.Run("boot", Second);
    }

    private async Task Prepare()
    {
        const string Addresses = "ip -4 -o address | awk '$2 != \"lo\" { sub(\"/.*\", \"\", $4); print $4 }'";
        await AddEdge();
        await Serve(Entry, "near", $"ingress={NearPort}/udp@cloud,{HostsOnlyPort}/udp");
        await Serve(Second, "far", $"ingress={FarPort}/udp@cloud");
        await Nat.Serve(Second, "published", "-p", $"{FarPort}:{FarPort}/udp");
        await Listen("near", await Nat[Entry].NetworkNamespaceOf("near"), NearPort, HostsOnlyPort, ClosedPort);
        await Listen("far", await Nat[Second].NetworkNamespaceOf("far"), FarPort, ClosedPort);
        await Listen("published", await Nat[Second].NetworkNamespaceOf("published"), FarPort);

        // A raw socket gets every datagram that is delivered to the host, also those for the daemon's ports.
        foreach (int host in Home)
        {
            _listeners.Add((Nat[host].Name, await NamespaceSocket.OpenRawUdp(Nat[host].NetworkNamespace)));
        }

        _tunnel = await TunnelAddressOf(Entry);
        string[] lists = await Task.WhenAll(
            Shell(Nat[Entry], Addresses),
            Shell(Nat[Second], Addresses),
            Shell(Nat[Entry], $"docker exec near {Addresses}"),
            InTunnel(Entry, Addresses));
        _targets = [.. lists.SelectMany(list => list.Split('\n')).Distinct()];
        await Shell(Server, $"""
            nft flush ruleset
            wg set cloud peer $(wg show cloud allowed-ips | grep -F {_tunnel}/ | cut -f 1) allowed-ips 0.0.0.0/0
            for source in {string.Join(' ', s_sources)}; do ip address add $source dev lo; done
            for target in {string.Join(' ', _targets)}; do ip route replace $target dev cloud table local; done
            """);
        foreach (string source in s_sources)
        {
            _senders.Add(await NamespaceSocket.OpenUdp(Server.NetworkNamespace));
            _senders[^1].Bind(new IPEndPoint(IPAddress.Parse(source), 0));
        }
    }

    private async Task Listen(string name, string inside, params int[] ports)
    {
        foreach (int port in ports)
        {
            _listeners.Add((name, await NamespaceSocket.OpenUdp(inside)));
            _listeners[^1].Socket.Bind(new IPEndPoint(IPAddress.Any, port));
        }
    }

    /// <summary>Ten rounds must have this result, so that no probe is merely late.</summary>
    private async Task ReachesOnly(params int[] ports)
    {
        // A new source port makes new flows, while those of the earlier senders stay in conntrack.
        _senders.Add(await NamespaceSocket.OpenUdp(Server.NetworkNamespace));
        _senders[^1].Bind(new IPEndPoint(IPAddress.Parse(Visitor), 0));
        string expected = string.Join(' ', ports);
        int rounds = 0;
        await Eventually.Becomes(
            $"only [{expected}] are reached", Probe, seen => seen == expected && ++rounds == 10, NatLab.Timeout);
    }

    /// <summary>Sends from every source to every target and port, and fails if a forbidden probe has arrived.</summary>
    /// <returns>The edge's own ports at which probes have arrived since the last call.</returns>
    private async Task<string> Probe()
    {
        IEnumerable<(Socket, IPEndPoint)> probes =
            from sender in _senders
            from target in _targets
            from port in s_ports
            select (sender, new IPEndPoint(IPAddress.Parse(target), port));
        foreach ((Socket sender, IPEndPoint target) in probes)
        {
            IPAddress source = ((IPEndPoint)sender.LocalEndPoint!).Address;
            await sender.SendToAsync(Encoding.ASCII.GetBytes($"probe {source} > {target}"), target);
        }

        SortedSet<string> arrived =
            [.. _listeners.SelectMany(one => Read(one.Socket), (one, text) => $"{one.Name}: {text}")];
        Assert.Empty(arrived.Except([Allowed("near", NearPort), Allowed("far", FarPort)]));
        return string.Join(' ', arrived.Select(text => text.Split(':')[^1]).Order(StringComparer.Ordinal));

        string Allowed(string container, int port) => $"{container}: probe {Visitor} > {_tunnel}:{port}";
    }

    private static IEnumerable<string> Read(Socket listener)
    {
        const int IpAndUdpHeaders = 28;
        byte[] packet = new byte[ushort.MaxValue];
        int start = listener.SocketType == SocketType.Raw ? IpAndUdpHeaders : 0;
        while (listener.Available > 0)
        {
            string text = Encoding.ASCII.GetString(packet.AsSpan(start..listener.Receive(packet)));
            if (text.StartsWith("probe ", StringComparison.Ordinal))
            {
                yield return text;
            }
        }
    }
}
