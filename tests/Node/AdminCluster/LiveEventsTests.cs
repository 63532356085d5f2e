using System.Collections.Concurrent;
using System.Text;
using System.Threading.Channels;
using Akka.Actor;
using MeshNet.Node.Tests.Storage;

namespace MeshNet.Node.Tests.AdminCluster;

/// <summary>Events travel by DistributedPubSub between real admin systems, and only when and where they are wanted.</summary>
public sealed class LiveEventsTests : IAsyncLifetime
{
    private static readonly NodeId First = new(1);
    private static readonly NodeId Second = new(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    private readonly TemporaryDirectory _directory = new();
    private readonly ActorSystem _rim = ActorSystem.Create("rim");
    private readonly Channel<JournalBatch> _batches = Channel.CreateUnbounded<JournalBatch>();
    private readonly ConcurrentQueue<(NodeId To, string Text)> _frames = [];
    private readonly AdminWires _wires;
    private AdminHost _publishing = null!;
    private AdminHost _watching = null!;

    public LiveEventsTests() => _wires = new(_rim) { Tap = (to, frame) => _frames.Enqueue((to, Encoding.Latin1.GetString(frame.Bytes.Span))) };

    public async Task InitializeAsync()
    {
        _publishing = await AdminHost.StartAsync(_rim, _wires, First, _directory.Path);
        _watching = await AdminHost.StartAsync(_rim, _wires, Second, _directory.Path);
        await Task.WhenAll(_publishing.ShowsAsync("2 of 2 hosts together"), _watching.ShowsAsync("2 of 2 hosts together"));
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_publishing.DisposeAsync().AsTask(), _watching.DisposeAsync().AsTask());
        _rim.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public async Task Events_are_published_only_while_somebody_watches_and_again_after_a_restart()
    {
        Happens("unwatched");
        Assert.DoesNotContain(_frames, frame => IsPubSub(frame.Text));

        using (Watch(_watching))
        {
            await IsPublishedAsync("first");
            Assert.Contains(_frames, frame => IsPubSub(frame.Text));
            await _watching.Admin.RestartAsync(Timeout, default);
            await _watching.ShowsAsync("2 of 2 hosts together");
            await IsPublishedAsync("second");
        }

        // The host goes on publishing for a watcher of its own, but no longer to the other.
        using IDisposable own = Watch(_publishing);
        using CancellationTokenSource limit = new(Timeout);
        do
        {
            _frames.Clear();
            await IsPublishedAsync("third");
            // The answer follows whatever was sent before it.
            await _publishing.Admin.AskAsync(Second, HostQuestion.Get("/meshnet/status"), Timeout, limit.Token);
        }
        while (WasSent() && !limit.IsCancellationRequested);

        Assert.False(WasSent());

        bool WasSent() => _frames.Any(frame => frame.Text.Contains("third", StringComparison.Ordinal));
    }

    private static bool IsPubSub(string frame) => frame.Contains("event-", StringComparison.Ordinal) || frame.Contains("PubSub", StringComparison.Ordinal);

    private IDisposable Watch(AdminHost host) => host.Admin.EventWatchers.Add(batch => _batches.Writer.TryWrite(batch));

    private void Happens(string text) => _publishing.Control.Events.Add([new(EventKind.Repaired, "demo", text)]);

    /// <summary>A new heartbeat shows that the subscription has arrived.</summary>
    private async Task IsPublishedAsync(string text)
    {
        using CancellationTokenSource limit = new(Timeout);
        for (int old = _batches.Reader.Count; old > 0; old--)
        {
            await _batches.Reader.ReadAsync(limit.Token);
        }

        IAsyncEnumerable<JournalBatch> batches = _batches.Reader.ReadAllAsync(limit.Token).Where(batch => batch.Host == First);
        ulong last = (await batches.FirstAsync(limit.Token)).Last;
        Happens(text);

        JournalBatch published = await batches.FirstAsync(batch => batch.Last != last, limit.Token);
        Assert.Equal((last, last + 1), (published.After, published.Last));
        Assert.Contains($"\"{text}\"", Encoding.UTF8.GetString(published.Events.Span), StringComparison.Ordinal);
    }
}
