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

    private static bool HasShare(StateMachineCluster mesh, int host) => mesh.Machine(host).Ledger.Space(SpaceId.Vni).FindFree(32) is not null;
}
