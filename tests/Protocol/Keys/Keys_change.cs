using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Replication;
using MeshNet.Protocol.Tests.Mesh;
using MeshNet.Testing;

namespace MeshNet.Protocol.Tests.Keys;

/// <summary>The mesh's key changes while it runs: everybody has it before anybody uses it, and nobody is lost who was away (R25).</summary>
public sealed class Keys_change
{
    private static readonly TimeSpan Soon = TimeSpan.FromSeconds(15);

    [Fact]
    public void Every_host_uses_the_new_key_and_has_retired_the_old_one()
    {
        StateMachineCluster cluster = new(5);
        KeyId old = cluster.Keys(0).Primary;
        Rotate(cluster, 2);
        cluster.Pass(Soon);
        AssertSettled(cluster);
        Assert.All(Enumerable.Range(0, 5), i => Assert.True(cluster.Keys(i).Find(old)!.IsRetired));
        Assert.Equal(0, cluster.Unheard);
    }

    [Fact]
    public void After_a_month_the_retired_key_is_gone_and_the_one_in_use_still_works()
    {
        StateMachineCluster cluster = new(3);
        KeyId old = cluster.Keys(0).Primary;
        Rotate(cluster, 2);
        cluster.Pass(Soon);

        cluster.Pass(TimeSpan.FromDays(6), step: TimeSpan.FromHours(1));
        Assert.NotNull(cluster.Keys(0).Find(old));
        cluster.Pass(TimeSpan.FromDays(25), step: TimeSpan.FromHours(1));
        Assert.Null(cluster.Keys(0).Find(old));

        Rotate(cluster, 1);
        cluster.Pass(Soon);
        AssertSettled(cluster);
        Assert.Equal(0, cluster.Unheard);
    }

    [Fact]
    public void While_a_host_that_can_be_reached_lacks_the_key_nobody_uses_it()
    {
        StateMachineCluster cluster = new(3);
        KeyId old = cluster.Keys(0).Primary;
        cluster.Cut.Add((cluster.Nodes[0], cluster.Nodes[2]));
        cluster.Cut.Add((cluster.Nodes[1], cluster.Nodes[2]));
        Rotate(cluster, 0);
        cluster.Pass(Soon);
        Assert.All([0, 1], i => Assert.Equal(old, cluster.Keys(i).Primary));
        Refused refused = cluster.Ask<Refused>(0, GetJoinSecret.Instance);
        Assert.StartsWith("the mesh's key is being rotated", refused.Reason, StringComparison.Ordinal);
        Assert.StartsWith("the mesh's key is already being rotated", cluster.Ask<Refused>(1, RotateKey.Instance).Reason, StringComparison.Ordinal);

        cluster.Cut.Clear();
        cluster.Pass(Soon);
        AssertSettled(cluster);
    }

