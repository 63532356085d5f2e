using System.Diagnostics;
using MeshNet.Simulation.Runs;
using MeshNet.Simulation.Sabotages;
using MeshNet.Testing;

namespace MeshNet.Simulation.Tests;

/// <summary>A few histories of every kind in each test run; <c>tests/simulate</c> runs as many as one likes.</summary>
public sealed class SeedTests
{
    private const int Nodes = 9;

    /// <summary>A small mesh loses its majority or its last copy of a record sooner, and costs a third as much.</summary>
    [Theory]
    [InlineData(Nodes, 10)]
    [InlineData(3, 20)]
    public void Histories_hold_every_invariant(int nodes, int seeds)
    {
        seeds = Effort.Of(seeds);
        Tally tally = SeedRunner.Run(1, seeds, nodes, Broken.None, jobs: 1, outcome => outcome.Violation is not null);
        Assert.True(tally.FirstViolated is null, tally.FirstViolated?.Describe());
        Assert.Equal(seeds, tally.Seeds);
    }

    [Fact]
    public void Histories_behind_NAT_hold_every_invariant()
    {
        Tally tally = SeedRunner.Run(1, Effort.Of(5), nodes: 5, Broken.NoneWithSites, jobs: 1, outcome => outcome.Violation is not null);
        Assert.True(tally.FirstViolated is null, tally.FirstViolated?.Describe());
    }

    [Fact]
    public void Histories_with_restores_and_clones_hold_every_invariant()
    {
        Tally tally = SeedRunner.Run(
            1, Effort.Of(6), nodes: 3, Broken.NoneWithCopies, jobs: 1, outcome => outcome.Violation is not null);
        Assert.True(tally.FirstViolated is null, tally.FirstViolated?.Describe());
    }

    [Theory]
    [InlineData(1025, 3)] // All members restart before they have found the former start dead.
    [InlineData(1031, 4)] // A peer that lacks the lost records catches up from the restored host.
    public void A_history_with_a_restore_behind_NAT_holds_every_invariant(ulong seed, int nodes)
    {
        Outcome outcome = new SeedRun(seed, nodes, Broken.NoneWithSitesAndCopies).Run();
        Assert.True(outcome.Violation is null, outcome.Describe());
    }

