using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Tests.Driver;

namespace MeshNet.Actors.Tests.GatewayBridge;

/// <summary>Docker's own gateway bridge, made ahead and looked after.</summary>
public sealed class EngineGatewayTests : ActorTestKit
{
    private static readonly GatewaySettings Settings = new();
    private static readonly Mesh Mesh = Mesh.OfNodes(1).WithDemo();

    private readonly FakeEngineGateway _engine = new();
    private readonly FakeGatewayKernel _kernel = new();
    private IActorRef _actor;

    public EngineGatewayTests()
    {
        _actor = Sys.ActorOf(GatewayBridgeActor.Props(_engine, _kernel, Settings, ActorRefs.Nobody));
        RunUntilIdle();
    }

    [Fact]
    public void Nothing_is_made_before_the_node_is_in_a_cluster()
    {
        Advance(Settings.ReconcileInterval * 3);

        Assert.Equal(0, _engine.Asked);
        Assert.Empty(Problems);
    }

    [Fact]
    public void Dockers_gateway_bridge_is_made_at_once_with_a_subnet_that_collides_with_nothing()
    {
        _kernel.HostRoutes.Add(Cidr("172.31.230.0/24"));

        Publish(Mesh.WithNetwork(new(7), "other", 7));
        RunUntilIdle();

        Assert.Equal([Cidr("172.31.208.0/20")], _engine.Created);
        Assert.Empty(Problems);
    }

    [Theory]
    [InlineData(true, 0, "10.200.1.0/24")]
    [InlineData(true, 1, "172.18.0.0/16")]
    [InlineData(false, 0, "172.18.0.0/16")]
    public void Dockers_gateway_bridge_moves_into_dockers_address_pools_if_it_is_ours_and_unused(bool isOurs, int containers, string expected)
    {
        _engine.Pools.Add(new(Cidr("10.200.0.0/16"), 24));
        _kernel.HostRoutes.Add(Cidr("10.200.0.0/24"));
        _engine.Gateway = new(Cidr("172.18.0.0/16"), true, isOurs, containers);

        Publish(Mesh);
        Advance(Settings.ReconcileInterval * 3);

        Assert.Equal(Cidr(expected), _engine.Gateway.Subnet);
        Assert.Equal(containers, Problems.Count(problem => $"{problem}".Contains("outside of Docker's default-address-pools", StringComparison.Ordinal)));
        Assert.InRange(_engine.Created.Count, 0, 1);
    }

    [Fact]
    public void Full_address_pools_are_named_and_not_left()
    {
        _engine.Pools.Add(new(Cidr("192.168.77.0/24"), 25));
        _kernel.HostRoutes.Add(Cidr("192.168.77.0/24"));

        Publish(Mesh);
        Advance(Settings.ReconcileInterval * 3);

        Assert.Empty(_engine.Created);
        Assert.Contains("no free subnet in Docker's default-address-pools (192.168.77.0/24)", $"{Assert.Single(Problems)}", StringComparison.Ordinal);
    }

    [Fact]
    public void Who_needs_it_waits_while_it_is_being_made()
    {
        TaskCompletionSource work = new();
        _engine.Work = work.Task;
        _actor.Tell(AwaitEngineGateway.Instance, TestActor);
        ExpectMsg(Acknowledged.Instance);

        Publish(Mesh);
        _actor.Tell(AwaitEngineGateway.Instance, TestActor);
        ExpectNoMsg();
        Do(work.SetResult);
        ExpectMsg(Acknowledged.Instance);
    }

    [Fact]
    public void After_a_prune_it_is_made_again_for_the_next_container_and_not_before()
    {
        Publish(Mesh);
        RunUntilIdle();
        _engine.Gateway = null;
        EngineEvent pruned = new(EngineEventKind.NetworkDestroyed, "1", "bridge", "", 0) { IsOfGateway = true };
        Sys.EventStream.Publish(pruned);
        RunUntilIdle();
        Assert.Null(_engine.Gateway);

        _actor.Tell(AwaitEngineGateway.Instance, TestActor);

        ExpectMsg(Acknowledged.Instance);
        Assert.NotNull(_engine.Gateway);
    }

    [Fact]
    public void After_a_failure_it_goes_on_without_waiting_for_a_change_of_the_mesh()
    {
        _kernel.Defect = new InvalidOperationException("a defect");

        Publish(Mesh);
        RunUntilIdle();

        Assert.Null(_kernel.Defect);
        Assert.Single(_engine.Created);
    }

    [Fact]
    public void Dockers_gateway_bridge_is_left_alone_when_it_is_right()
    {
        _engine.Gateway = new(Cidr("172.25.0.0/16"), true, IsOurs: false, Containers: 3);

        Publish(Mesh);
        Advance(Settings.ReconcileInterval * 3);

        Assert.Empty(_engine.Created);
        Assert.Empty(Problems);
        Assert.Equal(0, Repairs("gateway").Count);
    }

    [Fact]
    public void An_absent_engine_gets_it_soon_after_it_comes()
    {
        _engine.IsAbsent = true;
        Publish(Mesh);
        Advance(TimeSpan.FromMinutes(1));
        // The Docker actor reports an absent engine.
        Assert.Empty(Problems);
        Assert.InRange(_engine.Asked, 10, 30);

        _engine.IsAbsent = false;
        Advance(Settings.RetryDelayMax);

        Assert.Single(_engine.Created);
    }

    [Fact]
    public void One_that_was_removed_is_made_anew()
    {
        Publish(Mesh);
        _engine.Gateway = null;

        Advance(Settings.ReconcileInterval + TimeSpan.FromSeconds(1));

        Assert.Equal(2, _engine.Created.Count);
    }

