using MeshNet.Daemon.Lifecycle;
using MeshNet.Daemon.Mesh;
using MeshNet.Node.Tests.Daemon;

namespace MeshNet.Node.Tests.Underlay;

public sealed class HostNamesActorTests : DaemonTest
{
    [Fact]
    public void A_dead_host_of_the_same_name_is_no_duplicate() =>
        Assert.Empty(HostNamesActor.Duplicates(NodeScript.Members(Twin(2, MemberStatus.Alive), Twin(3, MemberStatus.Dead))));

    [Fact]
    public async Task Status_names_the_live_hosts_that_have_one_name()
    {
        _world.Node.Answers[typeof(GetMembershipView)] = () => NodeScript.Members(Twin(2, MemberStatus.Alive), Twin(3, MemberStatus.Alive));
        NodeDaemon daemon = _world.Start();
        await daemon.InitAsync(new(), default);

        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        string? notice;
        while ((notice = (await daemon.StatusAsync(limit.Token)).Notices.FirstOrDefault(text => text.Contains("template", StringComparison.Ordinal))) is null)
        {
            await Task.Delay(20, limit.Token);
        }

        Assert.Matches(@"^2 hosts are named template \(\w+ at 192.0.2.2, \w+ at 192.0.2.3\)", notice);
        await daemon.DisposeAsync();
    }

    private static Member Twin(byte number, MemberStatus status) =>
        new(new NodeId(1000u + number), "template", new IPEndPoint(new IPAddress([192, 0, 2, number]), 7946), new Incarnation(1, 0), 1, status);
}
