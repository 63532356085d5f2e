using MeshNet.Protocol.Alerts;

namespace MeshNet.Protocol.Tests.Alerts;

public sealed class AlertLogTests
{
    private readonly List<string> _posts = [];
    private readonly HashSet<string> _silent = [];
    private readonly HashSet<string> _removed = [];
    private AlertLog _log = new();
    private Func<string, bool> _isRefused = _ => false;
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
        HandOver();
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
        Poll(3, Full("a"));
        _silent.Add("a");
        Poll(30);
        Poll(9, Full("b"));
        Poll(30);

        Assert.Equal(["Problem on a: disk is full", "Problem on b: disk is full"], _posts);
    }

    [Theory]
    [InlineData(false, "No longer a problem: store-unwritable")]
    [InlineData(true, "Not repaired, but gone with its host or its containers: store-unwritable")]
    public void A_dead_senders_own_problem_ends_only_when_it_answers_or_is_removed(bool isRemoved, string end)
    {
        Poll(3, Full("a"));
        _silent.UnionWith(["a", "c"]);
        HandOver();
        Poll(30);
        Assert.Single(_posts);

        _ = isRemoved ? _removed.Add("a") : _silent.Remove("a");
        Poll(4);

        Assert.Equal(end, _posts[^1]);
    }

    [Fact]
    public void A_removed_host_has_not_become_reachable()
    {
        Poll(3, Down("a"));
        _removed.Add("c");
        Poll(4);

        Assert.StartsWith("Not repaired, but gone", _posts[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void A_line_that_the_server_refuses_blocks_no_other_and_is_sent_shorter()
    {
        Alert odd = new("egress-list-invalid app", "a", "an odd label");
        _isRefused = text => text.Contains("odd", StringComparison.Ordinal);
        Poll(9, odd, Full("a"));

        Assert.Equal(["Problem on a: disk is full", "Problem on a: egress-list-invalid app"], _posts);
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

    [Theory]
    [InlineData("x")]
    [InlineData("&")]
    [InlineData("語")]
    [InlineData("😀")]
    public void A_storm_stays_within_the_limits_and_no_line_is_left_out(string character)
    {
        string text = string.Concat(Enumerable.Repeat(character, 9000));
        Poll(90, [.. Enumerable.Range(0, 500).Select(number => new Alert($"{number}", "a", text))]);

        Assert.All(_posts, post => Assert.True(WebhookBody.Fits(post)));
        Assert.Equal(AlertLog.OpenMax, _posts.Sum(post => post.Split('\n').Length));
        Assert.Equal(AlertLog.OpenMax, _log.Posted.Open.Length);
    }

    private static Alert Down(string seenBy) => new("host-unreachable c", seenBy, "c is down");

    private static Alert Full(string host) => new("store-unwritable", host, "disk is full");

    private void HandOver()
    {
        PostedAlerts posted = PostedAlerts.Parse($"{_log.Posted}").WithReporters(_log.Posted.DescribeReporters());
        _log = new();
        _log.Adopt(posted, _now);
    }

    private void Poll(int times, params Alert[] alerts)
    {
        string[] hosts = [.. "abc".Select(host => $"{host}").Except(_removed)];
        AlertEnds ends =
            new(AlertMesh.View(hosts), AlertMesh.Members(hosts), hosts.Except(_silent).ToHashSet(), _removed);
        for (int poll = 0; poll < times; poll++)
        {
            _now += TimeSpan.FromSeconds(10);
            if (_log.Poll(alerts, ends, _now) is not { } message || !_isAccepted)
            {
                continue;
            }

            if (_isRefused(message.Text))
            {
                _log.Refuse(message);
            }
            else
            {
                _posts.Add(message.Text);
                _log.Confirm(message, _now);
            }
        }
    }
}
