using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Records that a restored disk lacks stay in the mesh as long as one other host has them (R9).</summary>
public sealed class Lost_records_are_kept
{
    private const int Owner = 0;
    private const int Absent = 1;
    private const int Witness = 2;

    /// <summary>Each name gives the replicas other hashes.</summary>
    public static TheoryData<string> Names => ["a", "b", "c", "d", "e", "f"];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_host_that_caught_up_from_the_restored_one_gets_them_too(string name)
    {
        StateMachineCluster cluster = new(3);
        NetworkId lost = LoseNetwork(cluster, name);

        cluster.Heal();
        cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.AnnounceQuarantine(Owner);
        cluster.Pass(TimeSpan.FromSeconds(10));

        Assert.Contains(lost, cluster.Machine(Witness).View.Networks.Keys);
        Assert.Contains(lost, cluster.Machine(Absent).View.Networks.Keys);
    }

    [Theory]
    [MemberData(nameof(Names))]
    public void The_successor_waits_for_them_when_the_restored_host_is_removed(string name)
    {
        StateMachineCluster cluster = new(5);
        NetworkId lost = LoseNetwork(cluster, name);
        cluster.Stop(Owner);
        long removal = cluster.Send(Absent, new RemoveNodes(["host1"], AssertOff: true));
        cluster.Pass(TimeSpan.FromSeconds(15));
        Assert.IsType<NodesRemoved>(cluster.Answer(removal));

        cluster.Heal();
        cluster.Pass(TimeSpan.FromSeconds(15));

        Assert.True(Assert.Single(cluster.Ask<EpochReport>(Absent, GetEpoch.Instance).Removals).Settled);
        Assert.Contains(lost, cluster.Machine(Witness).View.Networks.Keys);
        cluster.Mirror(Absent, name, lost);
        Assert.IsType<EndpointBound>(cluster.Run(Absent, lost, name, "web"));
    }

    [Fact]
    public void The_owner_does_not_overwrite_them_if_the_report_of_their_loss_is_dropped()
    {
        StateMachineCluster cluster = new(2);
        NodeId owner = cluster.Nodes[Owner];
        NetworkId id = cluster.MakeNetwork(Owner, "demo", "172.30.0.0/24");
        MemoryStore old = cluster.Copy(Owner);
        LogVersion saved = cluster.Machine(Owner).Replicas.Own.Watermark;
        NetworkId lost = cluster.MakeNetwork(Owner, "lost", "172.31.0.0/24");
        cluster.CutBetween([Owner], [1]);
        Restore(cluster, old, id);
        LogDelta delta = cluster.Machine(Owner).Replicas.Own.DeltasAbove(saved, false, int.MaxValue).Single();
        cluster.Machine(1).Receive(owner, delta, cluster.Now);
        cluster.Pass(TimeSpan.FromSeconds(1));

        cluster.Heal();
        cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.Contains("quarantine", cluster.Machine(Owner).Quarantine, StringComparison.Ordinal);
        Assert.Contains(lost, cluster.Machine(1).View.Networks.Keys);
    }

    [Fact]
    public void A_newer_snapshot_from_a_host_that_lacks_them_only_adds_to_the_replica()
    {
        StateMachineCluster cluster = new(3);
        NetworkId lost = LoseNetwork(cluster, "lost");
        NodeLog theirs = cluster.Machine(Absent).Replicas.Log(cluster.Nodes[Owner])!;
        LogDelta snapshot = theirs.DeltasAbove(LogVersion.Zero, whole: true, int.MaxValue).Single();

        cluster.Machine(Witness).Receive(cluster.Nodes[Absent], snapshot, cluster.Now);

        Assert.Equal(theirs.Watermark, cluster.Machine(Witness).Replicas.Watermark(cluster.Nodes[Owner]));
        Assert.Contains(lost, cluster.Machine(Witness).View.Networks.Keys);
    }

    [Fact]
    public void An_acknowledgement_that_was_stored_without_its_list_of_records_opens_whole()
    {
        BlockClaim claim = new(SpaceId.Vni, new Block(0x0A000000, 16), 3);
        byte[] withEmptyList = new RemovalSeen(new LogVersion(3, 4), [claim], [claim, claim]).Encode();

        RemovalSeen stored = RemovalSeen.Decode(withEmptyList.AsSpan(..^1));

        Assert.Equal(withEmptyList, stored.Encode());
    }

    /// <summary>Only the witness hears of the network. Then the owner is restored, and reaches the others.</summary>
    private static NetworkId LoseNetwork(StateMachineCluster cluster, string name)
    {
        NetworkId id = cluster.MakeNetwork(Owner, "demo", "172.30.0.0/24");
        MemoryStore old = cluster.Copy(Owner);
        int[] absent = [.. Enumerable.Range(0, cluster.Nodes.Count).Except([Owner, Witness])];
        cluster.CutBetween([Owner, Witness], absent);
        NetworkId lost = cluster.MakeNetwork(Owner, name, "172.31.0.0/24");
        cluster.Cut.Clear();
        cluster.CutBetween([Owner, .. absent], [Witness]);
        Restore(cluster, old, id);
        return lost;
    }

    private static void Restore(StateMachineCluster cluster, MemoryStore old, NetworkId network)
    {
        cluster.StartFrom(cluster.Nodes[Owner], old);
        cluster.Pass(TimeSpan.FromSeconds(10));
        Assert.IsType<EndpointBound>(cluster.Run(Owner, network, "demo", "new"));
    }
}
