using System.Text;
using Akka.Actor;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.AdminCluster;

/// <summary>How the hosts' admin systems find each other, and what one can ask another.</summary>
public sealed class AdminSystemTests : IAsyncLifetime
{
    private static readonly NodeId First = new(1);
    private static readonly NodeId Second = new(2);
    private static readonly NodeId Third = new(UInt128.MaxValue);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly TemporaryDirectory _directory = new();
    private readonly ActorSystem _rim = ActorSystem.Create("rim");
    private readonly List<AdminHost> _hosts = [];
    private readonly AdminWires _wires;

    public AdminSystemTests() => _wires = new(_rim);

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_hosts.Select(host => host.DisposeAsync().AsTask()));
        _rim.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task Hosts_come_together_and_do_so_again_after_one_was_off()
    {
        AdminHost first = await StartAsync(First);
        AdminHost second = await StartAsync(Second);
        AdminHost third = await StartAsync(Third);
        await Task.WhenAll(first.ShowsAsync("3 of 3 hosts together"), second.ShowsAsync("3 of 3 hosts together"), third.ShowsAsync("3 of 3 hosts together"));

        _wires.Cut(First);
        await Task.WhenAll(second.ShowsAsync("2 of 2 hosts together"), third.ShowsAsync("2 of 2 hosts together"));

        AdminHost again = await StartAsync(First);
        await Task.WhenAll(again.ShowsAsync("3 of 3 hosts together"), second.ShowsAsync("3 of 3 hosts together"));
    }

    [Fact]
    public async Task A_host_answers_for_itself_and_for_others_what_its_own_socket_says_and_no_more()
    {
        AdminHost asking = await StartAsync(First);
        AdminHost asked = await StartAsync(Second);
        asking.Control.State = "asking";
        asked.Control.State = "asked";

        Assert.Contains("\"asked\"", await AskAsync(asking, Second, 200, HostQuestion.Get("/meshnet/status")), StringComparison.Ordinal);
        Assert.Contains("\"asking\"", await AskAsync(asking, First, 200, HostQuestion.Get("/meshnet/status")), StringComparison.Ordinal);
        foreach ((string method, string path) in new[]
        {
            ("GET", "/meshnet/token"),
            ("GET", "/meshnet/status/../token"),
            ("GET", "/meshnet/networks/%2e%2e/token"),
            ("GET", "/meshnet/networks/"),
            ("GET", "/meshnet/all/status"),
            ("GET", "//elsewhere/meshnet/status"),
            ("POST", "/meshnet/leave"),
            ("POST", "/meshnet/status"),
        })
        {
            string refusal = await AskAsync(asking, Second, 403, new HostQuestion(method, path, default));
            Assert.Contains("cannot be called from another host", refusal, StringComparison.Ordinal);
        }

        Assert.Empty(asked.Control.Commands);
    }

    [Fact]
    public async Task A_host_that_is_silent_is_asked_again_when_its_daemon_is_back()
    {
        AdminHost asking = await StartAsync(First);
        AdminHost asked = await StartAsync(Second);
        await AskAsync(asking, Second, 200, HostQuestion.Get("/meshnet/status"));
        _hosts.Remove(asked);
        await asked.DisposeAsync();
        Exception? silence = await Record.ExceptionAsync(() => asking.Admin.AskAsync(Second, HostQuestion.Get("/meshnet/status"), TimeSpan.FromMilliseconds(100), default));

        // Which one depends on whether the stream's end has been noticed yet.
        Assert.True(silence is ActorNotFoundException or AskTimeoutException, $"{silence}");

        await StartAsync(Second);

        Assert.Contains("\"ready\"", await AskAsync(asking, Second, 200, HostQuestion.Get("/meshnet/status")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_question_is_answered_although_the_asking_admin_system_restarts_during_the_lookup()
    {
        AdminHost asking = await StartAsync(First);
        TaskCompletionSource lookedUp = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _wires.Tap = (_, _) => lookedUp.TrySetResult();
        Task<string> answer = AskAsync(asking, Second, 200, HostQuestion.Get("/meshnet/status"));
        await lookedUp.Task.WaitAsync(Timeout);

        await asking.Admin.RestartAsync(Timeout, default);
        await asking.ShowsAsync("1 of 1 hosts together");
        await StartAsync(Second);

        Assert.Contains("\"ready\"", await answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_question_does_not_wait_for_the_handshake_of_a_link_that_was_opened_to_a_stopped_daemon()
    {
        AdminHost asking = await StartAsync(First);
        TaskCompletionSource opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
        TaskCompletionSource ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        _wires.Tap = (_, frame) => (frame.Kind == ClusterFrameKind.End ? ended : opened).TrySetResult();
        Task<string> earlier = AskAsync(asking, Second, 200, HostQuestion.Get("/meshnet/status"));
        await opened.Task.WaitAsync(Timeout);

        Task<string> later = AskAsync(asking, Second, 200, HostQuestion.Get("/meshnet/status"));

        // The handshake's own timeout is 3 s.
        await ended.Task.WaitAsync(TimeSpan.FromSeconds(2.5));
        await StartAsync(Second);
        await Task.WhenAll(earlier, later);
    }

    /// <summary>The timeouts lie so close together that some of them end while a retry of the lookup is due.</summary>
    [Fact]
    public async Task A_question_to_a_silent_host_ends_whenever_its_timeout_falls()
    {
        AdminHost asking = await StartAsync(First);
        await StartAsync(Second);
        await AskAsync(asking, Second, 200, HostQuestion.Get("/meshnet/status"));
        _wires.IsUnread = _ => true;

        Exception?[] ends = await Task.WhenAll(Enumerable.Range(1, 400).Select(milliseconds => Record.ExceptionAsync(
            () => asking.Admin.AskAsync(Second, HostQuestion.Get("/meshnet/status"), TimeSpan.FromMilliseconds(milliseconds), default).WaitAsync(Timeout))));

        _wires.IsUnread = null;

        Assert.All(ends, silence => Assert.True(silence is ActorNotFoundException or AskTimeoutException, $"{silence}"));
    }

    private async Task<AdminHost> StartAsync(NodeId self)
    {
        AdminHost host = await AdminHost.StartAsync(_rim, _wires, self, _directory.Path);
        _hosts.Add(host);
        return host;
    }

    private static async Task<string> AskAsync(AdminHost asking, NodeId host, int status, HostQuestion question)
    {
        HostAnswer answer = await asking.Admin.AskAsync(host, question, Timeout, default);
        string body = Encoding.UTF8.GetString(answer.Body.Span);
        Assert.True(answer.Status == status, body);
        return body;
    }
}
