using MeshNet.Protocol.AdminCluster;
using MeshNet.Testing;
using Xunit.Abstractions;

namespace MeshNet.Protocol.Tests.AdminCluster;

public sealed class AdminSupervisorTests(ITestOutputHelper output)
{
    private const int Seeds = 500;

    [Fact]
    public void Every_history_ends_in_one_clean_cluster_of_all_live_hosts()
    {
        int seeds = Effort.Of(Seeds);
        (TimeSpan? Took, string Log)[] histories = new (TimeSpan?, string)[seeds];
        Parallel.For(0, seeds, index => histories[index] = AdminSupervisorHistory.Play((ulong)index));

        string[] failed = [.. histories.Select((history, seed) => (history, seed))
            .Where(one => one.history.Took is null)
            .Select(one => $"seed {one.seed}:\n{one.history.Log}")];
        Assert.True(failed.Length == 0, $"{failed.Length} of {seeds} do not, such as {failed.MinBy(one => one.Length)}");

        double[] seconds = [.. histories.Select(history => history.Took!.Value.TotalSeconds).Order()];
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"after membership agreed: half within {seconds[seeds / 2]:0.0} s, 99 % within {seconds[seeds * 99 / 100]:0.0} s, all within {seconds[^1]:0.0} s"));
    }

    /// <summary>The search begins at a seed that is known to show it, and goes on from there if the histories change.</summary>
    [Theory]
    [InlineData(AdminSupervisorSabotage.EverybodyFounds, 0)]
    [InlineData(AdminSupervisorSabotage.NobodyDowns, 0)]
    [InlineData(AdminSupervisorSabotage.IslandsStay, 0)]
    [InlineData(AdminSupervisorSabotage.EndsInSilence, 37)]
    public void Without_one_of_the_rules_some_history_does_not(AdminSupervisorSabotage broken, int firstSeed) =>
        Assert.Contains(Enumerable.Range(firstSeed, Seeds), seed => AdminSupervisorHistory.Play((ulong)seed, broken).Took is null);

    /// <summary>The others ignore the gossip of a member that they never heard of, so it has to notice that itself.</summary>
    [Theory]
    [InlineData(AdminSupervisorSabotage.None, true)]
    [InlineData(AdminSupervisorSabotage.DivisionIsIgnored, false)]
    public void A_joiner_that_only_a_dead_member_knew_of_joins_again(AdminSupervisorSabotage broken, bool isTogether)
    {
        AdminSupervisorMesh mesh = FiveHosts(seed: 1, broken);
        AdminSupervisorHost joiner = mesh.Add();
        joiner.Boot();
        for (int step = 0; step < 10_000 && joiner.Admin is not { Members.Length: > 0 }; step++)
        {
            mesh.RunFor(TimeSpan.FromMilliseconds(1));
        }

        mesh.Hosts.Single(host => host != joiner && host.Admin!.Members.Any(member => member.Host == joiner.Id)).CutPower();
        mesh.RunFor(TimeSpan.FromSeconds(30));

        Assert.Equal(isTogether, mesh.IsTogether());
    }

    [Fact]
    public void A_host_that_was_taken_for_dead_for_some_seconds_does_not_restart()
    {
        AdminSupervisorMesh mesh = FiveHosts(seed: 1);

        // Without the oldest the cluster changes its name, and hosts that notice that seconds apart take it for a split.
        foreach (AdminSupervisorHost host in mesh.Hosts.Where(host => host.Place.Start != host.Place.Partition))
        {
            host.Freeze();
            mesh.RunFor(TimeSpan.FromSeconds(15));
            host.Resume();
            mesh.RunFor(TimeSpan.FromSeconds(10));
        }

        Assert.True(mesh.IsClean() && mesh.Hosts.All(host => host.Restarts == 0), mesh.Log);
    }

    [Theory]
    [InlineData(AdminSupervisorSabotage.None, true)]
    [InlineData(AdminSupervisorSabotage.QuarantineIsIgnored, false)]
    public void A_frozen_host_that_goes_on_is_back_soon_because_it_hears_that_it_was_shut_out(AdminSupervisorSabotage broken, bool isAlwaysBack) =>
        Assert.Equal(isAlwaysBack, Enumerable.Range(0, 20).All(seed => IsBackAfterFreeze((ulong)seed, broken)));

    [Fact]
    public void A_host_without_an_admin_system_is_not_waited_for()
    {
        NodeId self = new(2);
        Member earlierVersion = new(new NodeId(1), "docker-node1", new IPEndPoint(0, 0), default, 0, MemberStatus.Alive);
        AdminSupervisor supervisor = new(new AdminSupervisorOptions(), self);

        supervisor.Started(TimeSpan.Zero, start: 7);
        supervisor.See(TimeSpan.Zero, new MembershipView(self, ImmutableSortedDictionary<NodeId, Member>.Empty.Add(earlierVersion.Id, earlierVersion)));

        Assert.Contains(new AdminSupervisorEffect.Found(), supervisor.Advance(supervisor.NextWakeUp!.Value));
    }

    [Fact]
    public void A_downed_member_that_gossip_brings_back_is_downed_again()
    {
        (NodeId self, NodeId gone) = (new(1), new(2));
        AdminSupervisor supervisor = new(new AdminSupervisorOptions(), self);
        supervisor.Started(TimeSpan.Zero, start: 7);

        Assert.True(Downs(AdminMemberStatus.Joining));
        Assert.False(Downs(AdminMemberStatus.Joining));
        Assert.False(Downs(AdminMemberStatus.Down));
        Assert.True(Downs(AdminMemberStatus.Joining));

        bool Downs(AdminMemberStatus status) => supervisor
            .See(TimeSpan.Zero, [new(self, 7, AdminMemberStatus.Up), new(gone, 9, status)], hasConverged: false)
            .Contains(new AdminSupervisorEffect.Down(gone));
    }

    [Fact]
    public void A_host_that_leaves_ends_its_admin_system_once_and_for_all()
    {
        AdminSupervisor supervisor = new(new AdminSupervisorOptions(), new NodeId(1));
        supervisor.Started(TimeSpan.Zero, start: 7);

        Assert.Equal([new AdminSupervisorEffect.Announce(AdminPosition.None), new AdminSupervisorEffect.End()], supervisor.Retire(TimeSpan.Zero));
        Assert.Empty(supervisor.ShutOut(TimeSpan.Zero));
        Assert.Empty(supervisor.Started(TimeSpan.Zero, start: 8));
        Assert.Null(supervisor.NextWakeUp);
    }

    private static AdminSupervisorMesh FiveHosts(ulong seed, AdminSupervisorSabotage broken = AdminSupervisorSabotage.None)
    {
        AdminSupervisorMesh mesh = new(seed, broken);
        for (int i = 0; i < 5; i++)
        {
            mesh.Add().Boot();
        }

        mesh.RunFor(TimeSpan.FromSeconds(20));
        return mesh;
    }

    private static bool IsBackAfterFreeze(ulong seed, AdminSupervisorSabotage broken)
    {
        AdminSupervisorMesh mesh = FiveHosts(seed, broken);
        mesh.Hosts[2].Freeze();
        mesh.RunFor(mesh.Options.DownGrace + TimeSpan.FromSeconds(20));
        Assert.True(mesh.IsClean(), mesh.Log);

        mesh.Hosts[2].Resume();
        mesh.RunFor(TimeSpan.FromSeconds(8));
        return mesh.IsClean();
    }
}
