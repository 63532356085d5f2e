using Akka.Cluster.Tools.PublishSubscribe;
using AkkaCluster = Akka.Cluster.Cluster;
using AkkaMember = Akka.Cluster.Member;
using AkkaStatus = Akka.Cluster.MemberStatus;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// Registers with DistributedPubSub while somebody on this host watches, and passes on what the hosts publish. The mediator's own gossip is off, because it would wake an
/// idle mesh and take many rounds to spread a registration. Instead this actor sends the mediator's registry to every host's <see cref="EventPublisherActor"/>.
/// </summary>
public sealed class EventSubscriberActor : MatchingActor, IWithTimers
{
    public const string Name = "event-subscriber";

    /// <summary>How often a subscription is renewed. Each host answers with a heartbeat.</summary>
    public static readonly TimeSpan RenewInterval = TimeSpan.FromSeconds(2);

    /// <summary>Its key in the mediator's registry, the same on all hosts.</summary>
    internal const string Key = $"/user/{Name}";

    private readonly AkkaCluster _cluster = AkkaCluster.Get(Context.System);
    private readonly IActorRef _mediator = DistributedPubSub.Get(Context.System).Mediator;
    private readonly object _registryRequest = new RegistrySerializer((ExtendedActorSystem)Context.System).Request();
    private readonly EventWatchers _watchers;
    private bool _isRegistered;

    public EventSubscriberActor(EventWatchers watchers)
    {
        _watchers = watchers;
        Receive<WatchersChanged>(_ => Renew());
        Receive<RenewalDue>(_ => Renew());
        Receive<IDistributedPubSubMessage>(_ => Sender.Equals(_mediator), Spread);
        Receive<JournalBatch>(watchers.Deliver);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => _watchers.Attach(Self);

    private void Renew()
    {
        bool isWatched = _watchers.Any;
        if (!isWatched && !_isRegistered)
        {
            return;
        }

        if (isWatched != _isRegistered)
        {
            _mediator.Tell(isWatched ? new Put(Self) : new Remove(Key));
            _isRegistered = isWatched;
        }

        _mediator.Tell(_registryRequest);
        // Not a periodic timer: the scheduler slows those down while the cluster is stable.
        Timers.StartSingleTimer(nameof(RenewalDue), new RenewalDue(), RenewInterval);
    }

    private void Spread(IDistributedPubSubMessage registry)
    {
        foreach (AkkaMember member in _cluster.State.Members.Except(_cluster.State.Unreachable).Where(member => member.Status == AkkaStatus.Up))
        {
            Context.ActorSelection(new RootActorPath(member.Address) / "user" / EventPublisherActor.Name).Tell(registry);
        }
    }

    private sealed record RenewalDue;
}
