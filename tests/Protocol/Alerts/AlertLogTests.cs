using MeshNet.Protocol.Alerts;

namespace MeshNet.Protocol.Tests.Alerts;

public sealed class AlertLogTests
{
    private readonly List<string> _posts = [];
    private readonly HashSet<string> _silent = [];
    private AlertLog _log = new();
    private TimeSpan _now;
    private bool _isAccepted = true;

    [Fact]
    public void What_several_hosts_see_is_one_message_and_so_is_its_end()
    {
        Poll(1, Down("a"));
        Poll(5, Down("a"), Down("b"), new("no-path c", "a", "no path"));
        Poll(9);

        Assert.Equal(
            [
                "Problem on a, b: c is down\nProblem on a: no path",
                "No longer a problem: c is down\nNo longer a problem: no path",
            ],
            _posts);
    }

    [Fact]
    public void A_short_problem_is_not_posted_and_one_that_flaps_for_an_hour_only_four_times()
    {
        Poll(2, Down("a"));
        Poll(9);
        Assert.Empty(_posts);

        for (int round = 0; round < 30; round++)
        {
            Poll(6, Down("a"));
            Poll(6);
        }

        Assert.Equal(3, _posts.Count);
        Poll(90);
        Assert.Equal(4, _posts.Count);
    }

    [Fact]
    public void The_next_sender_repeats_nothing_and_posts_the_end()
    {
        Poll(3, Down("a"));
        PostedAlerts posted = PostedAlerts.Parse($"{_log.Posted}");
        _log = new();
        _log.Adopt(posted);
        Poll(30, Down("a"));
        Poll(4);

        Assert.Equal(["Problem on a: c is down", "No longer a problem: c is down"], _posts);
    }

    [Fact]
    public void A_problem_that_ended_while_posts_failed_is_posted_later()
    {
        _isAccepted = false;
        Poll(5, Down("a"));
        Poll(9);
        _isAccepted = true;
        Poll(3);

        Assert.Equal(["Problem on a: c is down", "No longer a problem: c is down"], _posts);
    }

    [Fact]
    public void A_silent_host_keeps_its_problem_and_another_that_gets_it_later_is_posted()
    {
        Poll(3, Down("a"));
        _silent.Add("a");
        Poll(30);
        Poll(9, Down("b"));

        Assert.Equal(["Problem on a: c is down", "Problem on b: c is down"], _posts);
    }

    [Fact]
    public void What_a_restore_explains_is_not_posted_and_does_not_end()
    {
        Alert early = new("db", "", "db is down");
        Alert late = new("web", "", "web is down");
        Poll(3, early);
        Poll(2, early, late);
        Poll(9, early with { IsExplained = true }, late with { IsExplained = true }, new("rejoin", "a", "rejoin c"));

        Assert.Equal(["Problem: db is down", "Problem on a: rejoin c"], _posts);
    }

    [Fact]
    public void A_storm_stays_within_the_limits()
    {
        Poll(9, [.. Enumerable.Range(0, 500).Select(number => new Alert($"{number}", "a", new('x', 9000)))]);

        Assert.InRange(Assert.Single(_posts).Length, 1, 4096);
        Assert.Equal(AlertLog.OpenMax, _log.Posted.Open.Length);
    }

    private static Alert Down(string seenBy) => new("host-unreachable c", seenBy, "c is down");

    private void Poll(int times, params Alert[] alerts)
    {
        for (int poll = 0; poll < times; poll++)
        {
            _now += TimeSpan.FromSeconds(10);
            if (_log.Poll(alerts, _silent, _now) is { } message && _isAccepted)
            {
                _posts.Add(message.Text);
                _log.Confirm(message, _now);
            }
        }
    }
}
