namespace MeshNet.Protocol.Tests.Mesh;

public sealed class SharePrefetchTests
{
    [Theory]
    [InlineData(3, true)]
    [InlineData(18, false)]
    public void Churn_in_a_large_mesh_postpones_a_share_that_nobody_needs_yet(int hosts, bool isAtOnce)
    {
        StateMachineCluster mesh = new(hosts);
        int idle = mesh.Join();
        int creator = mesh.Join();
        mesh.Join();

        mesh.Pass(TimeSpan.FromSeconds(2));
        Assert.Equal(isAtOnce, HasShare(mesh, idle));
        mesh.MakeNetwork(creator, "demo");

        mesh.Pass(TimeSpan.FromSeconds(45));
        Assert.True(HasShare(mesh, idle));
    }

    [Fact]
    public void A_joiner_gets_a_share_only_once_the_donor_has_its_log()
    {
        StateMachineCluster mesh = new(1);
        mesh.Cut.Add((new NodeId(2), mesh.Nodes[0]));
        int joiner = mesh.Join();

        mesh.Machine(0).Receive(mesh.Nodes[joiner], new BlockAsk(SpaceId.Vni, AskId: 1, Wanted: null, PrefixLength: 32, Known: LogVersion.Zero), mesh.Now);
        Assert.Empty(mesh.Machine(0).Replicas.Own.OfKind(RecordKind.Grant));

        mesh.Heal();
        mesh.Pass(TimeSpan.FromSeconds(3));
        Assert.True(HasShare(mesh, joiner));
    }

    private static bool HasShare(StateMachineCluster mesh, int host) => mesh.Machine(host).Ledger.Space(SpaceId.Vni).FindFree(32) is not null;
}
