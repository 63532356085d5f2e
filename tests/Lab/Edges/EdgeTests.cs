using System.Net.Sockets;
using MeshNet.Lab.Tests.Nat;

namespace MeshNet.Lab.Tests.Edges;

public sealed class EdgeTests(EdgeSites sites) : EdgeTest(sites)
{
    private const string Outside = "203.0.113.10";

    [Fact]
    public async Task Ports_and_outbound_connections_pass_the_edge_while_daemons_restart()
    {
        await AddEdge();
        int active = await ActiveHost();
        foreach (int host in new[] { active, Home.Last(other => other != active) })
        {
            int port = 8000 + (100 * host);
            string name = $"mail{host}";
            await Serve(
                host,
                name,
                $"ingress={port}:80@cloud,{port + 1}@cloud,{port}-{port + 99}/udp@cloud",
                $"egress=internet@cloud tcp/80,internet@cloud tcp/{port},internet@cloud udp/{port}");
            await Serves(port, name);
            string seen = (await Nat[host].In(name, "curl", "-sS", "-m", "9", $"{Outside}/cgi-bin/address")).Output;
            Assert.Equal(Server.Address, seen);
            _ = (await Nat[host].In(name, "dig", $"{name}.example")).Output;
            Assert.Contains($" {name}.example from {Server.Address}", await File.ReadAllTextAsync(Nat.Lab.DnsLog));
            using IngressFlows inbound = await IngressFlows.Open(Nat.Lab, Server, Nat[host], name, port + 1);
            using IngressFlows outbound = await IngressFlows.Open(
                await Nat[host].NetworkNamespaceOf(name),
                Nat.Lab.OutsideNamespace,
                new(IPAddress.Parse(Outside), port));
            if (host != active)
            {
                await Nat.Run("stop", host, LabHost.MeshNetDaemon, "KILL");
                await Task.WhenAll(inbound.Carry(), outbound.Carry());
                await Nat.Run("start", host, LabHost.MeshNetDaemon);
                await Connects(host);
                await CarryDuring(Restart(active), inbound, outbound);
            }
        }
    }

    [Fact]
    public async Task A_rule_with_an_address_admits_only_that_visitor_also_without_the_daemon()
    {
        const string Stranger = "203.0.113.77";
        await AddEdge();
        _ = (await Nat.Lab.Outside("ip", "address", "replace", $"{Stranger}/24", "dev", "eth0")).Output;
        int active = await ActiveHost();
        int[] hosts = [active, Home.Last(other => other != active)];
        foreach (int host in hosts)
        {
            await Serve(host, $"admin{host}", $"ingress=900{host}:80@cloud", $"allow=from:{Outside} tcp/80");
            await Serve(host, $"shop{host}", $"ingress=901{host}:80@cloud");
            await Task.WhenAll(Serves(9000 + host, $"admin{host}"), Serves(9010 + host, $"shop{host}"));
        }

        await Task.WhenAll(hosts.Select(OnlyTheShopAnswersTheStranger));
        await Says(hosts[1], "policy ls", $"tcp/80 from {Stranger}");

        await KillDaemon(hosts[1]);
        await Serves(9000 + hosts[1], $"admin{hosts[1]}");
        await OnlyTheShopAnswersTheStranger(hosts[1]);

        async Task OnlyTheShopAnswersTheStranger(int host)
        {
            Assert.Equal($"shop{host}", (await AsStranger(9010 + host)).Output);
            Assert.False((await AsStranger(9000 + host)).Ok);
        }

        Task<CommandResult> AsStranger(int port) =>
            Nat.Lab.Outside("curl", "-sS", "-m", "2", "--interface", Stranger, $"http://{Server.Address}:{port}/");
    }

