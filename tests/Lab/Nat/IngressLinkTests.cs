using System.Net.Sockets;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>Ingress to a container at home, while other programs change its host and its networks.</summary>
public sealed class IngressLinkTests(IngressLinkTests.Sites sites) : NatTest(sites), IClassFixture<IngressLinkTests.Sites>
{
    private const int Edge = 1;
    private const int Home = 2;

    public sealed class Sites() : SharedNatLab(2, "--site", "home=2");

    [Fact]
    public async Task Connections_outlive_the_start_of_vpns_and_the_host_has_no_routing_rule()
    {
        using IngressFlows flows = await Serve("blog", 8000);
        Assert.Equal(3, (await Nat[Home].Exec("ip", "rule")).Lines.Length);
        Afterwards(() => Nat.Run("neighbour", Home, "stop", "tailscale", "vpn", "rp-filter"));

        await Nat.Run("neighbour", Home, "start", "rp-filter", "vpn", "tailscale");

        await Nat.Talk(Edge, Home);
        await flows.Carry();
        await Nat.Run("neighbour", Home, "check");
        using IngressFlows later = await Serve("wiki", 8002);
    }

    [Fact]
    public async Task Ports_follow_a_network_connect_and_the_container_calls_itself_from_any_bridge()
    {
        Afterwards(() => Nat[Home].Docker("network", "rm", "pods"));
        using IngressFlows flows = await Serve("shop", 8004);
        await Shell(Home, "docker network create -o com.docker.network.bridge.name=podman0 pods");
        foreach (string verb in new[] { "connect", "disconnect" })
        {
            await Shell(Home, $"docker network {verb} pods shop");

            // Docker replaces the interface, which ends open connections as it ends those of published ports.
            Assert.Equal("shop", (await Get(8005)).Output);
            Assert.Equal("shop", await Shell(Home, "docker exec shop curl -sS -m 5 192.168.1.10:8005"));
        }
    }

    /// <summary>A resync every 10 s could not answer five clients in a row within their 3 s.</summary>
    [Fact]
    public async Task A_client_is_answered_after_udev_has_reset_the_transit_links_filter()
    {
        using IngressFlows flows = await Serve("news", 8012);
        for (int reset = 0; reset < 5; reset++)
        {
            await Shell(Home, "sysctl -w net.ipv4.conf.mnt1.rp_filter=1");

            Assert.Equal("news", (await Get(8013)).Output);
        }
    }

    [Fact]
    public async Task A_ban_on_the_containers_host_applies_to_forwarded_clients()
    {
        const string Ban = "DOCKER-USER -s 203.0.113.10 -p tcp -m conntrack --ctorigdstport 8007 -j REJECT";
        using IngressFlows flows = await Serve("mail", 8006);
        Afterwards(() => Shell(Home, $"iptables -D {Ban}"));

        await Shell(Home, $"iptables -I {Ban}");

        (await Get(8007)).Complains("Failed to connect");
    }

    [Theory]
    [InlineData(Home, 8014)]
    [InlineData(Edge, 8016)]
    public async Task Rules_like_those_of_ufw_docker_close_the_port_on_either_host(int host, int port)
    {
        using IngressFlows flows = await Serve($"chat{port}", port);
        Afterwards(() => Shell(host, "iptables -F DOCKER-USER; iptables -A DOCKER-USER -j RETURN"));

        await Shell(host, """
            for subnet in 10.0.0.0/8 172.16.0.0/12 192.168.0.0/16; do
              iptables -I DOCKER-USER -d $subnet -m conntrack --ctstate NEW -j REJECT
            done
            for subnet in 10.0.0.0/8 172.16.0.0/12 192.168.0.0/16; do iptables -I DOCKER-USER -s $subnet -j RETURN; done
            """);

        (await Get(port + 1)).Complains("Failed to connect");
        await flows.Carry();
        Assert.Equal($"chat{port}", await Shell(Edge, $"curl -sS -m 5 127.0.0.1:{port + 1}"));

        await Shell(host, $"iptables -I DOCKER-USER -p tcp -m conntrack --ctorigdstport {port + 1} -j RETURN");
        Assert.Equal($"chat{port}", (await Get(port + 1)).Output);
    }

    /// <summary>The limit is the whole machine's, so a file stands in for it on this host.</summary>
    [Fact]
    public async Task A_nearly_full_conntrack_table_is_reported()
    {
        const string Limit = "/proc/sys/net/netfilter/nf_conntrack_max";
        await Shell(Home, $"echo 2 >/run/limit; mount --bind /run/limit {Limit}");
        Afterwards(() => Shell(Home, $"umount {Limit}"));

        Assert.Equal("sysctl -w net.netfilter.nf_conntrack_max=8", await Remedy("sysctl-wrong"));
    }

