using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>A disk that is set back (R9) is found out by what the others hold, also after the node has begun to write anew.</summary>
public sealed class Rollbacks_are_noticed
{
    [Fact]
    public void A_node_whose_disk_was_set_back_retires_for_good()
    {
        StateMachineCluster cluster = new(2);
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        MemoryStore old = cluster.Copy(0);
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "lost"));

        cluster.StartFrom(cluster.Nodes[0], old);
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Contains("quarantine", cluster.Machine(0).Quarantine, StringComparison.Ordinal);
        Assert.Contains("quarantine", cluster.Ask<Refused>(0, new RequestPool("", "", StateMachineCluster.NoOptions, V6: false)).Reason, StringComparison.Ordinal);

        cluster.Start(cluster.Nodes[0]);
        Assert.Contains("quarantine", cluster.Machine(0).Quarantine, StringComparison.Ordinal);
    }

    [Fact]
    public void Records_of_a_new_start_do_not_hide_that_older_ones_were_lost()
    {
        StateMachineCluster cluster = new(2, new MeshSettings { EchoTimeout = TimeSpan.Zero });
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        MemoryStore old = cluster.Copy(0);
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "lost"));
        cluster.Cut.UnionWith([(cluster.Nodes[0], cluster.Nodes[1]), (cluster.Nodes[1], cluster.Nodes[0])]);

        cluster.StartFrom(cluster.Nodes[0], old);
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "new"));
        Assert.Null(cluster.Machine(0).Quarantine);
        cluster.Cut.Clear();
        cluster.SetPeers(0, 1);
        cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.Contains("quarantine", cluster.Machine(0).Quarantine, StringComparison.Ordinal);
    }

    [Fact]
    public void A_rollback_is_detected_after_several_starts_without_a_peer()
    {
        StateMachineCluster cluster = new(2, new MeshSettings { EchoTimeout = TimeSpan.Zero });
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        MemoryStore old = cluster.Copy(0);
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "lost"));
        cluster.CutBetween([0], [1]);

        cluster.StartFrom(cluster.Nodes[0], old);
        for (int start = 0; start < 3; start++)
        {
            Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", $"new{start}"));
            cluster.Start(cluster.Nodes[0]);
        }

        Assert.Null(cluster.Machine(0).Quarantine);
        cluster.Heal();
        cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.Contains("quarantine", cluster.Machine(0).Quarantine, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_rollback_is_detected_if_a_pull_or_its_answer_is_all_that_arrives(bool isPull)
    {
        StateMachineCluster cluster = new(2);
        NodeId owner = cluster.Nodes[0];
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        MemoryStore old = cluster.Copy(0);
        LogVersion saved = cluster.Machine(0).Replicas.Own.Watermark;
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "lost"));
        cluster.CutBetween([0], [1]);
        cluster.StartFrom(owner, old);
        cluster.Pass(TimeSpan.FromSeconds(10));
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "new"));

        if (isPull)
        {
            LogPull pull = new(owner, cluster.Machine(1).Replicas.Watermark(owner), Whole: false);
            cluster.Machine(0).Receive(cluster.Nodes[1], pull, cluster.Now);
        }
        else
        {
            LogDelta answer = cluster.Machine(0).Replicas.Own.DeltasAbove(saved, false, int.MaxValue, true).Single();
            cluster.Machine(1).Receive(owner, answer, cluster.Now);
        }

        cluster.Cut.Clear();
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Contains("quarantine", cluster.Machine(0).Quarantine, StringComparison.Ordinal);
    }

    [Fact]
    public void The_address_of_a_running_container_that_the_store_has_lost_stays_taken_until_it_stops()
    {
        StateMachineCluster cluster = new(1);
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        MemoryStore old = cluster.Copy(0);
        EndpointBound lost = Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "lost"));
        cluster.StartFrom(cluster.Nodes[0], old);

        // The second listing comes after a reservation's timeout.
        for (int listing = 0; listing < 2; listing++)
        {
            cluster.Ask<Acknowledged>(0, new ReconcileEngine(["engine-0-demo"], [lost.Endpoint], [], cluster.Now) { Unrecorded = [("engine-0-demo", lost.Address)] });
            Assert.IsType<Refused>(cluster.Run(0, id, "demo", "new", lost.Address));
            cluster.Pass(TimeSpan.FromMinutes(2));
        }

        cluster.Ask<Acknowledged>(0, new ReleaseAddress(id.ToString(), lost.Address));
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "new", lost.Address));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void The_address_of_a_running_container_stays_taken_although_the_old_store_has_its_predecessor(bool hasEnded)
    {
        StateMachineCluster cluster = new(1);
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        EndpointBound first = Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "first"));
        MemoryStore old = cluster.Copy(0);
        cluster.Ask(0, new DeleteEndpoint(first.Endpoint));
        old = hasEnded ? cluster.Copy(0) : old;
        EndpointBound lost = Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "lost", first.Address));
        cluster.StartFrom(cluster.Nodes[0], old);

        // A listing judges only what is older than its grace period, which reaches back to before the start.
        ReconcileEngine listing = new(["engine-0-demo"], [lost.Endpoint], [], TimeSpan.FromTicks(1));
        cluster.Ask<Acknowledged>(0, listing with { Unrecorded = [("engine-0-demo", lost.Address)] });

        Assert.IsType<Refused>(cluster.Run(0, id, "demo", "new", lost.Address));
    }

    [Fact]
    public void A_late_digest_of_the_owner_does_not_let_a_damaged_replica_replace_a_sound_one()
    {
        StateMachineCluster cluster = new(3);
        LogState late = cluster.Machine(0).Replicas.Own.State;
        cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        LogState damaged = cluster.Machine(0).Replicas.Own.State with { ContentHash = ulong.MaxValue };

        cluster.Machine(1).Receive(cluster.Nodes[0], new Digest(0, Reply: true, [late]), cluster.Now);
        cluster.Machine(1).Receive(cluster.Nodes[2], new Digest(0, Reply: true, [damaged]), cluster.Now);

        Assert.Equal(cluster.Nodes[0], Assert.Single(cluster.Machine(1).Outbox.Effects.OfType<Effect.Send>()).To);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void Replicas_that_differ_become_alike_when_their_owner_has_lost_what_they_hold(
        bool writesAgain, bool relays)
    {
        StateMachineCluster cluster = new(3);
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        MemoryStore old = cluster.Copy(0);
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "lost"));
        RecordKey key = RecordKey.Endpoint(id, StateMachineCluster.EndpointOf("lost", 0));
        LogEntry entry = cluster.Machine(1).Replicas.Log(cluster.Nodes[0])!.Entry(key)!;
        MemoryStore forged = cluster.Copy(1);
        forged.Commit([new(Buckets.Replica, LogRows.Key(cluster.Nodes[0], key), LogRows.Value(new(key, entry.Version, null)))]);

        cluster.CutBetween([0], [1, 2]);
        cluster.CutBetween([1], [2]);
        cluster.StartFrom(cluster.Nodes[1], forged);
        cluster.Pass(TimeSpan.FromSeconds(5));
        Assert.NotEqual(HashOfFirst(cluster, 1), HashOfFirst(cluster, 2));
        cluster.StartFrom(cluster.Nodes[0], old);
        if (writesAgain)
        {
            // The owner's log then reaches a later version than the replicas, which catch up with it.
            cluster.Pass(TimeSpan.FromSeconds(10));
            Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "new"));
        }

        if (relays)
        {
            cluster.Machine(1).SetWatched([cluster.Nodes[1], cluster.Nodes[2]]);
            cluster.Machine(2).SetWatched([cluster.Nodes[1], cluster.Nodes[2]]);
            cluster.Pass(TimeSpan.FromSeconds(2));
        }

        cluster.Heal();
        cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.AnnounceQuarantine(0);
        cluster.Pass(TimeSpan.FromSeconds(30));

        Assert.Equal(HashOfFirst(cluster, 1), HashOfFirst(cluster, 2));
        Assert.NotEqual(HashOfFirst(cluster, 0), HashOfFirst(cluster, 1));
    }

    [Fact]
    public void Replicas_that_differ_are_repaired_by_the_owner_at_the_next_comparison_with_anyone()
    {
        StateMachineCluster cluster = new(20);
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "kept"));
        RecordKey key = RecordKey.Endpoint(id, StateMachineCluster.EndpointOf("kept", 0));
        LogEntry entry = cluster.Machine(1).Replicas.Log(cluster.Nodes[0])!.Entry(key)!;
        for (int i = 1; i <= 5; i++)
        {
            MemoryStore forged = cluster.Copy(i);
            forged.Commit([new(Buckets.Replica, LogRows.Key(cluster.Nodes[0], key), LogRows.Value(new(key, entry.Version, null)))]);
            cluster.StartFrom(cluster.Nodes[i], forged);
        }

        cluster.Pass(TimeSpan.FromSeconds(3));

        Assert.All(Enumerable.Range(1, 5), i => Assert.Equal(HashOfFirst(cluster, 0), HashOfFirst(cluster, i)));
    }

    private static ulong HashOfFirst(StateMachineCluster cluster, int holder) => cluster.Machine(holder).Replicas.Log(cluster.Nodes[0])!.Hash;

    [Fact]
    public void A_restart_from_the_newest_disk_is_no_rollback()
    {
        StateMachineCluster cluster = new(2);
        NetworkId id = cluster.MakeNetwork(0, "demo", "172.30.0.0/24");
        Assert.IsType<EndpointBound>(cluster.Run(0, id, "demo", "kept"));
        cluster.Start(cluster.Nodes[0]);
        cluster.Pass(TimeSpan.FromSeconds(3));
        Assert.Null(cluster.Machine(0).Quarantine);
    }
}