    [LongFact]
    public async Task The_server_keeps_its_own_ports_and_trace_says_so()
    {
        await AddEdge();
        await Serve(3, "site", "ingress=2222:80@cloud,8080:80@cloud", "egress=internet@cloud");
        await Serves(2222, "site");
        await Says(2, "trace cloud:2222", "connections arrive through the tunnel");
        await Says(2, $"trace site {Outside}:80", "it works");
        await Says(2, $"trace site {Outside}:81", "through cloud");
        await Says(2, "ingress ls", "works for cloud");
        await Eventually.Prints(
            "the doctor finds nothing wrong",
            () => Nat[2].MeshNet("doctor"),
            report => report.Contains("cloud is connected", StringComparison.Ordinal),
            NatLab.Timeout);

        Afterwards(() => Server.Docker("rm", "-f", "published", "local"));
        await Nat.Serve(1, "published", "-p", "8080:80");
        await Shell(Server, "docker run -d --name local --net host lab sh -c 'echo own >index.html; httpd -f -p 2222'");
        await Task.WhenAll(Serves(8080, "published"), Serves(2222, "own"));
        await Says(2, "trace cloud:8080", "a program on the server has the port");
        Assert.Equal(Outside, (await Server.In("published", "dig", "+short", "outside.example")).Output);

        await Shell(Server, "nft delete table ip meshnet_edge");
        await Says(2, "status", "lacks the rules");
        await Says(2, $"trace site {Outside}:80", "edge cloud lacks the rules");
        string left = await Shell(Server, "wg-quick down cloud; nft list tables; iptables-save; ip link");
        Assert.DoesNotMatch("meshnet|cloud|dport 7951", left);
        await Says(2, "ingress ls", "fails: edge cloud does not answer");
        await Says(2, $"trace site {Outside}:80", "edge cloud does not answer");
    }

    [LongFact]
    public async Task Visitors_and_the_lan_share_a_port_and_each_get_their_own_container()
    {
        await AddEdge();
        int active = await ActiveHost();
        foreach (int host in new[] { active, Home.Last(other => other != active) })
        {
            int port = 7000 + (10 * host);
            string shop = $"shop{host}";
            string admin = $"admin{host}";
            Afterwards(() => Nat[host].Docker("rm", "-f", $"lan{host}"));
            await Serve(host, shop, "service=proxy", $"ingress={port}:80@cloud,{port + 1}:80@cloud");
            await Serve(host, admin, "service=proxy", $"ingress={port}:80");
            await Nat.Serve(
                host,
                $"lan{host}",
                "--network=none",
                $"--label=meshnet.network={NatLab.Network}",
                $"--label=meshnet.publish={port + 1}:80");
            await Eventually.Prints("the LAN is served", () => Ask(host, port + 1), page => page == $"lan{host}");
            await Eventually.Prints("the LAN is served", () => Ask(active, port), page => page == admin);

            await Serves(port + 1, shop);
            for (int visit = 0; visit < 12; visit++)
            {
                Assert.Equal(shop, (await Nat.Lab.Outside("curl", "-m", "9", $"{Server.Address}:{port}")).Output);
                Assert.Equal(admin, (await Ask(active, port)).Output);
            }
        }

        Task<CommandResult> Ask(int host, int port) => Nat[host].Exec("curl", "-m", "9", $"127.0.0.1:{port}");
    }

    /// <summary>As after a boot, the host that forwards both flows forgets the first before the second.</summary>
    [Fact]
    public async Task A_visitor_of_the_edge_does_not_inherit_its_flow_through_a_host()
    {
        const int Port = 7100;
        await AddEdge();
        int active = await ActiveHost();
        int far = Home.Last(other => other != active);
        await Serve(far, "shop", "service=game", $"ingress={Port}/udp@cloud");
        await Serve(far, "admin", "service=game", $"ingress={Port}/udp@{Nat[active].Name}");
        using Socket shop = await Listen("shop");
        using Socket admin = await Listen("admin");
        await Shell(Nat[active], $"""
            ip netns add visitor
            ip link add visitor0 up type veth peer eth0 netns visitor
            ip address add 192.168.77.1/24 dev visitor0
            ip -n visitor address add {Outside}/32 dev eth0
            ip -n visitor link set eth0 up
            ip -n visitor route add default via 192.168.77.1 dev eth0 onlink
            ip route add {Outside} dev visitor0
            """);
        using (Socket near = await NamespaceSocket.OpenUdp($"{Nat[active].Root}/run/netns/visitor"))
        {
            await Arrives(near, "192.168.77.1", admin);
        }

        await Shell(Nat[active], "ip link delete visitor0; ip netns delete visitor");
        await Shell(Nat[active], $"conntrack -D -p udp --dport {Port}");
        using Socket visitor = await NamespaceSocket.OpenUdp(Nat.Lab.OutsideNamespace);
        await Arrives(visitor, Server.Address, shop);

        async Task<Socket> Listen(string container)
        {
            Socket socket = await NamespaceSocket.OpenUdp(await Nat[far].NetworkNamespaceOf(container));
            socket.Bind(new IPEndPoint(IPAddress.Any, Port));
            return socket;
        }

        static async Task Arrives(Socket sender, string address, Socket listener)
        {
            sender.Bind(new IPEndPoint(IPAddress.Any, 5000));
            await Eventually.Becomes($"a datagram to {address} arrives", Send, bytes => bytes > 0, NatLab.Timeout);

            Task<int> Send()
            {
                sender.SendTo([1], new IPEndPoint(IPAddress.Parse(address), Port));
                return Task.FromResult(listener.Available);
            }
        }
    }