    /// <summary>Seeds that once found a violation.</summary>
    [Repetitions]
    [InlineData(226631158, 9)] // A host leaves, and the key is rotated before it hears the acknowledgement.
    [InlineData(320071815, 3)] // The key is rotated before any member has a record of a joiner.
    [InlineData(320072244, 5)] // A joiner loses power before it has the mesh's state, and the key is rotated meanwhile.
    [InlineData(3620255701, 3, true)] // A network is created again with another subnet while other hosts use the old one.
    [InlineData(111481718, 3, true)] // Of the two hosts that remain, only one has the other in its admin cluster.
    [InlineData(864796352, 3, true)] // A restored store holds the address of a running container for its predecessor.
    [InlineData(3561215131, 5)] // A host joins through a removed one, and then rotates the key alone.
    [InlineData(960907635, 3)] // A slow redefinition of a network ends after the old one is back and in use.
    [InlineData(960907907, 5)] // The power fails in a commit that follows an unsynced write.
    [InlineData(3457539469, 3, true)] // A host restarts twice from a restored store before it reaches a peer.
    [InlineData(3457539674, 3, true)] // A store is restored under a running container that no peer has heard of.
    [InlineData(4281196874, 9)] // Gossip turns downed members of the admin cluster into joining ones again.
    [InlineData(1869521460, 9)] // Two hosts join with a token that a rotation has just ended, and make a key of their own.
    [InlineData(982638916, 3)] // Two hosts rotate the key at once, and reject each other for ten seconds.
    [InlineData(982639278, 5)] // A removed host grants a block to a joiner that the mesh never hears of, and withdraws late.
    [InlineData(781466607, 5)] // Two hosts leave at once, and name each other as successor.
    [InlineData(1891775881, 9)] // Four hosts join through a removed one, and reach only each other.
    [InlineData(3799147578, 3, true)] // No rollback is injected that loses a grant of which only some hosts know.
    [InlineData(439965254, 5)] // Both sides of a partition rotate the key, and the hosts with the lower one move.
    [InlineData(3736696872, 3, true)] // A host is told to leave before it has received the mesh's state.
    [InlineData(3181759171, 4, true)] // A rotation leaves out a joiner that has no state yet.
    [InlineData(1210139299, 3)] // A user's network is served in place of a mirror, and gets containers at once.
    [InlineData(2351677989, 3, true)] // Two creations overlap, so one engine has both networks of a name conflict.
    [InlineData(977655239, 9)] // A container fails to start while its network is missing, and again when that returns.
    [InlineData(2371272287, 3, true)] // Two networks share a subnet, and an engine refuses the mirror of one of them.
    [InlineData(330798756, 3, true)] // A container waits on a redefinition, while the old network is in use beside it.
    [InlineData(889335172, 5)] // A host withdraws without having the epoch that removes it, and restarts.
    [InlineData(330799075, 4, true)] // A host leaves while the peer with the smallest id is in a join that fails.
    [InlineData(889335691, 9)] // A rotation leaves out two voters, which restart and reach each other.
    [InlineData(594196278, 3)] // A clone dies in the commit of its first start under a new id.
    [InlineData(89345797, 3, true)] // Two hosts hold different records of their only relay, which was restored.
    [InlineData(89346398, 4, true)] // Two pings are lost just as a tunnel moves to a private network.
    [InlineData(89346474, 4, true)] // Both ends of a tunnel dial at the same moment, so their handshakes cross.
    public void A_history_that_failed_holds_every_invariant(ulong seed, int nodes, bool hasSites = false)
    {
        Outcome outcome = new SeedRun(seed, nodes, hasSites ? Broken.NoneWithSites : Broken.None).Run();
        Assert.True(outcome.Violation is null, outcome.Describe());
    }

    [Fact]
    public void One_seed_is_one_history()
    {
        int nodes = Effort.Of(Nodes);
        Outcome first = new SeedRun(7, nodes, Broken.None).Run();
        Outcome again = new SeedRun(7, nodes, Broken.None).Run();
        Assert.Equal(first.Hash, again.Hash);
        Assert.Equal(first.Describe(), again.Describe());
        Assert.NotEqual(first.Hash, new SeedRun(8, nodes, Broken.None).Run().Hash);
    }

    [Fact]
    public void A_history_that_is_traced_is_the_same()
    {
        int lines = 0;
        Assert.Equal(new SeedRun(12, 3, Broken.None).Run().Hash, new SeedRun(12, 3, Broken.None, _ => lines++).Run().Hash);
        Assert.True(lines > 1000);
    }

    [Fact]
    public void How_many_histories_are_played_at_a_time_changes_none_of_them()
    {
        ulong[][] hashes = [.. new[] { 1, 2, 4 }.Select(Hashes)];
        Assert.Equal(hashes[0], hashes[1]);
        Assert.Equal(hashes[0], hashes[2]);
        Assert.Equal(Effort.Of(12), hashes[0].Distinct().Count());
    }

    [Fact]
    public async Task A_seed_is_the_same_history_in_another_process()
    {
        ProcessStartInfo start = new("dotnet", ["exec", typeof(SeedRun).Assembly.Location, "--seed", "7", "--nodes", "5"]) { RedirectStandardOutput = true };
        using Process process = Process.Start(start)!;
        string told = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.Equal(new SeedRun(7, 5, Broken.None).Run().Describe(), told.TrimEnd());
    }

    private static ulong[] Hashes(int jobs)
    {
        SortedDictionary<ulong, ulong> hashes = [];
        SeedRunner.Run(1, seeds: Effort.Of(12), nodes: 3, Broken.None, jobs, outcome =>
        {
            hashes.Add(outcome.Seed, outcome.Hash);
            return false;
        });
        return [.. hashes.Values];
    }
}
