using System.Net.Sockets;
using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Comparison;

/// <summary>
/// A container on a mesh network behaves as on Docker's own bridge, however it was attached. Each <see cref="Case"/> runs on a bridge, by <c>--network</c>, by
/// label and with <c>gateway = meshnet</c>. To add one, add a row to a table of cases.
/// </summary>
public sealed class BridgeComparisonTests(DockerLab lab) : LabTest(lab)
{
    private const string OwnGateway = "meshnet.egress.gateway = meshnet";
    private const string Settings = "/etc/meshnet/meshnet.conf";

    private static readonly Network s_bridge = new("m-bridge", "10.91.0", IsMesh: false);
    private static readonly Network s_internalBridge = new("m-bridge-internal", "10.91.1", IsMesh: false);
    private static readonly Network s_mesh = new("m-mesh", "10.92.0", IsMesh: true);
    private static readonly Network s_internalMesh = new("m-mesh-internal", "10.92.1", IsMesh: true);
    private static readonly Network s_single = new("m-single", "10.93.0", IsMesh: true) { IsSingleInterface = true };

    /// <summary>Bridges whose names sort before and after those above, each with a server that shares an alias with theirs.</summary>
    private static readonly (string Name, string Alias)[] s_localBridges = [("a-local", "db"), ("z-local", "cache")];

    [Fact]
    public Task Every_way_to_attach_behaves_as_the_bridge() => Compare(
    [
        .. SubnetCases.All, .. new GatewayCases(Lab).All, .. DnsCases.All, .. VirtualIpCases.All,
        .. new FirewallCases(Lab).All,
    ]);

    [Fact]
    public Task Real_programs_answer_through_every_kind_of_port_as_on_the_bridge() => Compare(
        new ProgramCases(Lab, Node3).All,
        new("ingress", Node1, s_mesh, s_internalMesh) { Ingress = Node1 },
        new("forwarded", Node1, s_mesh, s_internalMesh) { Ingress = Node2 },
        new("single-forwarded", Node1, s_single, s_internalMesh) { Ingress = Node2 });

    [Fact]
    public async Task With_our_gateway_a_running_container_keeps_egress_and_ports_until_it_leaves_its_last_network()
    {
        Container web = new(Node2, "web");
        try
        {
            await Configure(Node2, $"echo '{OwnGateway}' >>{Settings}");
            await CreateNetworkEverywhere("first");
            await CreateNetworkEverywhere("second");
            await Node1.RunIdle("peer", "--network", "second");
            _ = (await Node2.Docker("run", "-d", "--name", "web", "--network", "first", "-p", "8080:80", "lab", "sh", "-c", Network.Serve("hi"))).Output;
            await Eventually.Prints("the port answers", Fetch, page => page == "hi");

            _ = (await Node2.Docker("network", "connect", "second", "web")).Output;
            await web.RunUntilOutput("ping -c 1 -W 1 peer | grep ttl");

            // The daemon must remember both endpoints, and then the one that is left.
            await Configure(Node2, "true");
            await Disconnect("first");
            await Configure(Node2, "true");
            Assert.Equal("hi", (await Fetch()).Output);
            Assert.Equal(Node2.Address, await web.Run("wget -qO- http://203.0.113.10/cgi-bin/address"));

            // A daemon that has just started knows the port before it knows the container's name.
            await Eventually.Prints("status names the port's container", () => Node2.MeshNet("status"), status => status.Contains("web 80/tcp -> ", StringComparison.Ordinal));

            await Disconnect("second");
            await Eventually.Prints("no interface is left", () => Node2.In("web", "ls", "/sys/class/net"), names => names == "lo");
        }
        finally
        {
            await Lab.Clear();
            await Configure(Node2, $"sed -i '/^{OwnGateway}$/d' {Settings}");
        }

        Task<CommandResult> Fetch() => Lab.Outside("curl", "-sS", "-m", "3", $"http://{Node2.Address}:8080/");

        async Task Disconnect(string network) => _ = (await Node2.Docker("network", "disconnect", network, "web")).Output;
    }

    /// <summary>The generated hosts allow an edge the same. No mesh network takes part.</summary>
    [Fact]
    public async Task On_the_bridge_a_containers_udp_call_takes_its_peer_from_the_owner_of_that_port()
    {
        await Node1.RunIdle("owner", "-p", "9000:9000/udp");
        await Node1.RunIdle("caller");
        using Socket caller = await NamespaceSocket.OpenUdp(await Node1.NetworkNamespaceOf("caller"));
        using Socket peer = await NamespaceSocket.OpenUdp(Lab.OutsideNamespace);
        using CancellationTokenSource timeout = new(LabTimeout.With(TimeSpan.FromSeconds(10)));
        caller.Bind(new IPEndPoint(IPAddress.Any, 9000));
        peer.Bind(IPEndPoint.Parse("203.0.113.10:0"));

        await caller.SendToAsync(new byte[1], peer.LocalEndPoint!);
        SocketReceiveFromResult call = await peer.ReceiveFromAsync(new byte[8], peer.LocalEndPoint!, timeout.Token);
        await peer.SendToAsync(new byte[2], IPEndPoint.Parse($"{Node1.Address}:9000"));

        Assert.Equal($"{Node1.Address}:9000", $"{call.RemoteEndPoint}");
        Assert.Equal(2, await caller.ReceiveAsync(new byte[8], timeout.Token));
    }

