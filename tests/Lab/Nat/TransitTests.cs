using System.Net.Sockets;
using System.Text;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>Ingress and routes from two open hosts to one behind NAT.</summary>
public sealed class TransitTests(TransitTests.Sites sites) : NatTest(sites), IClassFixture<TransitTests.Sites>
{
    private const int Edge = 1;
    private const int OtherEdge = 2;
    private const int Home = 3;
    private const string Outside = "203.0.113.10";

    public sealed class Sites() : SharedNatLab(3, "--site", "home=3");

    [LongFact]
    public async Task A_container_at_home_sees_the_client_and_its_connection_outlives_both_daemons()
    {
        await Run(Home, "mail", "8000:25/tcp");
        using Socket listener = await NamespaceSocket.OpenTcp(await Nat[Home].NetworkNamespaceOf("mail"));
        listener.Bind(new IPEndPoint(IPAddress.Any, 25));
        listener.Listen();
        await Works(Edge);
        using CancellationTokenSource limit = new(NatLab.Timeout);
        using Socket client = await NamespaceSocket.OpenTcp(Nat.Lab.OutsideNamespace);
        await client.ConnectAsync(IPAddress.Parse(Nat[Edge].Address), 8000, limit.Token);
        using Socket server = await listener.AcceptAsync(limit.Token);
        Assert.Equal(client.LocalEndPoint, server.RemoteEndPoint);
        await ClusterOracle.Agrees(Nat.Lab.Hosts);

        foreach (int host in new[] { Edge, Home })
        {
            await Nat.Run("stop", host, LabHost.MeshNetDaemon, "KILL");
            await Carries(client, server);
            await Nat.Run("start", host, LabHost.MeshNetDaemon);
            await Works(host);
            await Carries(server, client);
        }
    }

    [LongFact]
    public async Task One_udp_socket_that_asks_through_two_hosts_gets_each_answer_from_the_host_that_it_asked()
    {
        await Run(Home, "game", "8001:9000/udp");
        using Socket server = await NamespaceSocket.OpenUdp(await Nat[Home].NetworkNamespaceOf("game"));
        server.Bind(new IPEndPoint(IPAddress.Any, 9000));
        await Task.WhenAll(Works(Edge), Works(OtherEdge));
        using Socket client = await NamespaceSocket.OpenUdp(Nat.Lab.OutsideNamespace);
        using CancellationTokenSource limit = new(NatLab.Timeout);
        byte[] buffer = new byte[4000];
        foreach (IPEndPoint edge in new[] { Edge, OtherEdge, Edge }.Select(host => new IPEndPoint(IPAddress.Parse(Nat[host].Address), 8001)))
        {
            await client.SendToAsync(buffer, edge, limit.Token);
            SocketReceiveFromResult asked = await server.ReceiveFromAsync(buffer, edge, limit.Token);
            await server.SendToAsync(buffer, asked.RemoteEndPoint, limit.Token);
            SocketReceiveFromResult answered = await client.ReceiveFromAsync(buffer, edge, limit.Token);

            Assert.Equal(Outside, $"{((IPEndPoint)asked.RemoteEndPoint).Address}");
            Assert.Equal((edge, buffer.Length), ((IPEndPoint)answered.RemoteEndPoint, answered.ReceivedBytes));
        }
    }

    [LongFact]
    public async Task A_port_opens_only_where_the_label_and_the_settings_of_the_host_allow_it()
    {
        _ = (await Nat[Edge].Exec("ip", "address", "add", "192.0.2.110/24", "dev", "eth0")).Output;
        Afterwards(() => Nat[Edge].Exec("ip", "address", "del", "192.0.2.110/24", "dev", "eth0"));
        Afterwards(() => Restart(Edge, "ingress { addresses = [], ports = [] }"));
        await Restart(Edge, "ingress { addresses = [192.0.2.110], ports = [8002-8003] }");
        Afterwards(() => Nat[Home].Docker("rm", "-f", "site"));
        string label = $"{Nat.IngressOnAllHosts("8004:80")}, 8002:80@{Nat[Edge].Name}, 8003:80@nowhere";
        await Nat.Serve(Home, "site", "--network", NatLab.Network, "--label", label);

        await Eventually.Prints("the named host answers", () => Get("192.0.2.110:8002"), page => page == "site", NatLab.Timeout);
        await Eventually.Prints("a host without limits answers", () => Get($"{Nat[OtherEdge].Address}:8004"), page => page == "site", NatLab.Timeout);
        foreach (string closed in new[] { $"{Nat[Edge].Address}:8002", $"{Nat[OtherEdge].Address}:8002", "192.0.2.110:8003", "192.0.2.110:8004" })
        {
            (await Get(closed)).Complains("Failed to connect");
        }

        Assert.Equal("site", (await Nat[Edge].In("c1", "curl", "-sS", "-m", "5", "http://192.0.2.110:8002")).Output);
        Assert.Contains("is closed: it is not in meshnet.ingress.ports", (await Nat[Edge].MeshNet("ingress", "ls")).Output, StringComparison.Ordinal);
        Assert.Contains("for nowhere, but the mesh has no such host", (await Nat[Home].MeshNet("status")).Stdout, StringComparison.Ordinal);
    }

