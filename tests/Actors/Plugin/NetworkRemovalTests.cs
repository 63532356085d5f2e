using MeshNet.Actors.Docker;
using MeshNet.Actors.Plugin;

namespace MeshNet.Actors.Tests.Plugin;

public sealed class NetworkRemovalTests
{
    private static readonly EngineActivity s_both = new(Removals: 1, IsPruneRemoving: true, Stops: 0);

    [Fact]
    public void A_removal_beside_a_prunes_is_the_users()
    {
        NetworkRemoval prune = new([]);
        Assert.True(prune.IsPrune(s_both with { Removals = 0 }));
        Assert.False(new NetworkRemoval([prune]).IsPrune(s_both));
    }

    [Fact]
    public void A_prune_between_two_users_removals_is_told_from_both()
    {
        NetworkRemoval first = new([]);
        NetworkRemoval prune = new([first]);
        Assert.False(first.IsPrune(s_both with { IsPruneRemoving = false }));
        Assert.True(prune.IsPrune(s_both));
        Assert.False(new NetworkRemoval([first, prune]).IsPrune(s_both with { Removals = 2 }));
    }

    [Fact]
    public void Two_that_come_at_the_same_moment_both_keep_their_networks()
    {
        NetworkRemoval first = new([]);
        Assert.True(first.IsPrune(s_both));
        Assert.True(new NetworkRemoval([first]).IsPrune(s_both));
    }

    [Fact]
    public void An_engine_that_shows_no_removal_decides_nothing()
    {
        Assert.Null(new NetworkRemoval([]).IsPrune(null));
        Assert.Null(new NetworkRemoval([]).IsPrune(new(0, false, 0)));
    }
}
