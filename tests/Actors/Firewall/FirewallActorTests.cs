using MeshNet.Actors.Firewall;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Tests.Driver;
using MeshNet.Actors.Tests.GatewayBridge;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Firewall;

public sealed class FirewallActorTests : ActorTestKit
{
    private readonly FakeFirewall _firewall = new();
    private readonly FakeGatewayKernel _kernel = new();

    public FirewallActorTests()
    {
        Sys.ActorOf(GatewayBridgeActor.Props(new FakeEngineGateway(), _kernel, new() { ReconcileInterval = TimeSpan.FromHours(1) }, ActorRefs.Nobody, _firewall));
        RunUntilIdle();
        Sys.EventStream.Publish(Mesh.OfNodes(1).WithDemo().View());
        Advance(TimeSpan.FromMinutes(1));
    }

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 0)]
    public void Rules_are_restored_at_the_next_poll_and_called_repaired_only_if_packets_pass(bool lacksEgress, int repairs)
    {
        _kernel.EngineDrift.Add("wrote a table");
        (_firewall.Layout, _firewall.IsBroken) = ("flushed", lacksEgress);

        Advance(FirewallActor.Interval + TimeSpan.FromMilliseconds(100));

        Assert.Empty(_kernel.EngineDrift);
        Assert.Equal(repairs, Repairs("gateway").Count);
    }

    [Fact]
    public void A_fault_that_leaves_the_layout_alone_shows_within_30_s_and_ends_at_the_next_poll()
    {
        _firewall.IsBroken = true;
        Advance(TimeSpan.FromSeconds(28) - FirewallProblems.EgressBlocked.Delay);
        Assert.Equal(FirewallProblems.EgressBlocked, Assert.Single(Reported()).Type);

        _firewall.IsBroken = false;
        Advance(FirewallActor.Interval);
        Assert.Empty(Problems);
    }

    [Fact]
    public void A_firewall_that_cannot_be_read_is_a_problem_until_it_can()
    {
        _firewall.Layout = null;
        Advance(FirewallActor.Interval);
        Assert.Equal(["firewall: iptables is missing"], Problems);

        _firewall.Layout = "";
        Advance(FirewallActor.Interval);
        Assert.Empty(Problems);
    }

    private sealed class FakeFirewall : IHostFirewall
    {
        public string? Layout { get; set; } = "";

        public bool IsBroken { get; set; }

        public string ReadLayout() => Layout ?? throw new IOException("iptables is missing");

        public Task RefreshAsync(LocalContainers containers) => Task.CompletedTask;

        public ImmutableArray<Problem> Check(ImmutableArray<PortRange> ingress) =>
            IsBroken ? [FirewallProblems.EgressBlocked.Raise("bridge", "bridge")] : [];

        public bool LacksEgress(string bridge) => IsBroken;
    }
}
