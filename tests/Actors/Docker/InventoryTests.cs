using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>What DNS is told about containers on Docker's own networks.</summary>
public sealed class InventoryTests : EngineTestKit
{
    private static readonly string s_bridge = Mesh.EngineId('b');
    private static readonly string s_db = Mesh.EngineId('d');

    private readonly List<EngineDns> _published = [];

    public InventoryTests()
    {
        TestProbe listener = CreateTestProbe("listener");
        listener.SetAutoPilot((_, message) => _published.Add(((LocalContainers)message).Dns));
        Sys.EventStream.Subscribe(listener.Ref, typeof(LocalContainers));
        StartTracker();
        RunUntilIdle();
        Engine.Networks.Add(Mesh.Engine(s_bridge, "alpha", driver: "bridge"));
        Engine.Containers.Add(Mesh.Container('d', "alpha-db-1", mode: "alpha") with { Networks = [s_bridge] });
        Engine.Details[s_db] = Mesh.Details('d', "alpha-db-1", endpoints: new EngineEndpoint(s_bridge, Mesh.EngineId('e'), ["DB"]) { NetworkName = "alpha" });
    }

    [Fact]
    public void Nothing_is_published_before_all_running_containers_are_known()
    {
        Engine.Hold("inspect d");
        Start();
        Assert.All(_published, dns => Assert.Equal(EngineDns.None, dns));
        Do(() => Engine.Release("inspect d"));
        Assert.Equal("alpha", Assert.Single(_published[^1].LocalNames.Holders("db")).Network);
    }

    [Theory]
    [InlineData(EngineEventKind.ContainerDied)]
    [InlineData(EngineEventKind.NetworkDisconnected)]
    public void A_name_ends_with_its_container_or_endpoint(EngineEventKind kind)
    {
        Start();
        Engine.Details[s_db] = Mesh.Details('d', "alpha-db-1");
        Do(() => Engine.Emit(kind, s_bridge, "bridge", s_db));
        Assert.Empty(_published[^1].LocalNames.Holders("db"));
    }

    [Fact]
    public void A_network_that_is_inspected_after_its_container_still_counts()
    {
        EngineNetwork alpha = Engine.Networks[0];
        Engine.Details[s_db] = Engine.Details[s_db] with { Labels = Mesh.Labels(("meshnet.egress", "none")) };
        Engine.Networks.Clear();
        Start();
        Assert.Null(Assert.Single(_published[^1].ByEndpoint).Value.Subnets);

        Engine.Networks.Add(alpha);
        Do(() => Engine.Emit(EngineEventKind.NetworkCreated, s_bridge, "bridge"));
        Assert.Single(Assert.Single(_published[^1].ByEndpoint).Value.Subnets!.Value);
    }

    [Fact]
    public void A_listing_finds_an_exit_whose_event_was_missed()
    {
        Start();
        Engine.Containers.Clear();
        Engine.Details.Clear();
        Advance(new DockerOptions().ListInterval);
        Assert.Empty(_published[^1].LocalNames.Holders("db"));
    }
}
