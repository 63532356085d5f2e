using MeshNet.Simulation.Cluster;
using MeshNet.Simulation.Runs;
using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Tests;

public sealed class UnannouncedLeaveTests
{
    [Fact]
    public void A_host_that_is_lost_after_it_has_handed_over_everything_counts_as_having_left()
    {
        MemberStatus[] seen = OwnThread.Run(() =>
        {
            Stage stage = new(hosts: 3, seed: 1);
            stage.Gather();
            stage.ComeToRest(60);
            Host leaver = stage.Hosts[2];
            Stage.Ask<Acknowledged>(leaver, LeaveMesh.Instance);
            leaver.LosePower();
            stage.Pass(40_000);
            return stage.Hosts.Take(2).Select(host => Stage.Members(host).Members[leaver.Id].Status).ToArray();
        });

        Assert.Equal([MemberStatus.Left, MemberStatus.Left], seen);
    }
}
