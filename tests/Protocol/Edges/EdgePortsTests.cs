using MeshNet.Protocol.Edges;

namespace MeshNet.Protocol.Tests.Edges;

public sealed class EdgePortsTests
{
    private const int Hour = 3600;

    private static readonly PortRange s_https = PortRange.Parse("443/tcp")!.Value;

    private readonly EdgePorts _ports = new();

    public EdgePortsTests() => _ports.Follow([s_https, PortRange.Parse("53/udp")!.Value], "", []);

    private EdgePortState State => _ports.StateOf(s_https);

    [Fact]
    public void A_port_is_probed_once_while_visitors_come_and_again_when_they_stop()
    {
        Assert.Equal(1, Pass(Hour, EdgePortState.Works, hasVisitors: true));
        Assert.Equal(EdgePortState.Works, State);
        Assert.Equal(1, Pass(EdgePorts.QuietTicks, EdgePortState.Closed));
        Assert.Equal((EdgePortState.Closed, ""), (State, _ports.Summary));
        Pass(20, EdgePortState.Works);
        Assert.Equal(EdgePortState.Works, State);
    }

    [Fact]
    public void A_port_that_only_visitors_reach_is_never_called_closed_again_by_any_host()
    {
        Pass(1, EdgePortState.Closed);
        Assert.Equal(EdgePortState.Closed, State);
        Pass(20, EdgePortState.Closed, hasVisitors: true);
        Assert.Equal(EdgePortState.Works, State);
        Assert.InRange(Pass(Hour, EdgePortState.Closed), 15, 17);
        Assert.Equal(EdgePortState.Untested, State);

        foreach (bool isRestarted in new[] { true, false })
        {
            EdgePorts next = new();
            next.Follow([s_https], isRestarted ? _ports.Summary : "", isRestarted ? [] : [_ports.Summary]);
            next.Probed(Assert.Single(next.Tick(isAutomatic: true)), EdgePortState.Closed);
            Assert.Equal(EdgePortState.Untested, next.StateOf(s_https));
        }
    }

    [Fact]
    public void A_probe_that_was_lost_once_does_not_hide_a_later_outage()
    {
        Pass(20, EdgePortState.Closed, hasVisitors: true);
        Pass(Hour, EdgePortState.Works, hasVisitors: true);
        Pass(EdgePorts.QuietTicks, EdgePortState.Taken);
        Assert.Equal(EdgePortState.Taken, State);
    }

    [Fact]
    public void The_visitors_of_another_host_count_once_they_cannot_be_older_than_the_failure()
    {
        _ports.Follow([s_https], "", ["443/tcp"]);
        Assert.Equal(1, Pass(Hour, EdgePortState.Works));
        _ports.RequestTest();
        Pass(1, EdgePortState.Closed);
        Assert.Equal(EdgePortState.Closed, State);
        Pass(2 * EdgePorts.QuietTicks, EdgePortState.Closed);
        Assert.Equal(EdgePortState.Works, State);
    }

    [Fact]
    public void Without_automatic_probes_only_a_request_sends_one()
    {
        Assert.Empty(_ports.Tick(isAutomatic: false));
        _ports.RequestTest();
        Assert.Equal(443, Assert.Single(_ports.Tick(isAutomatic: false)));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(48)]
    [InlineData(500)]
    public void Every_port_that_closes_is_reported_within_four_minutes(int count)
    {
        PortRange[] all = [.. Enumerable.Range(1000, count).Select(port => PortRange.Parse($"{port}/tcp")!.Value)];
        _ports.Follow(all, "", []);
        Pass(10, EdgePortState.Works);
        Assert.All(all, port => Assert.Equal(EdgePortState.Works, _ports.StateOf(port)));

        Pass(230, EdgePortState.Closed);

        Assert.All(all, port => Assert.Equal(EdgePortState.Closed, _ports.StateOf(port)));
    }

    [Fact]
    public void Many_closed_ports_cause_no_more_retries_than_one()
    {
        _ports.Follow(Enumerable.Range(1000, 50).Select(port => PortRange.Parse($"{port}/tcp")!.Value), "", []);
        Assert.Equal(50, Pass(1, EdgePortState.Closed));
        Assert.InRange(Pass(Hour, EdgePortState.Closed), 240, 240 + (50 * Hour / EdgePorts.QuietTicks));
    }

    [Fact]
    public void The_server_hears_of_every_port_again_before_it_forgets_it()
    {
        PortAnnouncements announcements = new();
        PortRange[] published = [PortRange.Parse("1000-1999/udp")!.Value, s_https];
        (string, ushort)[] first = announcements.Tick(published);
        IEnumerable<int> lifetime = Enumerable.Range(0, (PortAnnouncements.LifetimeMinutes - 1) * 60);
        Assert.Contains(("tcp", (ushort)443), first);
        Assert.Empty(first.Except(lifetime.SelectMany(_ => announcements.Tick(published))));
    }

    /// <returns>The number of probes.</returns>
    private int Pass(int ticks, EdgePortState result, bool hasVisitors = false)
    {
        int probes = 0;
        for (int tick = 0; tick < ticks; tick++)
        {
            if (hasVisitors)
            {
                _ports.Arrived(443);
            }

            foreach (ushort port in _ports.Tick(isAutomatic: true))
            {
                _ports.Probed(port, result);
                probes++;
            }
        }

        return probes;
    }
}
