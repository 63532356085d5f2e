using System.Net.Sockets;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>IPv6 ingress and routes, across a plain pair and to a host behind NAT without an IPv6 default route. ip6tables drops forwarded packets by default.</summary>
public sealed class Ipv6TransitTests(Ipv6TransitTests.Sites sites) : NatTest(sites), IClassFixture<Ipv6TransitTests.Sites>
{
    private const int Edge = 1;
    private const int Neighbour = 2;
    private const int Home = 3;
    private const string Outside = "2001:db8:113::10";

    /// <summary>Listens where its argument says.</summary>
    private const string ShowClient = """
        mkdir -p /www/cgi-bin
        printf '#!/bin/sh\necho; echo $REMOTE_ADDR | tr -d "[]" | sed s/::ffff://\n' >/www/cgi-bin/client
        chmod +x /www/cgi-bin/client
        head -c 200000 /dev/urandom >/www/big
        exec httpd -f -p "$0" -h /www
        """;

    private static readonly string[] Labelled = ["--network", "none", "--label", $"meshnet.network={NatLab.Network}"];

    private readonly Func<Task> _prepare = sites.Prepare;

    public sealed class Sites() : SharedNatLab(3, "--underlay", "both", "--site", "home=3")
    {
        private Task? _prepared;

        public Task Prepare() => _prepared ??= Task.WhenAll(Nat.Lab.Hosts.Select(async host =>
        {
            _ = (await host.Exec("sh", "-ec", $"""
                sysctl -qw net.ipv6.conf.all.forwarding=1
                ip6tables -P FORWARD DROP
                [ {host.Number} != {Home} ] || ip -6 route del default
                echo 'meshnet.egress.meshnet-gwbridge-ipv6-subnet = "fd00:8::/64"' >>/etc/meshnet/meshnet.conf
                # The open hosts talk in clear, so that both kinds of hop are tested.
                echo 'meshnet.overlay.trusted-subnets = [192.0.2.0/24]' >>/etc/meshnet/meshnet.conf
                """)).Output;
            await Nat.Run("stop", host.Number, LabHost.MeshNetDaemon);
            await Nat.Run("start", host.Number, LabHost.MeshNetDaemon);
        }));
    }

    [LongFact]
    public async Task A_container_sees_the_client_on_every_hop_and_past_a_strict_reverse_path_filter()
    {
        await Serve(Neighbour, "near", 8000);
        await Serve(Home, "far", 8001);

        // firewalld's rule.
        Afterwards(() => Nat[Neighbour].Exec("nft", "delete table ip6 strict"));
        _ = (await Nat[Neighbour].Exec("nft", """
            table ip6 strict { chain prerouting { type filter hook prerouting priority 10; icmpv6 type 133-136 accept; fib saddr . mark . iif oif missing drop; }; }
            """)).Output;
        foreach ((int entry, int port) in new[] { (Neighbour, 8000), (Edge, 8000), (Edge, 8001) })
        {
            await Sees(entry, port, client => client == Outside);
            Assert.Equal("200000", (await Nat.Lab.Outside("sh", "-c", $"curl -sS -m 20 http://[{AddressOf(entry)}]:{port}/big | wc -c")).Output);
        }

        await Nat.Sees(Edge, Neighbour, "in clear", path => !path.Tunnelled);
        await Nat.Sees(Edge, Home, "through the tunnel", path => path.Tunnelled);

        // The container's own host, and the entry host itself, are proxied.
        foreach (int host in new[] { Neighbour, Edge })
        {
            Assert.StartsWith("24", (await Nat[host].Exec("curl", "-sS", "-m", "5", $"http://[{AddressOf(Edge)}]:8000/cgi-bin/client")).Output, StringComparison.Ordinal);
        }

        await KillDaemon(Edge);
        await KillDaemon(Home);
        Assert.Equal(Outside, (await Ask(Edge, 8001)).Output);
    }

