namespace MeshNet.Protocol.Tests.Membership;

public sealed class AdminPositionTests
{
    [Fact]
    public void All_hear_where_an_admin_system_is_and_who_was_cut_off_hears_it_later()
    {
        SwimCluster cluster = SwimCluster.Formed(seed: 1, nodes: 5);
        SwimNode moved = cluster.Nodes[0];
        SwimNode away = cluster.Nodes[4];
        AdminPosition place = new(7, 9);
        cluster.Cut = (from, to) => from == away || to == away;

        moved.Do(swim => swim.MoveAdmin(cluster.Now, place));

        Assert.True(cluster.RunUntil(() => cluster.Nodes[..4].TrueForAll(node => Sees(node, moved, place)), TimeSpan.FromMilliseconds(50)));
        Assert.False(Sees(away, moved, place));
        cluster.Cut = (_, _) => false;
        Assert.True(cluster.RunUntil(() => Sees(away, moved, place), TimeSpan.FromSeconds(10)));
    }

    private static bool Sees(SwimNode observer, SwimNode subject, AdminPosition place) => observer.View.Members[subject.Id].Admin == place;
}
