namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>A view says whether it is more than what the disk had.</summary>
public sealed class Synced_views
{
    [Fact]
    public void A_node_that_is_alone_has_everything()
    {
        StateMachineCluster cluster = new(1);
        Assert.True(cluster.Machine(0).View.IsSynced);
        cluster.Start(cluster.Nodes[0]);
        Assert.True(cluster.Machine(0).View.IsSynced);
    }

    [Fact]
    public void After_a_start_the_view_is_the_disks_until_another_node_was_heard()
    {
        StateMachineCluster cluster = new(2);
        Assert.True(cluster.Machine(0).View.IsSynced);
        cluster.CutBetween([0], [1]);
        cluster.Start(cluster.Nodes[0]);
        cluster.Pass(TimeSpan.FromSeconds(10));
        MeshStateMachine machine = cluster.Machine(0);
        Assert.False(machine.View.IsSynced);

        cluster.Heal();
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Same(machine, cluster.Machine(0));
        Assert.True(machine.View.IsSynced);
    }

    [Fact]
    public void A_node_whose_first_digest_is_lost_syncs_with_a_relay_that_never_asks_it()
    {
        StateMachineCluster cluster = new(2);
        cluster.Machine(1).SetWatched([cluster.Nodes[0]]);
        cluster.Cut.Add((cluster.Nodes[0], cluster.Nodes[1]));
        cluster.Start(cluster.Nodes[0]);
        cluster.Cut.Clear();
        Assert.False(cluster.Machine(0).View.IsSynced);

        cluster.Pass(TimeSpan.FromSeconds(7));

        Assert.True(cluster.Machine(0).View.IsSynced);
    }
}
