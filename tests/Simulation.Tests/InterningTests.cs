using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Tests;

public sealed class InterningTests
{
    [Fact]
    public void Hosts_share_records_only_within_a_scope_and_have_the_same_history()
    {
        (ulong history, int copies) = Gather();
        using Interning interning = Interning.Open();

        Assert.Equal(4, copies);
        Assert.Equal((history, 1), Gather());
    }

    private static (ulong History, int Copies) Gather()
    {
        Stage stage = new(hosts: 4, seed: 1);
        stage.Gather();
        stage.World.Hosts[1].Crash();
        stage.World.Hosts[1].Start();
        stage.ComeToRest(30);
        int copies = stage.Hosts.Select(host => Stage.View(host).Nodes[stage.Hosts[0].Id]).Distinct(ReferenceEqualityComparer.Instance).Count();
        return (stage.World.Loop.Hash, copies);
    }
}