    [LongFact]
    public Task A_container_behaves_as_on_a_bridge_in_the_cases_that_take_minutes() => Compare(VirtualIpCases.Slow);

    [LongFact]
    public async Task A_container_behaves_as_on_a_bridge_without_dockers_userland_proxy()
    {
        const string Configuration = "/etc/docker/daemon.json";
        try
        {
            await Task.WhenAll(new[] { Node1, Node2 }.Select(host => Configure(host, $$"""echo '{"userland-proxy": false}' >{{Configuration}}""", LabHost.DockerDaemon)));
            await Compare(new FirewallCases(Lab).All);
        }
        finally
        {
            await Task.WhenAll(new[] { Node1, Node2 }.Select(host => Configure(host, $"rm -f {Configuration}", LabHost.DockerDaemon)));
        }
    }

    private async Task Compare(Case[] cases, params Site[] further)
    {
        Site[] columns =
        [
            new("bridge", Node1, s_bridge, s_internalBridge),
            new("plugin", Node1, s_mesh, s_internalMesh),
            new("label", Node1, s_mesh, s_internalMesh, IsByLabel: true),
            new("gateway", Node2, s_mesh, s_internalMesh),
            new("single", Node1, s_single, s_internalMesh),
            .. further,
        ];
        Site[] sites = [.. columns.Select((site, number) => site with { Number = number })];
        try
        {
            await Configure(Node2, $"echo '{OwnGateway}' >>{Settings}");
            await CreateNetworks();
            await FeaturesInUse.Start(Node1, Node2);
            string[][] outcomes = await Task.WhenAll(sites.Select(site => RunAll(site, cases)));
            string[] differences =
            [
                .. from row in cases.Index()
                   from site in sites.Index()
                   let outcome = outcomes[site.Index][row.Index]
                   let expected = row.Item.ExpectedAt(site.Item)
                   where !row.Item.Accepts(site.Item, outcome)
                   select $"{row.Item.Name}: {site.Item.Name} gives '{outcome}', not '{expected}'",
            ];
            Assert.True(differences.Length == 0, string.Join('\n', differences));

            // The server that listens at its hostname is rightly reported.
            string[] statuses = await Task.WhenAll(Hosts.Select(host => host.Status()));
            Assert.All(statuses, status => Assert.DoesNotMatch(@"problem:(?! +ingress port 20.03/tcp does not work)", status));
            await FeaturesInUse.Stop(Node1, Node2);
            await ClusterOracle.Agrees(Hosts);
        }
        finally
        {
            await FeaturesInUse.Stop(Node1, Node2);
            await Lab.Clear();
            await Task.WhenAll(new[] { Node1, Node2 }.Select(host =>
                Lab.RemoveLocalNetworks(host, [s_bridge.Name, s_internalBridge.Name, .. s_localBridges.Select(bridge => bridge.Name)])));
            await Configure(Node2, $"sed -i '/^{OwnGateway}$/d' {Settings}");
        }
    }

    private static async Task<string[]> RunAll(Site site, Case[] cases)
    {
        List<string> outcomes = [];
        foreach (Case one in cases)
        {
            try
            {
                outcomes.Add(await one.Run(site));
            }
            catch (Exception failure) when (failure is Xunit.Sdk.XunitException or OperationCanceledException)
            {
                outcomes.Add(failure.Message);
            }
        }

        return [.. outcomes];
    }

    /// <summary>The mesh's servers run on a host without clients, so Docker's resolver knows none of them.</summary>
    private async Task CreateNetworks()
    {
        await Task.WhenAll(
        [
            s_bridge.Create(Node1),
            s_internalBridge.Create(Node1, "--internal"),
            s_mesh.Create(Node3),
            s_single.Create(Node3),
            s_internalMesh.Create(Node3, "--internal"),
            .. s_localBridges.SelectMany(bridge => new[] { Node1, Node2 }.Select(host => CreateLocalBridge(host, bridge.Name, bridge.Alias))),
        ]);
        await Task.WhenAll(Hosts.Select(host => Eventually.Becomes($"the networks on {host.Name}", host.Networks, networks => networks.Length == 3)));
    }

    private static async Task CreateLocalBridge(LabHost host, string name, string alias)
    {
        _ = (await host.Docker("network", "create", name)).Output;
        _ = (await host.Docker("run", "-d", "--network", name, "--network-alias", alias, "lab", "sh", "-c", Network.Serve(name))).Output;
    }

    private async Task Configure(LabHost host, string edit, string daemon = LabHost.MeshNetDaemon)
    {
        _ = (await host.Exec("sh", "-ec", edit)).Output;
        _ = (await Lab.Script("stop", [$"{host.Number}", daemon])).Output;
        _ = (await Lab.Script("start", [$"{host.Number}", daemon])).Output;
    }
}