    [LongFact]
    public async Task Routed_networks_and_exported_bridges_reach_across_the_tunnel()
    {
        // wg-quick has this rule for UDP.
        const string Marks = "chain in { type filter hook prerouting priority -150; meta mark set ct mark; }";
        foreach (int host in new[] { Edge, Home })
        {
            Afterwards(() => Nat[host].Exec("nft", "delete table ip vpn"));
            _ = (await Nat[host].Exec("nft", $"table ip vpn {{ {Marks}; }}")).Output;
        }

        await Nat.CreateNetwork(Home, "routed", "-o", "mode=routed", "--subnet", "10.81.0.0/24");
        Afterwards(() => Nat[Home].Exec("sh", "-ec", "docker rm -f printer; docker network rm routed"));
        await Nat.Serve(Home, "printer", "--network", "routed", "--ip", "10.81.0.9");
        await Eventually.Prints("a host reaches it", () => Nat[Edge].Exec("curl", "-sS", "-m", "2", "http://10.81.0.9"), page => page == "printer", NatLab.Timeout);
        _ = (await Nat.Lab.Router("ip", "route", "add", "10.81.0.0/24", "via", Nat[Edge].Address)).Output;
        Assert.Equal("printer", (await Get("10.81.0.9")).Output);

        foreach (int host in new[] { Edge, Home })
        {
            _ = (await Nat[host].Docker("network", "create", "--subnet", $"172.30.{host}.0/24", "-o", "com.docker.network.bridge.name=lan0", "lan")).Output;
            Afterwards(() => Nat[host].Exec("sh", "-ec", $"meshnet bridge withdraw lan0; docker rm -f bridged{host}; docker network rm lan"));
            await Nat.Serve(host, $"bridged{host}", "--network", "lan");
            await Eventually.Prints("the bridge is exported", () => Nat[host].MeshNet("bridge", "export", "lan0"), _ => true);
        }

        foreach ((int from, int to) in new[] { (Edge, Home), (Home, Edge) })
        {
            await Eventually.Prints(
                "a container reaches the other", () => Nat[from].In($"bridged{from}", "curl", "-sS", "-m", "2", $"http://172.30.{to}.2"),
                page => page == $"bridged{to}", NatLab.Timeout);
            _ = (await Nat[from].Exec("curl", "-sS", "-m", "20", "-o", "/dev/null", $"http://172.30.{to}.2/big")).Output;
        }
    }

    /// <summary>More than fits one packet of any path.</summary>
    private static async Task Carries(Socket sender, Socket receiver)
    {
        using CancellationTokenSource limit = new(NatLab.Timeout);
        byte[] sent = Encoding.ASCII.GetBytes(new string('x', 20_000)), received = new byte[sent.Length];
        await sender.SendAsync(sent, limit.Token);
        await using NetworkStream stream = new(receiver);
        await stream.ReadExactlyAsync(received, limit.Token);
        Assert.Equal(sent, received);
    }

    private Task<CommandResult> Get(string place) => Nat.Lab.Outside("curl", "-sS", "-m", "2", $"http://{place}");

    private async Task Run(int host, string name, string ports)
    {
        Afterwards(() => Nat[host].Docker("rm", "-f", name));
        await Nat[host].RunIdle(name, "--network", NatLab.Network, "--label", Nat.IngressOnAllHosts(ports));
    }

    private async Task Works(int host)
    {
        await Nat.Talk(host == Home ? Edge : host, Home);
        await Task.WhenAll(new[] { host, Home }.Select(end => Eventually.Prints(
            "the port leads to the container, where a test may have yet to listen",
            () => Nat[end].MeshNet("ingress", "ls"),
            text => text.Contains("works", StringComparison.Ordinal)
                || text.Contains("does not listen", StringComparison.Ordinal),
            NatLab.Timeout)));
    }
}