    [LongFact]
    public async Task One_udp_socket_that_asks_through_two_hosts_is_seen_and_answered_through_each()
    {
        await _prepare();
        Afterwards(() => Nat[Home].Docker("rm", "-f", "game"));
        await Nat[Home].RunIdle("game", [.. Labelled, "--label", Nat.IngressOnAllHosts("8002:9000/udp")]);
        using Socket server = await NamespaceSocket.OpenUdp(await Nat[Home].NetworkNamespaceOf("game"), AddressFamily.InterNetworkV6);
        using Socket client = await NamespaceSocket.OpenUdp(Nat.Lab.OutsideNamespace, AddressFamily.InterNetworkV6);
        server.DualMode = true;
        server.Bind(new IPEndPoint(IPAddress.IPv6Any, 9000));

        // The flow starts out proxied. The first large datagram each way teaches its sender the path's MTU.
        foreach ((int host, int bytes) in new[] { (Edge, 100), (Neighbour, 101), (Edge, 4000) })
        {
            IPEndPoint entry = new(IPAddress.Parse(AddressOf(host)), 8002);
            await Eventually.Becomes($"{bytes} bytes return through {entry}", () => Echo(entry, new byte[bytes]), seen => seen == $"{Outside} {entry} {bytes}", NatLab.Timeout);
        }

        async Task<string> Echo(IPEndPoint entry, byte[] buffer)
        {
            using CancellationTokenSource limit = new(TimeSpan.FromSeconds(2));
            try
            {
                await client.SendToAsync(buffer, entry, limit.Token);
                SocketReceiveFromResult asked = await server.ReceiveFromAsync(buffer, entry, limit.Token);
                await server.SendToAsync(buffer.AsMemory(0, asked.ReceivedBytes), asked.RemoteEndPoint, limit.Token);
                SocketReceiveFromResult answered = await client.ReceiveFromAsync(buffer, entry, limit.Token);
                return $"{((IPEndPoint)asked.RemoteEndPoint).Address} {answered.RemoteEndPoint} {answered.ReceivedBytes}";
            }
            catch (OperationCanceledException)
            {
                return "lost";
            }
        }
    }

    [LongFact]
    public async Task A_late_reply_of_the_proxy_does_not_keep_a_udp_client_from_being_forwarded()
    {
        await _prepare();
        Afterwards(() => Nat[Home].Docker("rm", "-f", "late"));
        await Nat[Home].RunIdle("late", [.. Labelled, "--label", Nat.IngressOnAllHosts("8012:9000/udp")]);
        using Socket proxied = await NamespaceSocket.OpenUdp(await Nat[Home].NetworkNamespaceOf("late"), AddressFamily.InterNetwork);
        using Socket forwarded = await NamespaceSocket.OpenUdp(await Nat[Home].NetworkNamespaceOf("late"), AddressFamily.InterNetworkV6);
        using Socket early = await NamespaceSocket.OpenUdp(Nat.Lab.OutsideNamespace, AddressFamily.InterNetworkV6);
        using Socket later = await NamespaceSocket.OpenUdp(Nat.Lab.OutsideNamespace, AddressFamily.InterNetworkV6);
        IPEndPoint entry = new(IPAddress.Parse(AddressOf(Edge)), 8012);
        proxied.Bind(new IPEndPoint(IPAddress.Any, 9000));
        IPEndPoint proxy = await Arrives("the first client is proxied", early, entry, proxied);

        forwarded.DualMode = false;
        forwarded.Bind(new IPEndPoint(IPAddress.IPv6Any, 9000));
        await Arrives("a new client is forwarded", later, entry, forwarded);
        await Arrives("the proxy passes on a late reply", proxied, proxy, early);

        Assert.Equal(Outside, (await Arrives("the first client is forwarded", early, entry, forwarded)).Address.ToString());

        // Each step has datagrams of another length, so that it ignores those of an earlier one.
        static async Task<IPEndPoint> Arrives(string what, Socket sender, IPEndPoint to, Socket receiver)
        {
            (IPEndPoint? seen, _) = await Eventually.Becomes(what, Try, source => source is not null, NatLab.Timeout);
            return seen!;

            async Task<IPEndPoint?> Try()
            {
                await sender.SendToAsync(new byte[what.Length], to);
                return receiver.Poll(0, SelectMode.SelectRead) && await receiver.ReceiveFromAsync(new byte[100], receiver.LocalEndPoint!) is var got
                    && got.ReceivedBytes == what.Length ? (IPEndPoint)got.RemoteEndPoint : null;
            }
        }
    }

    [LongFact]
    public async Task Without_its_tables_a_host_gives_no_forwarded_client_to_its_own_programs()
    {
        await Serve(Neighbour, "hidden", 8014);
        await Sees(Edge, 8014, client => client == Outside);
        await KillDaemon(Neighbour);
        Afterwards(() => Nat[Neighbour].Exec("nft", "delete table ip6 wiretap"));
        _ = (await Nat[Neighbour].Exec("nft", """
            delete table ip6 meshnet_transit
            delete table ip6 meshnet_ingress
            table ip6 wiretap {
                chain arrived { type filter hook prerouting priority 0; tcp dport 8014 counter; }
                chain delivered { type filter hook input priority 0; tcp dport 8014 counter; }
            }
            """)).Output;

        (await Ask(Edge, 8014)).Complains("(28)");

        Assert.DoesNotContain("packets 0 ", await Counted("arrived"), StringComparison.Ordinal);
        Assert.Contains("packets 0 ", await Counted("delivered"), StringComparison.Ordinal);

        async Task<string> Counted(string chain) =>
            (await Nat[Neighbour].Exec("nft", $"list chain ip6 wiretap {chain}")).Output;
    }