    [Fact]
    public void A_host_that_left_just_before_a_rotation_is_told_why_nobody_confirms_it()
    {
        StateMachineCluster cluster = new(3);
        // As if its daemon had died before it could answer.
        cluster.Send(2, LeaveMesh.Instance);
        cluster.Pass(TimeSpan.FromSeconds(3));
        cluster.SetPeers(0, 1);
        cluster.SetPeers(1, 0);
        cluster.SetPeers(2);
        Rotate(cluster, 0);
        cluster.Machine(2).Refused(cluster.Now);
        cluster.Pass(Soon);
        cluster.Machine(2).Refused(cluster.Now);

        Assert.Contains($"'meshnet node rm {cluster.Nodes[2]} --assert-off'", cluster.Ask<Refused>(2, LeaveMesh.Instance).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_host_that_was_off_catches_up_by_its_letter()
    {
        StateMachineCluster cluster = new(3);
        cluster.Stop(2);
        Rotate(cluster, 0);
        cluster.Pass(Soon);
        KeyReport report = cluster.Ask<KeyReport>(0, GetKeyReport.Instance);
        Assert.Equal([KeyProgress.Switched, KeyProgress.Switched, KeyProgress.Lacking], report.Hosts.Select(host => host.Progress));

        cluster.Start(cluster.Nodes[2]);
        cluster.Heal();
        cluster.Pass(Soon);
        AssertSettled(cluster);
    }

    [Fact]
    public void The_maker_may_die_once_one_other_has_the_news()
    {
        StateMachineCluster cluster = new(4);
        cluster.Cut.UnionWith([(cluster.Nodes[0], cluster.Nodes[2]), (cluster.Nodes[0], cluster.Nodes[3])]);
        Rotate(cluster, 0);
        cluster.Stop(0);
        cluster.Pass(Soon);
        Assert.All([1, 2, 3], i => Assert.True(cluster.Keys(i) is { IsSettled: true, Primary.Stamp: 1 }));
    }

    [Fact]
    public void Of_two_changes_on_two_sides_of_a_partition_one_wins_although_both_were_done()
    {
        StateMachineCluster cluster = new(4);
        cluster.CutBetween([0, 1], [2, 3]);
        Rotate(cluster, 0);
        Rotate(cluster, 3);
        cluster.Pass(Soon);
        KeyId[] both = [cluster.Keys(0).Primary, cluster.Keys(3).Primary];
        Assert.All(Enumerable.Range(0, 4), i => Assert.True(cluster.Keys(i).IsSettled));
        Assert.NotEqual(both[0], both[1]);

        cluster.Heal();
        cluster.Pass(Soon);
        AssertSettled(cluster);
        Assert.Equal(both.Max(), cluster.Keys(0).Primary);
    }

    [Fact]
    public void Who_joined_with_the_old_token_meanwhile_is_shut_out_and_told_so()
    {
        StateMachineCluster cluster = new(3);
        cluster.Cut.UnionWith([(cluster.Nodes[0], cluster.Nodes[2]), (cluster.Nodes[1], cluster.Nodes[2])]);
        Rotate(cluster, 0);
        int joiner = cluster.Join();
        cluster.Cut.Clear();
        cluster.Pass(Soon);
        KeyReport report = cluster.Ask<KeyReport>(0, GetKeyReport.Instance);
        Assert.Equal(KeyProgress.LeftOut, report.Hosts.Single(host => host.Node == cluster.Nodes[joiner]).Progress);
        Assert.StartsWith(
            "the mesh's key was rotated without this host", cluster.Ask<KeyReport>(joiner, GetKeyReport.Instance).Error?.Message, StringComparison.Ordinal);
        Assert.All([0, 1, 2], i => Assert.True(cluster.Keys(i) is { IsSettled: true, Primary.Stamp: 1 }));
    }

    [Fact]
    public void The_advice_to_reset_ends_when_a_member_is_reachable_again()
    {
        StateMachineCluster cluster = new(2);
        cluster.SetPeers(0);
        cluster.Machine(0).Refused(cluster.Now);
        cluster.Pass(Soon);
        cluster.Machine(0).Refused(cluster.Now);
        Assert.Equal(HostPhase.ShutOut, cluster.Machine(0).Standing.Phase);

        cluster.SetPeers(0, 1);
        cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.Null(cluster.Ask<KeyReport>(0, GetKeyReport.Instance).Error);
        Assert.Single(cluster.Told, told => told.Text.Contains("no longer advised", StringComparison.Ordinal));
    }

    [Fact]
    public void Rejects_from_before_a_host_got_the_new_key_do_not_count_against_it()
    {
        StateMachineCluster cluster = new(2);
        cluster.SetPeers(0);
        cluster.Machine(0).Refused(cluster.Now);
        cluster.Pass(Soon);
        Rotate(cluster, 1);
        cluster.Pass(TimeSpan.FromSeconds(1));
        Assert.Equal(cluster.Keys(1).Newest.Id, cluster.Keys(0).Newest.Id);

        cluster.Machine(0).Refused(cluster.Now);
        Assert.Null(cluster.Ask<KeyReport>(0, GetKeyReport.Instance).Error);
    }

    /// <summary>It was off when it was removed and the key changed: nobody opens what it sends, and nobody has a letter for it.</summary>
    [Fact]
    public void Who_reaches_nobody_and_is_refused_is_told_why()
    {
        StateMachineCluster cluster = new(3);
        cluster.Machine(2).Refused(cluster.Now);
        cluster.Pass(Soon);
        cluster.Machine(2).Refused(cluster.Now);
        Assert.Null(cluster.Ask<KeyReport>(2, GetKeyReport.Instance).Error);

        cluster.Stop(0);
        cluster.Stop(1);
        cluster.Machine(2).Refused(cluster.Now);
        Assert.Null(cluster.Ask<KeyReport>(2, GetKeyReport.Instance).Error);
        cluster.Pass(Soon);
        cluster.Machine(2).Refused(cluster.Now);
        Assert.StartsWith("the mesh's key was rotated without this host", cluster.Ask<KeyReport>(2, GetKeyReport.Instance).Error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Who_has_not_joined_yet_keeps_the_key_that_lets_it_in()
    {
        StateMachineCluster cluster = new(1);
        cluster.Stop(0);
        int joiner = cluster.Join();
        cluster.Pass(Soon);
        Assert.StartsWith("this host is still joining the mesh", cluster.Ask<Refused>(joiner, RotateKey.Instance).Reason, StringComparison.Ordinal);
        cluster.Start(cluster.Nodes[0]);
        cluster.Heal();
        cluster.Pass(Soon);
        Rotate(cluster, joiner);
    }

    [Fact]
    public void Who_joined_with_the_new_token_changes_the_key_like_any_other()
    {
        StateMachineCluster cluster = new(2);
        Rotate(cluster, 0);
        cluster.Pass(Soon);
        int joiner = cluster.Join(cluster.Ask<JoinSecret>(1, GetJoinSecret.Instance).Secret);
        cluster.Pass(Soon);
        AssertSettled(cluster);

        Rotate(cluster, joiner);
        cluster.Pass(Soon);
        AssertSettled(cluster);
        Assert.Equal(2UL, cluster.Keys(0).Primary.Stamp);
    }

    [Fact]
    public void A_retired_key_does_not_help_a_removed_host_to_make_another()
    {
        StateMachineCluster cluster = new(3);
        cluster.Stop(2);
        long removal = cluster.Send(0, new RemoveNodes([cluster.Nodes[2].ToString()], AssertOff: true));
        cluster.Pass(Soon);
        Assert.IsType<NodesRemoved>(cluster.Answer(removal));
        Rotate(cluster, 0);
        cluster.Pass(Soon);
        KeyId key = cluster.Keys(0).Primary;

        cluster.Start(cluster.Nodes[2]);
        cluster.SetPeers(2);
        cluster.Pass(Soon);
        Assert.Equal(0UL, cluster.Keys(2).Newest.Id.Stamp);
        cluster.Send(2, RotateKey.Instance);
        cluster.Pass(Soon);
        Assert.All([0, 1], i => Assert.Equal(key, cluster.Keys(i).Newest.Id));
    }

    [Fact]
    public void A_host_of_an_earlier_version_is_named_and_nothing_changes()
    {
        StateMachineCluster cluster = new(2);
        NodeId old = new(77);
        LogEntry entry = new(RecordKey.Node, new LogVersion(1, 1), new NodeRecord("docker-node7", IPAddress.Parse("192.0.2.7"), 1500, "0.1").Encode());
        cluster.Machine(0).Receive(old, new Push(new LogDelta(old, LogVersion.Zero, new LogVersion(1, 1), Reset: false, [entry]), 0, 1, 0), cluster.Now);
        Refused refused = cluster.Ask<Refused>(0, RotateKey.Instance);
        Assert.StartsWith("docker-node7 runs meshnet 0.1, which cannot rotate keys", refused.Reason, StringComparison.Ordinal);
        Assert.True(cluster.Keys(0) is { IsSettled: true, Primary.Stamp: 0 });
    }

    /// <summary>Whoever has the old token can write into the log of a host that is off.</summary>
    [Fact]
    public void A_forged_public_key_gets_no_letter()
    {
        StateMachineCluster cluster = new(3);
        cluster.Stop(2);
        KeyPair thief = KeyPair.Make(new SplitMix64(99));
        NodeLog log = cluster.Machine(0).Replicas.Log(cluster.Nodes[2])!;
        KeyRecord forged = KeyRecord.Decode(log.Value(RecordKey.Key)) with { Own = thief.Public };
        LogVersion next = new(9, 1);
        LogDelta delta = new(log.Owner, log.Watermark, next, Reset: false, [new LogEntry(RecordKey.Key, next, forged.Encode())]);
        cluster.Machine(0).Receive(cluster.Nodes[1], new Push(delta, 0, 1, 0), cluster.Now);
        cluster.Pass(Soon);
        Assert.Contains(cluster.Told, told => told.Text.Contains("shows a changed public key", StringComparison.Ordinal));

        Rotate(cluster, 0);
        KeyNews news = cluster.News(0)!;
        Assert.Null(KeyWrapping.Open(news, news.For(log.Owner)!, thief, KeyRecord.Decode(cluster.Machine(0).Replicas.Own.Value(RecordKey.Key)).Own));
    }

    /// <summary>Hosts crash and are cut off at any moment, and several operators change the key, in histories drawn from seeds.</summary>
    [Fact]
    public void Whatever_happens_meanwhile_all_use_one_key_in_the_end()
    {
        for (ulong seed = 1; seed <= (ulong)Effort.Of(40); seed++)
        {
            SplitMix64 random = new(seed);
            StateMachineCluster cluster = new(2 + random.Next(4));
            int count = cluster.Nodes.Count;
            for (int step = 0; step < 30; step++)
            {
                int host = random.Next(count);
                switch (random.Next(6))
                {
                    case 0 when cluster.IsUp(host): cluster.Send(host, RotateKey.Instance); break;
                    case 1 when cluster.IsUp(host): cluster.Stop(host); break;
                    case 2 when !cluster.IsUp(host): cluster.Start(cluster.Nodes[host]); break;
                    case 3: cluster.CutBetween([host], [.. Enumerable.Range(0, count).Where(other => other != host && random.Next(2) == 0)]); break;
                    case 4: cluster.Heal(); break;
                    default: cluster.Pass(TimeSpan.FromMilliseconds(100 * (1 + random.Next(40)))); break;
                }
            }

            foreach (int host in Enumerable.Range(0, count).Where(host => !cluster.IsUp(host)))
            {
                cluster.Start(cluster.Nodes[host]);
            }

            cluster.Heal();
            cluster.Pass(TimeSpan.FromSeconds(40));
            AssertSettled(cluster, $"seed {seed}");
        }
    }

    private static void Rotate(StateMachineCluster cluster, int host) => cluster.Ask<KeyReport>(host, RotateKey.Instance);

    private static void AssertSettled(StateMachineCluster cluster, string where = "")
    {
        string[] keys = [.. Enumerable.Range(0, cluster.Nodes.Count).Select(i => $"{cluster.Keys(i).Primary} {cluster.Keys(i).IsSettled}").Distinct()];
        Assert.True(keys is [var all] && all.EndsWith("True", StringComparison.Ordinal), $"{where}: {string.Join(", ", keys)}");
        KeyReport report = cluster.Ask<KeyReport>(0, GetKeyReport.Instance);
        Assert.Equal((cluster.Nodes.Count, null), (report.Hosts.Count(host => host.Progress == KeyProgress.Switched), report.Error));
    }
}
