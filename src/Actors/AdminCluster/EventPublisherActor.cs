using Akka.Cluster.Tools.PublishSubscribe;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// Publishes this host's new events through DistributedPubSub for as long as some host's <see cref="EventSubscriberActor"/> renews its subscription. Otherwise it does
/// nothing, and has no timer.
/// </summary>
public sealed class EventPublisherActor : MatchingActor
{
    public const string Name = "event-publisher";

    /// <summary>How long it publishes after the last renewal.</summary>
    private static readonly TimeSpan Lease = 5 * EventSubscriberActor.RenewInterval;

    private readonly IActorRef _mediator = DistributedPubSub.Get(Context.System).Mediator;
    private readonly NodeId _self;
    private readonly IEventFeed _feed;
    private TimeSpan _leaseEnd;

    /// <summary>The number of the last event published; null while nobody watches.</summary>
    private ulong? _published;

    public EventPublisherActor(NodeId self, IEventFeed feed)
    {
        _self = self;
        _feed = feed;
        Receive<IDistributedPubSubMessage>(Renew);
        Receive<WaitEnded>(_ => PublishNews());
    }

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    /// <summary>The heartbeat takes the same path as events, so it proves that path, and reveals a lost batch.</summary>
    private void Renew(IDistributedPubSubMessage registry)
    {
        _mediator.Forward(registry);
        _leaseEnd = Now + Lease;
        if (_published is null)
        {
            Follow(_feed.Last);
        }

        Publish(JournalBatch.Heartbeat(_self, _published!.Value));
    }

    private void PublishNews()
    {
        if (_published is not { } published || Now >= _leaseEnd)
        {
            _published = null;
            return;
        }

        JournalBatch batch = _feed.After(published);
        if (batch.Last != published)
        {
            Publish(batch);
        }

        Follow(batch.Last);
    }

    private void Follow(ulong last)
    {
        _published = last;
        _feed.WaitAsync(last, Lease).PipeTo(Self, success: () => new WaitEnded());
    }

    private void Publish(JournalBatch batch) => _mediator.Tell(new SendToAll(EventSubscriberActor.Key, batch), ActorRefs.NoSender);

    private sealed record WaitEnded;
}

/// <summary>This host's event journal, as published to other hosts.</summary>
public interface IEventFeed
{
    /// <summary>The number of the newest event.</summary>
    ulong Last { get; }

    /// <summary>The events after the one with this number; a heartbeat if there are none.</summary>
    JournalBatch After(ulong number);

    /// <summary>Completes when a newer event exists, or on timeout.</summary>
    Task WaitAsync(ulong number, TimeSpan timeout);
}
