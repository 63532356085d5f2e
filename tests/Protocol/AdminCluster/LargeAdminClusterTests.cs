using MeshNet.Protocol.AdminCluster;

namespace MeshNet.Protocol.Tests.AdminCluster;

/// <summary>In a large mesh the admin cluster forms late rather than add to an overload.</summary>
public sealed class LargeAdminClusterTests
{
    private const int Hosts = 32;
    private const uint Partition = 5;

    private static readonly NodeId Self = new(Hosts);
    private static readonly AdminSupervisorOptions Timing = new AdminSupervisorOptions().For(Hosts);

    private readonly AdminSupervisor _supervisor = new(new AdminSupervisorOptions(), Self);

    [Fact]
    public void The_cluster_forms_sits_out_a_stall_of_a_third_and_forms_again_after_all_restart()
    {
        AdminSupervisorMesh mesh = new(seed: 1);
        Enumerable.Range(0, Hosts).Select(_ => mesh.Add()).ToList().ForEach(host => host.Boot());
        AwaitClean(mesh);

        (int, int) before = Work();
        List<AdminSupervisorHost> third = mesh.Hosts[..(Hosts / 3)];
        third.ForEach(host => host.Freeze());
        mesh.RunFor(TimeSpan.FromSeconds(8));
        third.ForEach(host => host.Resume());
        mesh.RunFor(TimeSpan.FromMinutes(1));
        Assert.Equal(before, Work());
        Assert.True(mesh.IsClean(), mesh.Log);

        mesh.Hosts.ForEach(host => host.CutPower());
        mesh.Hosts.ForEach(host => host.Boot());
        AwaitClean(mesh);

        (int, int) Work() => (mesh.Hosts.Sum(host => host.Restarts), mesh.Hosts.Sum(host => host.Announcements));
    }

    [Theory]
    [InlineData(MemberStatus.Dead)]
    [InlineData(MemberStatus.Suspect)]
    public void Nothing_is_done_or_announced_while_membership_keeps_changing(MemberStatus trouble)
    {
        Assert.Empty(Start());
        for (int second = 1; second <= 100; second++)
        {
            Assert.Empty(_supervisor.See(TimeSpan.FromSeconds(second), View(troubled: 2 + (second % 2), trouble)));
            Assert.Equal(Timing.IdleInterval, _supervisor.Interval);
        }

        Assert.Equal([new AdminSupervisorEffect.Join(new NodeId(Partition))], NextEffects());
        Assert.Equal(Timing.GossipInterval, _supervisor.Interval);
    }

    [Fact]
    public void A_host_that_is_woken_late_does_nothing_until_it_has_caught_up()
    {
        Start();
        for (int round = 0; round < 10; round++)
        {
            Assert.Empty(_supervisor.Advance(_supervisor.NextWakeUp!.Value + TimeSpan.FromSeconds(2)));
        }

        Assert.IsType<AdminSupervisorEffect.Join>(Assert.Single(NextEffects()));
    }

    [Fact]
    public void A_restart_is_announced_once_if_the_first_join_succeeds()
    {
        Start();
        Assert.Equal([new AdminSupervisorEffect.Restart()], _supervisor.ShutOut(TimeSpan.Zero));
        Assert.Empty(_supervisor.Started(TimeSpan.Zero, start: 100));
        Assert.IsType<AdminSupervisorEffect.Join>(Assert.Single(NextEffects()));

        AdminMember[] members = [new(new NodeId(Partition), Partition, AdminMemberStatus.Up), new(Self, 100, AdminMemberStatus.Joining)];
        Assert.Equal([new AdminSupervisorEffect.Announce(new(100, Partition))], _supervisor.See(_supervisor.NextWakeUp!.Value, members, hasConverged: false));
    }

    private static void AwaitClean(AdminSupervisorMesh mesh)
    {
        for (TimeSpan end = mesh.Now + TimeSpan.FromMinutes(2); !mesh.IsClean(); mesh.RunFor(TimeSpan.FromSeconds(5)))
        {
            Assert.True(mesh.Now < end, mesh.Log);
        }
    }

    /// <summary>All other hosts are in one cluster, each with its number as its uid.</summary>
    private static MembershipView View(int troubled = 0, MemberStatus trouble = MemberStatus.Alive) => new(Self, Enumerable.Range(1, Hosts - 1)
        .Select(number => new Member(new NodeId((uint)number), "", new IPEndPoint(0, 0), default, 0, number == troubled ? trouble : MemberStatus.Alive)
        {
            Admin = new((uint)number, Partition),
        })
        .ToImmutableSortedDictionary(member => member.Id, member => member));

    private AdminSupervisorEffect[] Start() => [.. _supervisor.See(TimeSpan.Zero, View()), .. _supervisor.Started(TimeSpan.Zero, start: 99)];

    private IReadOnlyList<AdminSupervisorEffect> NextEffects() =>
        Enumerable.Range(0, 5).Select(_ => _supervisor.Advance(_supervisor.NextWakeUp!.Value)).First(effects => effects.Count > 0);
}
