using MeshNet.Protocol.AdminCluster;
using Xunit.Abstractions;

namespace MeshNet.Protocol.Tests.AdminCluster;

public sealed class StewardTests(ITestOutputHelper output)
{
    private const int Seeds = 500;

    [Fact]
    public void Every_history_ends_in_one_clean_cluster_of_all_live_hosts()
    {
        (TimeSpan? Took, string Log)[] histories = new (TimeSpan?, string)[Seeds];
        Parallel.For(0, Seeds, index => histories[index] = StewardHistory.Play((ulong)index));

        string[] failed = [.. histories.Select((history, seed) => (history, seed))
            .Where(one => one.history.Took is null)
            .Select(one => $"seed {one.seed}:\n{one.history.Log}")];
        Assert.True(failed.Length == 0, $"{failed.Length} of {Seeds} do not, such as {failed.MinBy(one => one.Length)}");

        double[] seconds = [.. histories.Select(history => history.Took!.Value.TotalSeconds).Order()];
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"after membership agreed: half within {seconds[Seeds / 2]:0.0} s, 99 % within {seconds[Seeds * 99 / 100]:0.0} s, all within {seconds[^1]:0.0} s"));
    }

    [Theory]
    [InlineData(StewardSabotage.EverybodyFounds)]
    [InlineData(StewardSabotage.NobodyDowns)]
    [InlineData(StewardSabotage.IslandsStay)]
    [InlineData(StewardSabotage.DivisionIsIgnored)]
    [InlineData(StewardSabotage.EndsInSilence)]
    public void Without_one_of_the_rules_some_history_does_not(StewardSabotage broken) =>
        Assert.Contains(Enumerable.Range(0, Seeds), seed => StewardHistory.Play((ulong)seed, broken).Took is null);

    [Theory]
    [InlineData(StewardSabotage.None, true)]
    [InlineData(StewardSabotage.QuarantineIsIgnored, false)]
    public void A_frozen_host_that_goes_on_is_back_soon_because_it_hears_that_it_was_shut_out(StewardSabotage broken, bool isAlwaysBack) =>
        Assert.Equal(isAlwaysBack, Enumerable.Range(0, 20).All(seed => IsBackAfterFreeze((ulong)seed, broken)));

    [Fact]
    public void A_host_without_an_admin_system_is_not_waited_for()
    {
        NodeId self = new(2);
        Member earlierVersion = new(new NodeId(1), "docker-node1", new IPEndPoint(0, 0), default, 0, MemberStatus.Alive);
        Steward steward = new(new StewardOptions(), self);

        steward.Started(TimeSpan.Zero, start: 7);
        steward.See(TimeSpan.Zero, new MembershipView(self, ImmutableSortedDictionary<NodeId, Member>.Empty.Add(earlierVersion.Id, earlierVersion)));

        Assert.Contains(new StewardEffect.Found(), steward.Advance(steward.NextWakeUp!.Value));
    }

    [Fact]
    public void A_host_that_leaves_ends_its_admin_system_once_and_for_all()
    {
        Steward steward = new(new StewardOptions(), new NodeId(1));
        steward.Started(TimeSpan.Zero, start: 7);

        Assert.Equal([new StewardEffect.Announce(AdminPlace.None), new StewardEffect.End()], steward.Retire(TimeSpan.Zero));
        Assert.Empty(steward.ShutOut(TimeSpan.Zero));
        Assert.Empty(steward.Started(TimeSpan.Zero, start: 8));
        Assert.Null(steward.NextWakeUp);
    }

    private static bool IsBackAfterFreeze(ulong seed, StewardSabotage broken)
    {
        StewardMesh mesh = new(seed, broken);
        for (int i = 0; i < 5; i++)
        {
            mesh.Add().Boot();
        }

        mesh.RunFor(TimeSpan.FromSeconds(20));
        mesh.Hosts[2].Freeze();
        mesh.RunFor(TimeSpan.FromSeconds(20));
        Assert.True(mesh.IsClean(), mesh.Log);

        mesh.Hosts[2].Resume();
        mesh.RunFor(TimeSpan.FromSeconds(8));
        return mesh.IsClean();
    }
}
