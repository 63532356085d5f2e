using MeshNet.Protocol.Membership;

namespace MeshNet.Protocol.Tests.Membership;

/// <summary>Only a member admits, and a join that fails leaves nobody waiting.</summary>
public sealed class FailedJoinTests
{
    private static readonly TimeSpan Over = SwimOptions.Default.JoinTimeout + TimeSpan.FromMilliseconds(1);

    [Fact]
    public void Two_joiners_do_not_admit_each_other()
    {
        SwimCluster cluster = new(1);
        (SwimNode one, SwimNode other) = (Joiner(cluster), Joiner(cluster));

        one.Do(swim => swim.Join(cluster.Now, other.Address));
        other.Do(swim => swim.Join(cluster.Now, one.Address));
        cluster.RunFor(Over);

        Assert.All(cluster.Nodes, node =>
        {
            Assert.Contains("is not in the mesh", Failure(node), StringComparison.Ordinal);
            Assert.Equal([node.Id], node.View.Members.Keys);
        });
    }

    [Fact]
    public void A_joiner_admits_others_once_a_member_has_admitted_it()
    {
        SwimCluster cluster = SwimCluster.Formed(2, 1);
        (SwimNode first, SwimNode second) = (Joiner(cluster), Joiner(cluster));

        second.Do(swim => swim.Join(cluster.Now, first.Address));
        cluster.RunFor(TimeSpan.FromSeconds(1));
        first.Do(swim => swim.Join(cluster.Now, cluster.Nodes[0].Address));

        Assert.True(cluster.RunUntil(cluster.AllSeeAllAlive, TimeSpan.FromSeconds(3)));
    }

    [Fact]
    public void A_joiner_whose_contact_is_silent_joins_through_a_member_that_calls_it()
    {
        SwimCluster cluster = SwimCluster.Formed(4, 1);
        SwimNode joiner = Joiner(cluster);

        joiner.Do(swim => swim.Join(cluster.Now, IPEndPoint.Parse("192.0.2.99:7947")));
        cluster.RunFor(TimeSpan.FromSeconds(1));
        cluster.Nodes[0].Do(swim => swim.Try(cluster.Now, joiner.Address));

        Assert.True(cluster.RunUntil(cluster.AllSeeAllAlive, TimeSpan.FromSeconds(3)));
    }

    [Fact]
    public void A_joiner_that_never_got_its_answer_says_goodbye_to_its_contact()
    {
        SwimCluster cluster = SwimCluster.Formed(3, 3);
        SwimNode joiner = Joiner(cluster);
        cluster.Cut = (_, to) => to == joiner;

        joiner.Do(swim => swim.Join(cluster.Now, cluster.Nodes[0].Address));
        cluster.RunFor(Over);
        joiner.Do(swim => swim.Leave(cluster.Now));
        cluster.RunFor(cluster.Options.LeaveTime);
        joiner.Crash();
        cluster.RunFor(TimeSpan.FromSeconds(10));

        Assert.True(cluster.AllSee(joiner, MemberStatus.Left));
    }

    [Fact]
    public void A_full_table_fails_the_join_and_is_a_problem_of_the_contact()
    {
        SwimCluster cluster = SwimCluster.Formed(4, 2, SwimOptions.Default with { MembersMax = 2 });
        SwimNode joiner = Joiner(cluster);

        joiner.Do(swim => swim.Join(cluster.Now, cluster.Nodes[0].Address));
        cluster.RunFor(Over);

        Assert.Contains("knows 2 hosts, which is the limit", Failure(joiner), StringComparison.Ordinal);
        Assert.Contains("is not accepted", Assert.Single(cluster.Nodes[0].View.Problems).Message, StringComparison.Ordinal);
    }

    private static string Failure(SwimNode node) => node.Events.OfType<MembershipEvent.JoinFailed>().Single().Reason;

    private static SwimNode Joiner(SwimCluster cluster)
    {
        SwimNode joiner = cluster.Add();
        joiner.IsJoining = true;
        joiner.Start();
        return joiner;
    }
}
