using System.Text.Json;
using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;
using MeshNet.Contracts;
using MeshNet.Daemon.Api;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Logging;

namespace MeshNet.Node.Tests.Logging;

/// <summary>What the daemon writes to its log, and what it leaves out.</summary>
public sealed class DaemonLogTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly StringWriter _written = new();
    private DaemonLog? _log;
    private ActorSystem? _system;

    private string[] Lines => _written.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries);

    public void Dispose()
    {
        _system?.Dispose();
        _log?.Dispose();
    }

    [Fact]
    public void A_line_has_the_time_the_level_who_says_it_and_what()
    {
        Start().Warning("{0} of {1}", 1, 2);

        Assert.Matches(@"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z WARNING daemon: 1 of 2$", Assert.Single(Lines));
    }

    [Fact]
    public void As_json_it_is_one_object()
    {
        Start(LogFormat.Json).Error(new InvalidOperationException("the sky fell\non us"), "a \"quoted\" {0}", "word\n");

        using JsonDocument line = JsonDocument.Parse(Assert.Single(Lines));
        string[] values = [.. new[] { "Level", "Part", "Message" }.Select(name => line.RootElement.GetProperty(name).GetString()!)];
        Assert.Equal(["error", "daemon", "a \"quoted\" word\n"], values);
        Assert.Contains("the sky fell\non us", line.RootElement.GetProperty("Cause").GetString(), StringComparison.Ordinal);
    }

    [Fact]
    public void A_json_line_about_a_problem_has_its_host_network_and_container_as_fields()
    {
        ProblemType<(string container, string network, string host)> type = new("cut-off", Severity.Warning, "{container} on {network} cannot reach {host}", Remedy.None);
        Start(LogFormat.Json).Warning("{0}", type.Raise("web", (container: "web", network: "shop", host: "edge")));

        using JsonDocument line = JsonDocument.Parse(Assert.Single(Lines));
        Assert.Equal(["edge", "shop", "web"], new[] { "Host", "Network", "Container" }.Select(name => line.RootElement.GetProperty(name).GetString()));
    }

    /// <summary>Whoever opens too many streams must not fill the log with places in the code.</summary>
    [Fact]
    public void A_request_that_failed_for_a_known_reason_takes_one_line()
    {
        RequestFailed log = RequestLog.On(Start());
        log("GET /cluster/domain-events from 192.0.2.1", 503, new ControlException(503, "64 streams are open"));
        log("POST /meshnet/leave from 192.0.2.1", 403, ControlException.Forbidden("this interface is read-only"));
        log("GET /meshnet/networks/a from 192.0.2.1", 404, ControlException.NotFound("there is none"));
        log("GET /meshnet/status", 500, new InvalidOperationException("the sky fell"));

        Assert.Equal(4, Lines.Length);
        Assert.EndsWith(" WARNING daemon: GET /cluster/domain-events from 192.0.2.1 failed with status 503: 64 streams are open", Lines[0], StringComparison.Ordinal);
        Assert.EndsWith(" WARNING daemon: POST /meshnet/leave from 192.0.2.1 is refused: this interface is read-only", Lines[1], StringComparison.Ordinal);
        Assert.EndsWith(" ERROR daemon: GET /meshnet/status failed with status 500", Lines[2], StringComparison.Ordinal);
        Assert.Equal("    System.InvalidOperationException: the sky fell", Lines[3]);
    }

    [Fact]
    public async Task A_failure_is_logged_with_its_cause_and_the_feature_whose_actor_failed()
    {
        Start();
        IActorRef actor = _system!.ActorOf(PropsFactory.Create(() => new Falling()), "clumsy");
        await Assert.ThrowsAsync<AskTimeoutException>(() => actor.Ask<string>("fall", TimeSpan.FromMilliseconds(200)));

        Assert.EndsWith(" ERROR clumsy: the sky fell", Lines[0], StringComparison.Ordinal);
        Assert.Equal("    System.InvalidOperationException: the sky fell", Lines[1]);
    }

    /// <summary>A container may have any label, and a line that it forges would be believed.</summary>
    [Fact]
    public void Nothing_that_is_filled_in_begins_a_line()
    {
        Start(isJournal: true).Info("label {0}", "a\n<3>forged\u0085\r\u001b[2J");

        Assert.Equal([@"<6>daemon: label a\u000a<3>forged\u0085\u000d\u001b[2J"], Lines);
    }

    [Theory]
    [InlineData(LogFormat.Text)]
    [InlineData(LogFormat.Json)]
    public void The_journal_gets_the_priority_of_every_line(LogFormat format)
    {
        ILoggingAdapter log = Start(format, isJournal: true);
        log.Info("one");
        log.Warning("two");
        log.Error(new InvalidOperationException("why"), "three");

        Assert.Equal(["<6>", "<4>", "<3>"], Lines.Take(3).Select(line => line[..3]));
        Assert.All(Lines.Skip(2), line => Assert.StartsWith("<3>", line, StringComparison.Ordinal));
        Assert.DoesNotContain(format == LogFormat.Text ? "INFO" : "<7>", _written.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("8:1234", "socket:[1234]", true)]
    [InlineData("8:1234", "socket:[12345]", false)]
    [InlineData("8:1234", "/var/log/meshnet.log", false)]
    [InlineData("8:", "socket:[]", false)]
    [InlineData("", "socket:[1234]", false)]
    [InlineData(null, null, false)]
    public void The_journal_reads_only_what_still_goes_to_it(string? stream, string? output, bool reads) =>
        Assert.Equal(reads, LogLayout.IsJournalOf(stream, output));

    [Fact]
    public void The_level_changes_while_the_system_runs()
    {
        ILoggingAdapter log = Start();
        log.Debug("one");
        _log!.Level = LogLevel.DebugLevel;
        log.Debug("two");
        _log.Level = LogLevel.ErrorLevel;
        log.Warning("three");

        Assert.EndsWith("DEBUG daemon: two", Assert.Single(Lines), StringComparison.Ordinal);
    }

    [Fact]
    public void A_flood_of_one_kind_is_counted_and_hides_no_other()
    {
        ILoggingAdapter log = Start();
        for (int number = 1; number <= 1000; number++)
        {
            log.Warning("packet {0} is odd", number);
        }

        log.Warning("the disk is full");
        Assert.Equal(LogLimit.LinesMax + 1, Lines.Length);
        Assert.EndsWith("the disk is full", Lines[^1], StringComparison.Ordinal);

        _log!.EndPeriod();
        Assert.EndsWith("WARNING daemon: 900 more lines like this one were suppressed within a minute: packet 1000 is odd", Lines[^1], StringComparison.Ordinal);

        log.Warning("packet {0} is odd", 1001);
        Assert.EndsWith("packet 1001 is odd", Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void Sentences_about_different_things_are_of_different_kinds()
    {
        ILoggingAdapter log = Start();
        for (int number = 0; number < 1000; number++)
        {
            log.Warning("{0}", "a sentence");
        }

        log.Warning("{0}", new MembershipEvent.Quarantined("two machines have one id"));
        Assert.EndsWith("two machines have one id", Lines[^1], StringComparison.Ordinal);
    }

    [Fact]
    public void Who_asks_for_debug_gets_every_line()
    {
        ILoggingAdapter log = Start();
        _log!.Level = LogLevel.DebugLevel;
        for (int number = 0; number < 1000; number++)
        {
            log.Debug("step {0}", number);
        }

        Assert.Equal(1000, Lines.Length);
    }

    [Fact]
    public async Task Messages_to_actors_that_have_ended_are_no_news()
    {
        Start();
        IActorRef actor = _system!.ActorOf(PropsFactory.Create(() => new Falling()), "gone");
        await actor.GracefulStop(Timeout);
        actor.Tell("too late");
        await _system.Terminate();

        Assert.Empty(Lines);
    }

    private ILoggingAdapter Start(LogFormat format = LogFormat.Text, bool isJournal = false)
    {
        _log = new DaemonLog(LogLevel.InfoLevel, new LogLayout(format, isJournal), TextWriter.Synchronized(_written));
        _system = ActorSystems.Create("test", _log);
        return _system.Log;
    }

    private sealed class Falling : UntypedActor
    {
        protected override void OnReceive(object message) => throw new InvalidOperationException("the sky fell");
    }
}
