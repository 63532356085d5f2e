using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Dns;
using MeshNet.Dns;

namespace MeshNet.Node.Tests.Dns;

public sealed class ObservedLookupsTests
{
    private readonly EventStream _events = new(debug: false);
    private readonly Mailbox _mailbox = new();

    public ObservedLookupsTests() => _events.Subscribe(_mailbox, typeof(LookupEvent));

    [Fact]
    public async Task A_flood_of_any_kind_has_four_lookups_ahead_of_another_containers()
    {
        NameServerSettings patient = new() { ForwardTimeout = Timeout.InfiniteTimeSpan };
        ObservedLookups noisy = new(patient, CancellationToken.None);
        LookupObserver observer = new(new(1), _events);
        Task[] flood =
        [
            .. Enumerable.Range(0, 300).Select(index => index % 3 == 0
                ? noisy.AskAsync(observer, "refused.example", countsRefusal: true)
                : noisy.ReportAsync(observer, new("listed.example", []), opens: index % 3 == 1)),
        ];

        ObservedLookups quiet = new(patient, CancellationToken.None);
        Task<bool> asked = quiet.AskAsync(new(new(2), _events), "alias.example", countsRefusal: true);

        List<EndpointId> senders = [];
        while (senders.Count <= flood.Length)
        {
            LookupEvent next = await _mailbox.Lookups.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1));
            senders.Add(next.Endpoint);
            (next as NameAsked)?.IsAlias.SetResult(true);
            (next as NameResolved)?.Handled.SetResult();
        }

        await Task.WhenAll(flood);
        Assert.True(await asked);
        Assert.Equal(4, senders.IndexOf(new(2)));
    }

    [Fact]
    public async Task Lookups_that_the_actor_never_handles_time_out()
    {
        ObservedLookups lookups = new(new() { ForwardTimeout = TimeSpan.FromMilliseconds(10) }, CancellationToken.None);

        await Task.WhenAll(Enumerable.Range(0, 10).Select(_ => Assert.ThrowsAsync<TimeoutException>(
            () => lookups.AskAsync(new(new(1), _events), "lost.example", countsRefusal: true))));
    }

    private sealed class Mailbox : MinimalActorRef
    {
        public Channel<LookupEvent> Lookups { get; } = Channel.CreateUnbounded<LookupEvent>();

        public override ActorPath Path { get; } = new RootActorPath(Address.AllSystems, "mailbox");

        public override IActorRefProvider Provider => throw new NotSupportedException("nobody asks this actor");

        protected override void TellInternal(object message, IActorRef sender) =>
            Lookups.Writer.TryWrite((LookupEvent)message);
    }
}