    [LongFact]
    public async Task What_the_kernel_cannot_forward_is_proxied()
    {
        await Serve(Neighbour, "old", 8003, "0.0.0.0:80");
        await Serve(Neighbour, "new", 8004);
        await Sees(Edge, 8004, client => client == Outside);
        Assert.StartsWith("24", (await Ask(Edge, 8003)).Output, StringComparison.Ordinal);

        (int Host, string Break, string Mend)[] obstacles =
        [
            (Neighbour, "nft 'table ip6 closed { chain forward { type filter hook forward priority 0; policy drop; }; }'", "nft delete table ip6 closed"),
            (Edge, "sysctl -qw net.ipv6.conf.all.forwarding=0", "sysctl -qw net.ipv6.conf.all.forwarding=1"),
        ];
        foreach ((int host, string breaking, string mend) in obstacles)
        {
            Afterwards(() => Nat[host].Exec("sh", "-c", mend));
            _ = (await Nat[host].Exec("sh", "-ec", breaking)).Output;
            await Sees(Edge, 8004, client => client.StartsWith("24", StringComparison.Ordinal));
            await Eventually.Prints(
                "status says why", () => Nat[host].MeshNet("status"), text => text.Contains("hides the addresses of IPv6 clients", StringComparison.Ordinal), NatLab.Timeout);
            _ = (await Nat[host].Exec("sh", "-ec", mend)).Output;
            await Sees(Edge, 8004, client => client == Outside);
        }
    }

    [LongFact]
    public async Task A_host_whose_path_is_too_narrow_for_ipv6_costs_no_container_its_clients_addresses()
    {
        await Serve(Neighbour, "broad", 8006);
        await Serve(Home, "narrow", 8007);
        Afterwards(() => Nat.Run("site", "home", "mtu", 1500));

        await Nat.Run("site", "home", "mtu", 1380);

        await Eventually.Prints(
            "the transit link follows the path",
            () => Nat[Edge].Exec("ip", "link", "show", "mnt1"),
            link => link.Contains("mtu 12", StringComparison.Ordinal),
            NatLab.Timeout * 3);
        foreach (int port in new[] { 8006, 8007 })
        {
            await Sees(Edge, port, client => client == Outside);
            string download = $"curl -sS -m 5 http://[{AddressOf(Edge)}]:{port}/big | wc -c";
            await Eventually.Prints(
                "a large file arrives", () => Nat.Lab.Outside("sh", "-c", download), size => size == "200000", NatLab.Timeout);
        }
    }

    [LongFact]
    public async Task A_routed_network_is_reached_across_the_tunnel()
    {
        await _prepare();
        await Nat.CreateNetwork(Home, "routed", "--ipv6", "-o", "mode=routed", "--subnet", "10.81.0.0/24", "--subnet", "fd00:81::/64");
        Afterwards(() => Nat[Home].Exec("sh", "-ec", "docker rm -f printer; docker network rm routed"));
        _ = (await Nat[Home].Docker(
            "run", "-d", "--name", "printer", "--network", "routed", "--ip", "10.81.0.9",
            "--label", Nat.IngressOnAllHosts("8005:80"), "lab", "sh", "-ec", ShowClient, "80")).Output;
        const string Page = "http://[fd00:81::9]/cgi-bin/client";

        await Eventually.Prints(
            "a host reaches it", () => Nat[Edge].Exec("curl", "-sS", "-m", "2", Page), client => client.StartsWith("fd6d:6573:686e:", StringComparison.Ordinal), NatLab.Timeout);
        _ = (await Nat.Lab.Router("ip", "-6", "route", "add", "fd00:81::/64", "via", AddressOf(Edge))).Output;
        Assert.Equal(Outside, (await Nat.Lab.Outside("curl", "-sS", "-m", "5", Page)).Output);
        Assert.Equal("200000", (await Nat.Lab.Outside("sh", "-c", "curl -sS -m 20 http://[fd00:81::9]/big | wc -c")).Output);
        await Sees(Edge, 8005, client => client == Outside);
    }

    private static string AddressOf(int host) => $"2001:db8:205::{9 + host}";

    private Task<CommandResult> Ask(int entry, int port) => Nat.Lab.Outside("curl", "-sS", "-m", "2", $"http://[{AddressOf(entry)}]:{port}/cgi-bin/client");

    private Task<string> Sees(int entry, int port, Func<string, bool> isClient) =>
        Eventually.Prints($"port {port} of host {entry} shows the expected client", () => Ask(entry, port), isClient, NatLab.Timeout);

    private async Task Serve(int host, string name, int port, string listen = "80")
    {
        await _prepare();
        Afterwards(() => Nat[host].Docker("rm", "-f", name));
        string[] options = [.. Labelled, "--label", Nat.IngressOnAllHosts($"{port}:80")];
        _ = (await Nat[host].Docker(["run", "-d", "--name", name, .. options, "lab", "sh", "-ec", ShowClient, listen]))
            .Output;
    }
}