    [Fact]
    public async Task No_container_reaches_a_service_at_a_transit_address()
    {
        using IngressFlows flows = await Serve("admin", 8008, $",8100:80@{Nat[Home].Name}");
        string transit = await Shell(Home, "ip -4 -o address show mnt1 | grep -o '24[0-9.]*/' | tr -d /");
        Assert.Equal("admin", await Shell(Edge, $"curl -sS -m 5 {transit}:8009"));

        foreach ((string network, int port) in new[] { ("bridge", 8009), ("host", 8100) })
        {
            string call = $"docker run --rm --network {network} lab curl -sS -m 1 {transit}:{port}";
            (await Nat[Edge].Exec("sh", "-c", call)).Complains("(28)");
        }
    }

    [Fact]
    public async Task Visitors_reach_only_the_container_that_asks_for_the_port_where_they_enter()
    {
        string at = Nat[Edge].Name;
        string[] service = ["--network", NatLab.Network, "--network-alias", "proxy", "--label"];
        Afterwards(() => Nat[Home].Docker("rm", "-f", "public", "private", "labelled", "bridged"));
        await Nat.Serve(Home, "public", [.. service, $"meshnet.ingress={Label(8020, 8021, "8022:80", "8023:80")}"]);
        await Eventually.Prints("the port opens", () => Get(8022), page => page == "public", NatLab.Timeout);
        using IngressFlows flows = await IngressFlows.Open(Nat.Lab, Nat[Edge], Nat[Home], "public", 8020);

        await Nat.Serve(Home, "private", [.. service, $"meshnet.ingress=8022:80@{Nat[Home].Name}"]);
        await Nat.Serve(Home, "bridged", "-p", "8023:80");
        await Nat.Serve(
            Home,
            "labelled",
            "--network=none",
            $"--label=meshnet.network={NatLab.Network}",
            "--label=meshnet.publish=8020:80,8020:80/udp,8021:80,8021:80/udp");
        await Task.WhenAll(AtHome(8021, "labelled"), AtHome(8022, "private"), AtHome(8023, "bridged"));

        await flows.Carry();
        using IngressFlows later = await IngressFlows.Open(Nat.Lab, Nat[Edge], Nat[Home], "public", 8021);
        Assert.Equal("public", await Shell(Edge, Visits($"{Nat[Edge].Address}:8022")));
        Assert.Equal("private", await Shell(Home, Visits("192.168.1.10:8022")));

        string trace = $"meshnet trace {at}:8022";
        string detour = $"OUTPUT -d {Nat[Edge].Address} -p tcp --dport 8022 -j DNAT --to 192.168.1.10:8023";
        await Eventually.Prints(trace, () => Nat[Home].Exec(trace.Split(' ')), all => all.Contains("it works"));
        string misled = await Shell(Home, $"iptables -t nat -I {detour}; ! {trace} 2>&1; iptables -t nat -D {detour}");
        Assert.Contains("no container of its service got that connection", misled);

        // The entry host goes on forwarding while its daemon is down.
        await KillDaemon(Edge);
        await Shell(Home, "docker rm -f public");
        await Eventually.Prints(
            "the port closes",
            () => Nat[Home].MeshNet("ingress", "ls"),
            rows => !rows.Contains("public", StringComparison.Ordinal));
        Assert.All(await Task.WhenAll(Get(8021), Get(8022), Get(8023)), visit => visit.Complains("(28)"));

        string Label(params object[] ports) => string.Join(',', ports.Select(port => $"{port}@{at},{port}/udp@{at}"));

        static string Visits(string target) => $"for _ in $(seq 20); do curl -sS -m 5 {target}; done 2>&1 | sort -u";

        Task AtHome(int port, string name) => Eventually.Prints(
            $"{name} answers", () => Nat[Home].Exec("curl", "-m", "2", $"192.168.1.10:{port}"), page => page == name);
    }

