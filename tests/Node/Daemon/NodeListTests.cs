using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Diagnostics.Probes;

namespace MeshNet.Node.Tests.Daemon;

public sealed class NodeListTests
{
    [Theory]
    [InlineData(false, "alive", true)]
    [InlineData(true, "removed", false)]
    public void A_host_votes_until_it_is_told_of_its_removal(bool isTold, string status, bool votes)
    {
        EpochReport beforeRemoval = new(1, [.. Sites.Members.Members.Keys], []) { IsSelfRemoved = isTold };
        PathAnswers paths = new(Sites.Paths, Sites.Gossip);

        NodeRow[] rows = Rows.Nodes(Sites.Members, Sites.View, beforeRemoval, _ => null, paths);

        NodeRow own = rows.Single(row => row.Self);
        Assert.Equal((status, votes), (own.Status, own.Voter));
        Assert.All(rows.Where(row => !row.Self), row => Assert.True(row.Voter));
    }
}
