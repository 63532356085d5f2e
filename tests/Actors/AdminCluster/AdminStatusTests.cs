using MeshNet.Actors.AdminCluster;
using MeshNet.Protocol.AdminCluster;

namespace MeshNet.Actors.Tests.AdminCluster;

public sealed class AdminStatusTests
{
    [Fact]
    public void Dead_hosts_that_are_still_up_in_the_admin_cluster_are_not_together()
    {
        AdminMember[] members = [new(new NodeId(1), 1, AdminMemberStatus.Up), new(new NodeId(2), 1, AdminMemberStatus.Up), new(new NodeId(3), 1, AdminMemberStatus.Up)];
        Assert.Equal("1 of 1 hosts together", new AdminStatus(members, [new NodeId(1)], 0, 0, null).ToString());
    }
}