    [Fact]
    public async Task A_flushed_ruleset_sends_no_reply_in_clear()
    {
        using IngressFlows flows = await Serve("feed", 8010);
        await KillDaemon(Home);
        Afterwards(() => Shell(Home, "nft delete table netdev wiretap; iptables-restore </run/saved"));
        await Shell(Home, """
            iptables-save >/run/saved
            nft flush ruleset
            nft 'table netdev wiretap {
                chain out { type filter hook egress device eth0 priority 0; ip daddr 203.0.113.10 counter; }
            }'
            """);

        flows.Reply();

        // The ping shows that the counter works, and leaves after the replies would have.
        await Shell(Home, "ping -c 1 -W 5 203.0.113.10");
        Assert.Contains("packets 1 ", await Shell(Home, "nft list table netdev wiretap"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_flushed_ruleset_gives_no_visitor_to_a_published_port_of_the_same_number()
    {
        Afterwards(() => Nat[Home].Docker("rm", "-f", "site", "wiki-at-home"));
        await Nat.Serve(Home, "wiki-at-home", "-p", "8030:80");
        await Nat.Serve(Home, "site", "--network", NatLab.Network, $"--label=meshnet.ingress=8030:80@{Nat[Edge].Name}");
        await Eventually.Prints("the port opens", () => Get(8030), page => page == "site", NatLab.Timeout);
        string[] proxied = ["curl", "-sS", "-m", "2", "127.0.0.1:8030"];
        Assert.Equal("site", (await Nat[Edge].Exec(proxied)).Output);
        await KillDaemon(Home);
        Afterwards(() => Shell(Home, "iptables-restore </run/saved"));

        await Shell(Home, "iptables-save >/run/saved; nft flush ruleset");

        Assert.Equal("wiki-at-home", await Shell(Home, "curl -sS -m 5 192.168.1.10:8030"));
        Assert.All(await Task.WhenAll(Get(8030), Nat[Edge].Exec(proxied)), visit => visit.Complains("(28)"));
    }

    /// <summary>The proxy takes clients after a boot until Docker turns forwarding on, and after a flush.</summary>
    [Theory]
    [InlineData("sysctl -w net.ipv4.ip_forward=0", 8032)]
    [InlineData("nft flush chain ip meshnet_ingress prerouting", 8034)]
    public async Task A_udp_client_that_began_at_the_proxy_is_forwarded_once_the_kernel_can(string fault, int port)
    {
        const string Forward = "sysctl -w net.ipv4.ip_forward=1";
        Afterwards(() => Shell(Edge, Forward));
        (await Serve($"game{port}", port)).Dispose();
        using Socket server = await NamespaceSocket.OpenUdp(await Nat[Home].NetworkNamespaceOf($"game{port}"));
        server.Bind(new IPEndPoint(IPAddress.Any, port));
        IPEndPoint entry = new(IPAddress.Parse(Nat[Edge].Address), port);
        using Socket client = await NamespaceSocket.OpenUdp(Nat.Lab.OutsideNamespace);
        await client.ConnectAsync(entry);
        string own = $"{client.LocalEndPoint}";
        await Eventually.Becomes("the client is proxied", BeginAnew, seen => seen != "" && seen != own, NatLab.Timeout);

        await Shell(Edge, Forward);

        await Eventually.Becomes("the server sees the client", Ask, seen => seen == own, NatLab.Timeout);

        async Task<string> BeginAnew()
        {
            await Shell(Edge, $"{fault}; conntrack -D -p udp --dport {port} || true");
            return await Ask();
        }

        async Task<string> Ask()
        {
            using CancellationTokenSource limit = new(TimeSpan.FromSeconds(1));
            await client.SendAsync(new byte[1]);
            try
            {
                return $"{(await server.ReceiveFromAsync(new byte[1], entry, limit.Token)).RemoteEndPoint}";
            }
            catch (OperationCanceledException)
            {
                return "";
            }
        }
    }

    private Task<CommandResult> Get(int port) => Nat.Lab.Outside("curl", "-sS", "-m", "3", $"{Nat[Edge].Address}:{port}");

    private Task<string> Remedy(string code)
    {
        string query = $"meshnet status --json | jq -r '.ProblemDetails[] | select(.Code == \"{code}\").Remedy'";
        return Eventually.Prints(code, () => Nat[Home].Exec("sh", "-c", query), text => text != "", NatLab.Timeout);
    }

    private async Task<string> Shell(int host, string script) => (await Nat[host].Exec("sh", "-ec", script)).Output;

    /// <summary>The flows use the port, and the container's web server the next one.</summary>
    private async Task<IngressFlows> Serve(string name, int port, string morePorts = "")
    {
        Afterwards(() => Nat[Home].Docker("rm", "-f", name));
        string label = Nat.IngressOnAllHosts($"{IngressFlows.Ports(port)},{port + 1}:80") + morePorts;
        await Nat.Serve(Home, name, "--network", NatLab.Network, "--label", label);
        await Eventually.Prints($"{name} answers", () => Get(port + 1), page => page == name, NatLab.Timeout);
        return await IngressFlows.Open(Nat.Lab, Nat[Edge], Nat[Home], name, port);
    }
}