    [LongFact]
    public async Task After_a_power_cut_new_visitors_reach_the_other_replica()
    {
        const string Burst = """
            for n in $(seq 40); do curl -fsS --noproxy '*' -m 40 "http://$0/" 2>&1 & sleep 0.05; done; wait
            """;
        await AddEdge();
        int active = await ActiveHost();
        int[] others = [.. Home.Where(host => host != active)];
        await Serve(others[0], "lost", "service=site", "ingress=443:80@cloud");
        await Serve(others[1], "left", "service=site", "ingress=443:80@cloud");
        await Serves(443, "lost");
        await Serves(443, "left");

        await Nat.Run("crash", others[0]);
        CommandResult answers = await Nat.Lab.Outside("sh", "-c", Burst, $"{Server.Address}:443");

        await Nat.Run("boot", others[0]);
        await Shell(Nat[others[0]], $"docker start c{others[0]}");
        await Connects(others[0]);
        Assert.Equal(Enumerable.Repeat("left", 40), answers.Lines);
    }

    [LongFact]
    public async Task Visitors_return_after_each_failure()
    {
        await AddEdge();
        int active = await ActiveHost();
        int other = Home.First(host => host != active);
        await Serve(other, "site", "ingress=443:80@cloud,9000/udp@cloud");
        await Serves(443, "site");
        using Socket server = await NamespaceSocket.OpenUdp(await Nat[other].NetworkNamespaceOf("site"));
        server.Bind(new IPEndPoint(IPAddress.Any, 9000));
        using Socket client = await NamespaceSocket.OpenUdp(Nat.Lab.OutsideNamespace);
        await Heals("its set-up", Task.CompletedTask);

        await Nat.Run("crash", active);

        // Its first SYN still goes to the dead host.
        Task<CommandResult> visit = Nat.Lab.Outside("curl", "-sS", "-m", "40", $"http://{Server.Address}:443/");
        await Heals("a power cut", Task.CompletedTask);
        Assert.Equal("site", (await visit).Output);
        await Nat.Run("boot", active);
        await Shell(Nat[active], $"docker start c{active}");
        await Connects(active);
        await Heals("a new home address", Nat.Run("site", "home", "readdress"));
        await Heals("a restart of the server's tunnel", Shell(Server, $"wg-quick down cloud; {Up}"));
        await Nat.Run("crash", 1);
        await Nat.Run("boot", 1);
        await Heals("the server's boot", Shell(Server, Up));

        async Task Heals(string failure, Task cause)
        {
            await cause;
            Figures.Print($"an edge serves after {failure} in {Figures.Milliseconds(await Serves(443, "site"))}");
            while (server.Available > 0)
            {
                await server.ReceiveAsync(new byte[8]);
            }

            await Eventually.Becomes(
                $"a UDP client with a fixed port is served after {failure}",
                () => client.SendToAsync(new byte[8], new IPEndPoint(IPAddress.Parse(Server.Address), 9000)),
                _ => server.Available > 0);
        }
    }

