using Akka.Event;
using MeshNet.Contracts;
using MeshNet.Daemon.Events;
using MeshNet.Daemon.Journal;
using MeshNet.Node.Tests.Api;
using MeshNet.Node.Tests.Cli;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.Events;

/// <summary>The web page's events need no token, so its readers must not multiply the mesh's work.</summary>
public sealed class RecentEventsTests
{
    [Fact]
    public async Task Readers_share_the_last_200_events_and_a_failure_does_not_last()
    {
        using TemporaryDirectory directory = new();
        JournalHosts hosts = new();
        EventJournal journal = hosts.Journals[new NodeId(1)] = new(directory.Path, "node1", TimeProvider.System, NoLogger.Instance);
        journal.Add([.. Enumerable.Range(0, 250).Select(number => new MeshEvent(EventKind.Repaired, "demo", $"{number}"))]);
        FakeControl control = new() { Hosts = hosts, Journal = journal, State = "not in a mesh" };
        control.Add(1, MemberStatus.Alive, "192.0.2.1:7947");
        using RecentEvents recent = new(control);
        await Assert.ThrowsAsync<ControlException>(async () => await recent.ReadAsync(default).FirstAsync());
        control.State = "ready";
        await using IAsyncEnumerator<ImmutableArray<EventRow>> staying = recent.ReadAsync(default).GetAsyncEnumerator();
        Assert.True(await staying.MoveNextAsync());

        for (int reader = 0; reader < 10; reader++)
        {
            Assert.Equal(Enumerable.Range(50, 200).Select(number => $"{number}"), (await recent.ReadAsync(default).FirstAsync()).Select(row => row.Text));
        }

        Assert.Equal(1, hosts.Watches);
    }
}