    [Fact]
    public void Rules_that_somebody_flushed_are_put_back_and_counted()
    {
        Publish(Mesh);
        _kernel.EngineDrift.Add("masquerade of 172.18.0.0/16 in POSTROUTING");

        Advance(Settings.ReconcileInterval + TimeSpan.FromSeconds(1));

        Assert.Equal(1, Repairs("gateway").Count);
        Assert.Equal("masquerade of 172.18.0.0/16 in POSTROUTING", Repairs("gateway").Last);
    }

    [Fact]
    public void One_of_ours_that_a_new_network_overlaps_is_made_anew_while_nothing_uses_it()
    {
        _engine.Gateway = new(Cidr("10.0.0.0/16"), true, IsOurs: true, Containers: 0);

        Publish(Mesh);
        RunUntilIdle();

        Assert.Equal([Cidr("172.31.224.0/20")], _engine.Created);
    }

    [Fact]
    public void One_in_use_that_overlaps_is_reported_with_what_to_do()
    {
        _engine.Gateway = new(Cidr("10.0.0.0/16"), true, IsOurs: true, Containers: 1) { LacksDefaultBinding = true };

        Publish(Mesh);
        RunUntilIdle();

        Problem problem = Assert.Single(Reported());
        Assert.Empty(_engine.Created);
        Assert.Equal(GatewayProblems.Misconfigured, problem.Type);
        Assert.Contains("its subnet 10.0.0.0/16 overlaps 10.0.0.0/24 of network demo", problem.ToString(), StringComparison.Ordinal);
        Assert.Contains("a -p opens at all addresses", problem.ToString(), StringComparison.Ordinal);
        Assert.Contains("docker network rm docker_gwbridge", problem.ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_operator_s_subnet_is_used()
    {
        StartWith(Settings with { EngineSubnet = Cidr("192.168.77.0/24") });

        Assert.Equal([Cidr("192.168.77.0/24")], _engine.Created);
        Assert.Empty(Problems);
    }

    [Theory]
    [InlineData("172.30.0.0/16", "192.168.77.0/24", "192.168.0.0/16")]
    [InlineData("10.0.0.0/24", "10.0.0.128/25", "10.0.0.0/24")]
    public void The_operator_s_subnet_is_refused_with_what_it_overlaps_and_what_to_set(string route, string wish, string overlapped)
    {
        _kernel.HostRoutes.Add(Cidr(route));
        _kernel.HostRoutes.Add(Cidr("192.168.0.0/16"));

        StartWith(Settings with { EngineSubnet = Cidr(wish) });

        Assert.Empty(_engine.Created);
        Assert.Contains(
            $"egress.docker-gwbridge-subnet is {wish}, which overlaps {overlapped}", Assert.Single(Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void One_of_ours_with_another_subnet_than_the_operator_s_is_made_anew_while_nothing_uses_it()
    {
        _engine.Gateway = new(Cidr("172.18.0.0/16"), true, IsOurs: true, Containers: 0);

        StartWith(Settings with { EngineSubnet = Cidr("192.168.77.0/24") });

        Assert.Equal([Cidr("192.168.77.0/24")], _engine.Created);
    }

    [Fact]
    public void One_of_ours_gets_the_operator_s_ipv6_subnet_as_soon_as_nothing_uses_it()
    {
        Ipv6Subnet? wish = Ipv6Subnet.TryParse("fd00:9::/64", out Ipv6Subnet subnet) ? subnet : null;
        _engine.Gateway = new(Cidr("172.18.0.0/16"), true, IsOurs: true, Containers: 0);

        StartWith(Settings with { EngineIpv6Subnet = wish });

        Assert.Equal(wish, _engine.Gateway.Ipv6);
        Assert.Empty(Problems);
        _engine.Gateway = _engine.Gateway with { Ipv6 = null, Containers = 1 };
        StartWith(Settings with { EngineIpv6Subnet = wish });
        Assert.Contains(
            "its IPv6 subnet is missing, but meshnet.egress.docker-gwbridge-ipv6-subnet is fd00:9::/64: when no container uses it",
            Assert.Single(Problems),
            StringComparison.Ordinal);
    }

    [Fact]
    public void One_in_use_with_another_subnet_than_the_operator_s_is_reported_with_what_to_do()
    {
        _engine.Gateway = new(Cidr("172.18.0.0/16"), true, IsOurs: true, Containers: 2);

        StartWith(Settings with { EngineSubnet = Cidr("192.168.77.0/24") });

        Assert.Empty(_engine.Created);
        Assert.Contains(
            "its subnet is 172.18.0.0/16, but meshnet.egress.docker-gwbridge-subnet is 192.168.77.0/24: when no container uses it, remove it",
            Assert.Single(Problems),
            StringComparison.Ordinal);
    }

    [Fact]
    public void Rules_that_are_missing_when_the_daemon_starts_are_no_repair()
    {
        _kernel.EngineDrift.Add("masquerade of 172.18.0.0/16 in POSTROUTING");

        Publish(Mesh);

        Assert.Empty(_kernel.EngineDrift);
        Assert.Equal((0, ""), Repairs("gateway"));
    }

    private void StartWith(GatewaySettings settings)
    {
        Sys.Stop(_actor);
        RunUntilIdle();
        _actor = Sys.ActorOf(GatewayBridgeActor.Props(_engine, _kernel, settings, ActorRefs.Nobody));
        RunUntilIdle();
        Publish(Mesh);
    }

    private void Publish(Mesh mesh)
    {
        Sys.EventStream.Publish(mesh.View());
        RunUntilIdle();
        Advance(TimeSpan.FromMilliseconds(1));
    }

    private static Block Cidr(string text) => Block.TryParse(text, out Block block) ? block : throw new FormatException(text);
}
