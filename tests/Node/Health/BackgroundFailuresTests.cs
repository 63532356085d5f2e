using Akka.Actor;
using Akka.Event;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Logging;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Host;

namespace MeshNet.Node.Tests.Health;

public sealed class BackgroundFailuresTests
{
    [Fact]
    public async Task A_task_that_nobody_awaits_is_logged_when_it_fails_and_a_loop_becomes_a_problem()
    {
        using StringWriter lines = new();
        using DaemonLog log = new(LogLevel.InfoLevel, new LogLayout(LogFormat.Text, IsJournal: false), lines);
        using ActorSystem system = ActorSystems.Create("test", log);
        using BackgroundFailures failures = new(system.Log);

        Task.FromCanceled(new(canceled: true)).ObserveLoop("a loop that was stopped");
        Task.FromException(new InvalidOperationException("one client")).Observe("a connection");
        Assert.Null(failures.Problem);
        Task.FromException(new InvalidOperationException("all clients")).ObserveLoop("the listener");

        Assert.StartsWith("the listener has stopped because of a bug (all clients)", failures.Problem?.ToString(), StringComparison.Ordinal);
        await system.Terminate();
        Assert.Contains("a connection failed because of a bug", lines.ToString(), StringComparison.Ordinal);
    }
}
