namespace MeshNet.Lab.Tests;

/// <summary>A full-tunnel VPN that overrides the default route with two /1 routes, as OpenVPN does.</summary>
[Trait("Category", "Lab")]
public sealed class CatchAllRouteTests : IAsyncLifetime
{
    private readonly DockerLab _lab = DockerLab.Another(hosts: 2);

    private LabHost Peer => _lab.Hosts[0];

    private LabHost Vpn => _lab.Hosts[1];

    public Task InitializeAsync() => _lab.InitializeAsync();

    public Task DisposeAsync() => _lab.DisposeAsync();

    [Fact]
    public async Task The_routes_take_no_subnet_and_a_creation_that_docker_rejects_ends_with_a_remedy()
    {
        _ = (await _lab.Script("stop", ["2", LabHost.MeshNetDaemon])).Output;
        _ = (await Vpn.Exec("sh", "-ec", """
            docker network rm docker_gwbridge
            ip link add vpn0 type veth peer name vpn0-far
            ip link set vpn0 up
            ip link set vpn0-far up
            ip route add 0.0.0.0/1 dev vpn0
            ip route add 128.0.0.0/1 dev vpn0
            # Docker 28 accepts subnets under 0.0.0.0/1. Every engine rejects those under this route.
            ip route add 10.0.0.0/7 dev vpn0
            """)).Output;
        _ = (await _lab.Script("start", ["2", LabHost.MeshNetDaemon])).Output;

        Assert.False((await Vpn.Docker("network", "create", "control")).Ok);
        (await Vpn.CreateNetwork("automatic")).Complains("0.0.0.0/1", "--subnet", "meshnet network create");
        _ = (await Vpn.MeshNet("network", "create", "automatic")).Output;
        _ = (await Vpn.CreateNetwork("office", "-o", "mode=routed", "--subnet", "10.78.0.0/24")).Output;
        foreach (LabHost host in _lab.Hosts)
        {
            await Eventually.Becomes("both networks", host.Networks, networks => networks.Length == 2);
        }

        await Peer.RunIdle("far", "--network", "automatic");
        await Peer.RunIdle("routed", "--network", "office");
        await Vpn.RunIdle("near", "--network", "automatic");
        string routed = await Peer.AddressOf("routed", "office");
        await Eventually.Prints("a ping by name", () => Vpn.In("near", "ping", "-c1", "-W1", "far"), _ => true);
        await Eventually.Prints("a routed ping", () => Vpn.Exec("ping", "-c1", "-W1", routed), _ => true);
        Assert.Contains("no network of the mesh overlaps", (await Vpn.MeshNet("doctor")).Stdout);
    }
}
