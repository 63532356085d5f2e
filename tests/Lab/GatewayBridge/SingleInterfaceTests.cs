using System.Net.Sockets;
using MeshNet.Lab.Tests.Nat;

namespace MeshNet.Lab.Tests;

/// <summary>What the comparison with Docker's bridge cannot show of single-interface networks.</summary>
public sealed class SingleInterfaceTests(SingleInterfaceTests.Sites sites)
    : NatTest(sites), IClassFixture<SingleInterfaceTests.Sites>
{
    private const int Edge = 1;
    private const int Home = 2;
    private const string Whoami = "curl -sS -m 3 203.0.113.10/cgi-bin/address";
    private const string OneInterface = "meshnet --ipam-driver meshnet -o single-interface=true";

    public sealed class Sites() : SharedNatLab(2, "--site", "home=2", "--underlay", "both");

    [Fact]
    public async Task One_interface_carries_everything_also_without_the_daemon()
    {
        await Create("solo", "-o", "encrypted");
        string ports = Nat.IngressOnAllHosts($"{IngressFlows.Ports(8000)},8001:80");
        await Serve(Home, "blog", "--network", "solo", "-l", ports);
        await Serve(Edge, "wiki", "--network", "solo", "-p", "8002:80", "--add-host", "host.docker.internal:host-gateway");
        await Serve(Edge, "mail", "--network", "none", "-l", "meshnet.network=solo", "-l", "meshnet.publish=8003:80");
        await Answers(8001, "blog");
        await Answers(8003, "mail");
        await Nat.Fetches(Edge, "wiki", "blog");
        using IngressFlows flows = await IngressFlows.Open(Nat.Lab, Nat[Edge], Nat[Home], "blog", 8000);
        Assert.Equal("wiki", await Shell(Edge, "curl -sS -m 3 http://[::1]:8002"));

        await Task.WhenAll(KillDaemon(Edge), KillDaemon(Home));
        await Works();
        await Task.WhenAll(Nat.Run("start", Edge, "meshnet"), Nat.Run("start", Home, "meshnet"));
        await Shows(Edge, "meshnet status", "wiki 80/tcp -> ");
        await Works();

        async Task Works()
        {
            await flows.Carry();
            await Answers(8002, "wiki");
            Assert.Equal("wiki", await Shell(Edge, "docker exec wiki curl -sS -m 3 host.docker.internal:8002"));
            foreach (string name in new[] { "wiki", "mail" })
            {
                Assert.Equal("eth0\nlo", await Shell(Edge, $"docker exec {name} ls /sys/class/net"));
                Assert.Equal(Nat[Edge].Address, await Shell(Edge, $"docker exec {name} {Whoami}"));
            }
        }
    }

    [Fact]
    public async Task Tcp_passes_the_gateway_without_conntrack_and_survives_the_loss_of_the_fast_path()
    {
        await Create("quick");
        await Serve(Edge, "app", "--network", "quick", "-l", Nat.IngressOnAllHosts(IngressFlows.Ports(8060)));
        await Serve(Edge, "site", "--network", "quick", "-p", "8050:80");
        await Answers(8050, "site");
        using IngressFlows early = await IngressFlows.Open(Nat.Lab, Nat[Edge], Nat[Edge], "app", 8060);

        // The request does not fit this route, and the host's "fragmentation needed" must reach the container.
        Afterwards(() => Shell(Edge, "ip route delete 203.0.113.10"));
        await Shell(Edge, "ip route add $(ip -o route get 203.0.113.10 | cut -d' ' -f1-5) mtu 1000");
        await Shell(Edge, $"docker exec site {Whoami} -H 'X: {new string('x', 1300)}'");
        Assert.Equal("", await TrackedConnections());

        await Restart("off");
        await early.Carry();
        Assert.NotEqual("", await TrackedConnections());

        // Conntrack misses these packets, and then takes the later ones for invalid.
        await Restart("auto");
        await Eventually.Becomes(
            "a new connection is not tracked",
            async () =>
            {
                await InOverlays("conntrack -D -p tcp --dport 80 || true");
                await Answers(8050, "site");
                return await InOverlays("conntrack -L -p tcp --dport 80");
            },
            tracked => tracked == "",
            TimeSpan.FromSeconds(45));
        await early.Carry();
        await Restart("off");
        await early.Carry();
        await Restart("auto");

        Task<string> TrackedConnections() => InOverlays("conntrack -L -p tcp | sed -n /=203.0.113.10/p");

        Task<string> InOverlays(string script) =>
            Shell(Edge, $"for ns in /run/meshnet/netns/[0-9a-f]*; do nsenter --net=$ns sh -c '{script}'; done");

        async Task Restart(string fastPath)
        {
            await Nat.Set(Edge, $"driver.fast-path = {fastPath}");
            await Nat.Run("stop", Edge, "meshnet");
            await Nat.Run("start", Edge, "meshnet");
            await Shows(Edge, "meshnet trace site app", fastPath == "off" ? "over the bridge" : "eBPF fast path");
        }
    }

    [Fact]
    public async Task Ports_are_reserved_and_follow_the_container_through_its_networks()
    {
        await Create("front");
        await Create("back");
        await Serve(Edge, "shop", "--network", "front", "-p", "8010:80");
        await Serve(Edge, "next", "--network", "front", "-p", "8010-8011:80");
        await Answers(8011, "next");
        foreach (string network in new[] { "front", "bridge" })
        {
            (await Nat[Edge].Docker("run", "--rm", "--network", network, "-p", "8010:80", "lab", "true")).Complains("8010");
        }

        foreach (string step in new[] { "connect back", "disconnect front", "connect bridge", "disconnect back" })
        {
            await Shell(Edge, $"docker network {step} shop");
            await Answers(8010, "shop");
            Assert.Equal(Nat[Edge].Address, await Shell(Edge, $"docker exec shop {Whoami}"));
        }
    }

    [Fact]
    public async Task The_gateway_bypasses_no_policy_no_list_and_no_other_network()
    {
        await Create("guarded");
        await Create("other");
        await Serve(Home, "vault", "--network", "guarded", "-l", "meshnet.allow=from:friend");
        await Serve(Home, "friend", "--network", "guarded", "-l", $"meshnet.egress=internet@{Nat[Edge].Name}");
        await Nat.Fetches(Home, "friend", "vault");
        string vault = await Nat[Home].AddressOf("vault", "guarded");
        string detour = $"ip route add {vault} via $(ip route | grep default | cut -d' ' -f3); curl -sS -m 2 {vault}";
        foreach (string network in new[] { "guarded", "other" })
        {
            CommandResult call = await Nat[Home].Docker(
                "run", "--rm", "--network", network, "--cap-add", "NET_ADMIN", "lab", "sh", "-ec", detour);
            call.Complains("curl: (");
        }

        await Shell(Home, $"docker run --rm --network other -l meshnet.egress=internet lab {Whoami}");
        string refused = $"docker run --rm --network other -l meshnet.egress=none lab {Whoami}";
        (await Nat[Home].Exec("sh", "-c", refused)).Complains("(7)");
        await Nat.Set(Edge, "egress.exit-for = [internet]");
        await Nat.Run("stop", Edge, "meshnet");
        await Nat.Run("start", Edge, "meshnet");
        await Shows(Home, $"docker exec friend {Whoami}", Nat[Edge].Address);
    }

    [Fact]
    public async Task Ipv6_leaves_and_two_interfaces_get_notices()
    {
        await Shell(Edge, "sysctl -w net.ipv6.conf.all.forwarding=1");
        await Create("six", "--ipv6");
        await Nat.CreateNetwork(Edge, "two", "--ipv6");
        Afterwards(() => Nat[Edge].Docker("rm", "-f", "named"));

        // BusyBox's httpd binds only to a numeric address.
        const string AtHostname = "set -- $(hostname -i); httpd -f -p $1:80";
        await Shell(Edge, $"docker run -d --name named --network two -p 8021:80 lab sh -c '{AtHostname}'");
        await Serve(Edge, "chat", "--network", "six", "-p", "8020:80", "--expose=81", "-P", "-l=traefik.enable=true");

        await Shell(Edge, "docker exec chat ping -c 1 -W 5 2001:db8:113::10");

        // The first reply does not fit the overlay, and the gateway's "packet too big" must reach its sender.
        await Shell(Edge, "docker exec chat ping -c 2 -W 5 -s 3000 2001:db8:113::10");
        Assert.Equal("chat", (await Nat.Lab.Outside("curl", "-sS", "-m", "5", "http://[2001:db8:205::10]:8020")).Output);
        await Shows(Edge, "meshnet status", "container named listens on 80/tcp only at its address on network two");
        await Shows(Edge, "meshnet status", "container chat has a random host port");
        await Shows(Edge, "meshnet status", "finds no port for container chat");
        await Shows(Edge, "meshnet status", "IPv6 cannot leave network two");
        await Shows(Edge, "! meshnet trace named [2001:db8:113::10]:80 2>&1", "[ipv6-without-egress]");
    }

    [Fact]
    public async Task A_port_at_the_loopback_is_closed_to_a_neighbour()
    {
        await Create("inner");
        await Serve(Edge, "db", "--network", "inner", "-p", "127.0.0.1:8040:80", "-p", "8041:80");
        Afterwards(() => Shell(Edge, "ip netns delete lan"));
        await Shell(Edge, """
            ip netns add lan
            ip link add lan0 up type veth peer eth0 netns lan
            ip address add 192.168.77.1/24 dev lan0
            ip -n lan address add 192.168.77.2/24 dev eth0
            ip -n lan link set eth0 up
            ip -n lan route add default via 192.168.77.1
            ip netns exec lan sysctl -w net.ipv4.conf.eth0.route_localnet=1
            """);

        await Shows(Edge, "curl -sS -m 3 127.0.0.1:8040", "db");
        Assert.Equal("db", await Shell(Edge, "ip netns exec lan curl -sS -m 3 192.168.77.1:8041"));
        (await Nat[Edge].Exec("sh", "-c", "ip netns exec lan curl -sS -m 1 127.0.0.1:8040")).Complains("(28)");
    }

    [Fact]
    public async Task A_list_holds_while_docker_replaces_the_interface_by_its_gateway_link()
    {
        await Create("brief");
        Afterwards(() => Nat[Edge].Docker("rm", "-f", "noisy"));
        string options = "--name noisy --network brief -l 'meshnet.egress=internet tcp/80'";
        await Shell(Edge, $"docker run -d {options} lab sleep 1000; docker network connect {NatLab.Network} noisy");

        string report = await Shell(Edge, """
            process=$(docker inspect -f '{{.State.Pid}}' noisy)
            nsenter -n -t $process timeout -s INT 60 stdbuf -oL ping -q -i 0.002 203.0.113.10 >/run/pings &
            timeout 20 sh -c 'until grep -q PING /run/pings; do :; done'
            docker network disconnect brief noisy
            docker exec noisy curl -sS -m 5 203.0.113.10/cgi-bin/address
            kill -ALRM $!
            wait
            cat /run/pings
            """);

        Assert.Matches(@"[1-9]\d* packets transmitted, 0 received", report);
    }

    /// <summary>Docker gives the default route to the network whose name sorts first.</summary>
    [Fact]
    public async Task A_connection_survives_when_the_default_route_moves_and_a_tunnel_keeps_its_traffic()
    {
        await Create("zfirst");
        await Create("msecond");
        await Shell(Edge, "docker network create abridge");
        await Serve(Edge, "mover", "--network", "zfirst");
        Afterwards(() => Nat[Edge].Exec("sh", "-c", "docker rm -f mover; docker network rm abridge"));
        string inside = await Nat[Edge].NetworkNamespaceOf("mover");
        string former = await Nat[Edge].AddressOf("mover", "zfirst");
        foreach (string network in new[] { "msecond", "abridge" })
        {
            using Socket open = await NamespaceSocket.OpenTcp(inside);
            await open.ConnectAsync(IPAddress.Parse("203.0.113.10"), 80);
            await Shell(Edge, $"docker network connect {network} mover");
            string source = await Nat[Edge].AddressOf("mover", network);
            await Shows(Edge, "docker exec mover ip route get 203.0.113.10", source);

            await open.SendAsync("GET /cgi-bin/address HTTP/1.0\r\n\r\n"u8.ToArray());

            using StreamReader reply = new(new NetworkStream(open));
            string page = await reply.ReadToEndAsync().WaitAsync(NatLab.Timeout);
            Assert.Contains(Nat[Edge].Address, page, StringComparison.Ordinal);
            Assert.Equal(Nat[Edge].Address, await Shell(Edge, $"docker exec mover {Whoami}"));
        }

        string[] ping = ["ping", "-c1", "-W2", "-I", former, "203.0.113.10"];
        Assert.True((await Nat[Edge].In("mover", ping)).Ok);
        string ip = "nsenter -n -t $(docker inspect -f '{{.State.Pid}}' mover) ip";
        await Shell(Edge, $"{ip} link add tunnel up type bridge; {ip} route add 128.0.0.0/1 dev tunnel");
        Assert.False((await Nat[Edge].In("mover", ping)).Ok);
        await Shell(Edge, $"{ip} link delete tunnel; {ip} route delete default");
        Assert.False((await Nat[Edge].In("mover", ping)).Ok);
    }

    [Theory]
    [InlineData("bridge", "docker")]
    [InlineData(OneInterface, "docker")]
    [InlineData(OneInterface, "meshnet")]
    public async Task Connections_through_the_second_interface_survive_a_connect(string driver, string gateway)
    {
        if (gateway != "docker")
        {
            Afterwards(() => Restart(Edge, "egress.gateway = docker"));
            await Restart(Edge, $"egress.gateway = {gateway}");
        }

        string network = $"{driver.Split(' ')[0]}-{gateway}";
        await Nat.CreateNetwork(Edge, $"two{network}");
        await Shell(Edge, $"docker network create -d {driver} {network}");
        await Serve(Edge, "mover", "--network", $"two{network}");
        Afterwards(() => Nat[Edge].Exec("sh", "-c", $"docker rm -f mover; docker network rm {network}"));
        string inside = await Nat[Edge].NetworkNamespaceOf("mover");
        await Shows(Edge, $"docker exec mover {Whoami}", Nat[Edge].Address);
        using Socket listener = await NamespaceSocket.OpenTcp(Nat[Edge].NetworkNamespace);
        listener.Bind(new IPEndPoint(IPAddress.Parse(Nat[Edge].Address), 0));
        listener.Listen();
        using Socket toHost = await NamespaceSocket.OpenTcp(inside);
        await toHost.ConnectAsync(listener.LocalEndPoint!);
        using Socket atHost = await listener.AcceptAsync();
        using Socket toOutside = await NamespaceSocket.OpenTcp(inside);
        await toOutside.ConnectAsync(IPAddress.Parse("203.0.113.10"), 80);

        await Shell(Edge, $"docker network connect {network} mover");

        string source = await Nat[Edge].AddressOf("mover", network);
        await Shows(Edge, "docker exec mover ip route get 203.0.113.10", source);
        await atHost.SendAsync("the server speaks first"u8.ToArray());
        Assert.NotEqual(0, await toHost.ReceiveAsync(new byte[100]).WaitAsync(NatLab.Timeout));
        await toOutside.SendAsync("GET /cgi-bin/address HTTP/1.0\r\n\r\n"u8.ToArray());
        using StreamReader reply = new(new NetworkStream(toOutside));
        string page = await reply.ReadToEndAsync().WaitAsync(NatLab.Timeout);
        Assert.Contains(Nat[Edge].Address, page, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Drops_that_go_on_fail_the_check()
    {
        await Create("steady");
        await Serve(Edge, "floater", "--network", "steady", "--cap-add", "NET_ADMIN");
        await Shell(Edge, "docker exec floater ip address add 10.255.0.9/32 dev eth0");

        await Shell(Edge, "docker exec -d floater ping -i 0.2 -I 10.255.0.9 203.0.113.10");

        await Eventually.Becomes(
            "the check fails",
            () => Nat[Edge].MeshNet("status", "--check"),
            check => !check.Ok && check.Stdout.Contains("spoofed-frames-dropped", StringComparison.Ordinal),
            TimeSpan.FromSeconds(20));
        await Shell(Edge, "docker rm -f floater");
        await Eventually.Prints(
            "the check passes", () => Nat[Edge].MeshNet("status", "--check"), _ => true, NatLab.Timeout);
    }

    /// <summary>Three times, because the periodic pass, which comes every 30 s, may happen to be due once.</summary>
    [Fact]
    public async Task A_deleted_gateway_bridge_or_link_is_back_at_once()
    {
        await Create("mended");
        await Serve(Edge, "caller", "--network", "mended");
        const string Link = "$(ip -o link | grep -o 'mng[0-9a-f]*')";

        foreach (string link in new[] { "mn_gwbridge", Link, "mn_gwbridge" })
        {
            await Shell(Edge, $"for link in {link}; do ip link delete $link; done");
            await Eventually.Prints(
                $"{link} is back",
                () => Nat[Edge].In("caller", "ping", "-c1", "-W1", "203.0.113.10"),
                _ => true,
                TimeSpan.FromSeconds(5));
        }
    }

    private Task Create(string name, params string[] options) =>
        Nat.CreateNetwork(Edge, name, ["-o", "single-interface=true", .. options]);

    private Task Serve(int host, string name, params string[] options)
    {
        Afterwards(() => Nat[host].Docker("rm", "-f", name));
        return Nat.Serve(host, name, options);
    }

    private async Task<string> Shell(int host, string script) => (await Nat[host].Exec("sh", "-ec", script)).Output;

    private Task<string> Shows(int host, string script, string text) => Eventually.Prints(
        script, () => Nat[host].Exec("sh", "-c", script), all => all.Contains(text, StringComparison.Ordinal), NatLab.Timeout);

    private Task<string> Answers(int port, string page) => Eventually.Prints(
        $"port {port}", () => Nat.Lab.Outside("curl", "-sS", "-m", "3", $"{Nat[Edge].Address}:{port}"), got => got == page, NatLab.Timeout);
}
