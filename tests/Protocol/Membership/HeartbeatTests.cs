namespace MeshNet.Protocol.Tests.Membership;

public sealed class HeartbeatTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly SwimCluster _cluster = SwimCluster.Formed(5, 2);

    private SwimNode Relay => _cluster.Nodes[0];

    private SwimNode Home => _cluster.Nodes[1];

    private long ProbesSent => _cluster.Nodes.Sum(node => node.Swim.Status.ProbesSent);

    [Fact]
    public void Heartbeats_stand_in_for_probes_until_one_is_late()
    {
        ComeToRest();
        long before = ProbesSent;

        Beat(60, Home.StartNonce);
        Assert.Equal(before, ProbesSent);

        _cluster.RunFor(Second * 0.4);
        Assert.Equal(before + 2, ProbesSent);
    }

    [Fact]
    public void The_heartbeats_of_another_start_do_not_keep_a_member_alive()
    {
        ComeToRest();
        Home.Crash();

        Beat(5, Home.StartNonce + 1);

        Assert.Equal(MemberStatus.Dead, Relay.StatusOf(Home));
    }

    [Fact]
    public void Membership_that_hangs_vouches_for_less_than_two_seconds()
    {
        ComeToRest();

        Assert.All(_cluster.Nodes, node =>
            Assert.InRange(node.Vouched!.Until - _cluster.Now, Second / 2, Second * 1.5));
    }

    [Theory]
    [InlineData(MemberStatus.Alive, true)]
    [InlineData(MemberStatus.Suspect, false)]
    public void A_host_is_watched_only_while_all_its_relays_are_alive(MemberStatus relayStatus, bool isWatched)
    {
        Member first = Relay.View.Members[Relay.Id];
        Member second = first with { Id = new(99), Status = relayStatus };
        Member home = Home.View.Members[Home.Id] with { Reach = new(Inbound.Translated, [first.Id, second.Id]) };

        Assert.Equal(isWatched, home.IsWatched(id => id == first.Id ? first : second));
    }

    private void ComeToRest()
    {
        Home.Do(swim => swim.ChangeReach(_cluster.Now, new(Inbound.Translated, [Relay.Id])));
        Beat(20, Home.StartNonce);
    }

    /// <summary>Does the transport's part, once a second.</summary>
    private void Beat(int seconds, ulong startNonce)
    {
        for (int second = 0; second < seconds; second++)
        {
            LinkProbe probe = new(1, Relay.Id, Home.Address) { TableHash = Home.Vouched!.TableHash };
            LinkAck ack = new(1, Relay.Address, Home.Address, Inbound.Open)
            {
                TableHash = Relay.Vouched?.TableHash ?? 0,
            };
            Relay.Receive(Home.Id, startNonce, Home.Address, probe);
            Home.Receive(Relay.Id, Relay.StartNonce, Relay.Address, ack);
            _cluster.RunFor(Second);
        }
    }
}
