using System.Text.Json;
using MeshNet.Actors.AdminCluster;
using MeshNet.Contracts;

namespace MeshNet.Daemon.Journal;

/// <summary>Encodes this host's journal for the hosts that watch it.</summary>
internal sealed class JournalFeed(NodeId self, EventJournal journal) : IEventFeed
{
    public ulong Last => journal.Last;

    public JournalBatch After(ulong number) => journal.After(number) is [.., { } last] events
        ? new(self, number, last.Number, JsonSerializer.SerializeToUtf8Bytes([.. events], ModelJson.Default.EventRowArray))
        : JournalBatch.Heartbeat(self, number);

    public Task WaitAsync(ulong number, TimeSpan timeout) => journal.WaitAsync(number, timeout, CancellationToken.None);
}