    [LongFact]
    public async Task Two_edges_serve_one_port_and_replace_each_other_as_exits()
    {
        string spare = Nat.Lab.SwitchAddress(201);
        await AddEdge();
        Afterwards(() => Nat[3].MeshNet("edge", "rm", "spare"));
        await StartDevice("spare", await Nat[3].MeshNet("edge", "add", "spare", $"{spare}:51820"));
        await Serve(3, "site", "ingress=443:80@cloud+spare,444:80@cloud", "egress=internet@cloud+spare");

        await Task.WhenAll(Serves(443, "site"), Serves(443, "site", spare), Serves(444, "site"));
        Assert.False((await Visit(444, spare)).Ok);
        await Serve(3, "rival", "service=site", "ingress=444:80@spare");
        await Says(3, "status", "ingress-edges-differ");
        Assert.NotEqual("site", (await Visit(444, spare)).Stdout.Trim());
        await Eventually.Prints("the first edge is the exit", AskAddress, seen => seen == Server.Address);
        await Shell(Server, "nft insert rule ip meshnet_edge to_others drop");
        await Eventually.Prints(
            "an edge that forwards nothing is left", AskAddress, seen => seen == spare, NatLab.Timeout);
        await Shell(Server, $"wg-quick down cloud; {Up}");
        await Eventually.Prints("the first edge is back", AskAddress, seen => seen == Server.Address, NatLab.Timeout);
        await Shell(Server, "wg-quick down cloud");
        await Eventually.Prints("the second edge is the exit", AskAddress, seen => seen == spare, NatLab.Timeout);
        await Shell(Nat[3], "meshnet edge rm cloud; meshnet edge rm spare");
        Assert.False((await AskAddress()).Ok);

        Task<CommandResult> AskAddress() => Nat[3].In("site", "curl", "-sS", "-m", "2", $"{Outside}/cgi-bin/address");
    }

    [LongFact]
    public async Task A_phone_reaches_its_host_through_an_edge_with_a_dns_name()
    {
        await Task.WhenAll(Nat.Lab.Hosts.Select(host => Shell(host, $"echo {Server.Address} e.example >>/etc/hosts")));
        await AddEdge("e.example");
        LabHost standby = Nat[await ActiveHost() == 2 ? 3 : 2];
        Afterwards(() => standby.MeshNet("client", "rm", "phone"));
        CommandResult added = await standby.MeshNet("client", "add", "phone", "--network=wide");
        string port = added.Lines.Single(line => line.StartsWith("Endpoint", StringComparison.Ordinal)).Split(':')[1];
        Assert.Contains($"edge cloud: open UDP {port}", added.Stderr);
        (await standby.MeshNet("trace", "phone", "c4")).Complains($"UDP {port} of edge cloud");
        foreach (string server in new[] { "cloud", Server.Address, "E.example" })
        {
            string add = $"meshnet client add other --network wide --endpoint {server}; meshnet client rm other";
            Assert.Contains($":{port}", await Shell(standby, add));
        }

        await StartPhone(added);

        await Eventually.Prints(
            "the phone downloads from home",
            () => Nat.Lab.Script("device", ["1", "phone", "run", "sh", "-c", "curl -sS -m 9 c4.wide/big | wc -c"]),
            bytes => bytes == $"{NatLab.BigFileBytes}",
            NatLab.Timeout);
        Assert.Contains("connected through an edge", (await standby.MeshNet("trace", "phone", "c4")).Stdout);
        Assert.Contains($"Clients of {standby.Name} that", (await standby.MeshNet("edge", "rm", "cloud")).Output);
    }

    private static async Task CarryDuring(Task work, params IngressFlows[] flows)
    {
        await Eventually.Becomes("the restart ends", Carry, hasEnded => hasEnded, 2 * NatLab.Timeout);
        await work;

        async Task<bool> Carry()
        {
            bool hasEnded = work.IsCompleted;
            await Task.WhenAll(flows.Select(flow => flow.Carry()));
            return hasEnded;
        }
    }

    private async Task Restart(int host)
    {
        await Nat.Run("stop", host, LabHost.MeshNetDaemon, "KILL");
        await Nat.Run("start", host, LabHost.MeshNetDaemon);
        await Connects(host);
    }
}
