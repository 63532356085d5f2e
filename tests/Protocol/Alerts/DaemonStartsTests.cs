using MeshNet.Protocol.Alerts;

namespace MeshNet.Protocol.Tests.Alerts;

public sealed class DaemonStartsTests
{
    private static readonly NodeId s_host = new(1);

    [Fact]
    public void A_daemon_settles_some_time_after_each_start_that_finds_open_alerts()
    {
        DaemonStarts starts = new();
        bool[] settled = [.. new ulong[] { 7, 7, 7, 8, 8, 8, 9 }.Select((nonce, step) =>
        {
            TimeSpan now = step * DaemonStarts.Settling / 2;
            Member member = new(s_host, "a", new(IPAddress.Loopback, 7947), new(1, 0), nonce, MemberStatus.Alive);
            MembershipView members = new(s_host, ImmutableSortedDictionary<NodeId, Member>.Empty.Add(s_host, member));
            starts.Follow(members, hasOpenAlerts: nonce != 9, now);
            return starts.HasSettled(s_host, now);
        })];

        Assert.Equal([false, false, true, false, false, true, true], settled);
    }
}
