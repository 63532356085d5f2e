using MeshNet.Protocol.Policy;
using MeshNet.Testing;

namespace MeshNet.Protocol.Tests.Policy;

public sealed class ConnectionHistoryTests
{
    private static readonly ConnectionRecord s_call = new(
        new("web-1", "web", "shop", IsWatched: true),
        ConnectionDirection.Outbound,
        ConnectionOutcome.Allowed,
        "203.0.113.1",
        "tcp/443",
        Count: 1,
        DateTimeOffset.UnixEpoch);

    private readonly ConnectionHistory _history = new();

    [Fact]
    public void The_addresses_of_a_name_share_a_record_which_lasts_a_week()
    {
        ConnectionRecord named = s_call with { Names = ["example.com"] };
        _history.Add([named with { Peer = "203.0.113.2" }, named]);
        _history.Add([s_call]);
        _history.MarkSaved();

        _history.Expire(s_call.Last.AddDays(7));
        Assert.Equal(3, Assert.Single(_history.All).Count);

        _history.Expire(s_call.Last.AddDays(9));
        Assert.Equal((named.Key, null), Assert.Single(_history.Unsaved));
    }

    [Fact]
    public void A_monthly_connection_stays_until_eight_days_after_the_watch()
    {
        _history.Add([s_call, ConnectionRecord.OfWatchTime(s_call.Owner, 60, s_call.Last.AddDays(25))]);

        _history.Expire(s_call.Last.AddDays(32));
        Assert.Contains(s_call, _history.All);

        _history.Expire(s_call.Last.AddDays(34));
        Assert.Empty(_history.All);
    }

    [Fact]
    public void A_refusal_ends_an_hour_after_its_last_packet()
    {
        ConnectionRecord refusal =
            s_call with { Owner = s_call.Owner with { IsWatched = false }, Outcome = ConnectionOutcome.Refused };
        _history.Add([refusal, refusal with { Last = s_call.Last.AddMinutes(50) }]);

        _history.Expire(s_call.Last.AddMinutes(100));
        Assert.Equal(2, Assert.Single(_history.All).Count);

        _history.Expire(s_call.Last.AddMinutes(111));
        Assert.Empty(_history.All);
    }

    [Theory]
    [InlineData(1, ConnectionHistory.RecordsPerContainerMax + 1)]
    [InlineData(20, ConnectionHistory.RecordsMax)]
    public void A_flood_of_refusals_is_bounded_and_displaces_no_allowed_connection(int containers, int kept)
    {
        _history.Add([s_call]);
        _history.Add(Enumerable.Range(1, 5000).Select(port => s_call with
        {
            Owner = s_call.Owner with { Name = $"web-{1 + (port % containers)}" },
            Outcome = ConnectionOutcome.Refused,
            What = $"tcp/{port}",
            Last = s_call.Last.AddSeconds(port),
        }));

        Assert.Equal((kept, kept), (_history.All.Count, _history.Unsaved.Count()));
        Assert.Contains(s_call, _history.All);
    }
}

public sealed class ConnectionRecordFuzzTests
{
    [Fact]
    public void A_record_reads_back_and_a_damaged_one_is_read_or_rejected()
    {
        ConnectionRecord record =
            new(new("a", "b", "c", true), default, default, "d", "e", 7, DateTimeOffset.UnixEpoch) { Allow = "" };
        Assert.Equal(record, ConnectionRecord.Decode(record.Encode()) with { Names = record.Names });
        foreach (System.Random random in Fuzz.Rounds())
        {
            Exception? failure = Record.Exception(() => ConnectionRecord.Decode(Fuzz.Damage(random, record.Encode())));

            Assert.True(failure is null or WireFormatException, $"{failure}");
        }
    }
}
