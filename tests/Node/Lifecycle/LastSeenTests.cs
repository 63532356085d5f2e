using MeshNet.Daemon.Mesh;
using MeshNet.Node.Tests.Api;

namespace MeshNet.Node.Tests.Lifecycle;

public sealed class LastSeenTests
{
    [Fact]
    public void The_time_counts_from_the_first_suspicion_and_is_unknown_for_a_host_never_seen_alive()
    {
        FakeControl mesh = new();
        mesh.Add(1, MemberStatus.Dead, "192.0.2.1:7947");
        LastSeen lastSeen = new();
        Assert.Null(After(MemberStatus.Dead));
        Assert.Null(After(MemberStatus.Alive));

        TimeSpan suspected = Assert.NotNull(After(MemberStatus.Suspect));

        Assert.InRange(Assert.NotNull(After(MemberStatus.Dead)), suspected, TimeSpan.MaxValue);
        Assert.Null(After(MemberStatus.Alive));

        TimeSpan? After(MemberStatus status)
        {
            mesh.Set(1, status);
            lastSeen.See(mesh.View);
            return lastSeen.Since(new NodeId(1));
        }
    }
}
