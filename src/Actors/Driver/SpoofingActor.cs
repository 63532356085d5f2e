using MeshNet.Actors.Health;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Paths;

namespace MeshNet.Actors.Driver;

/// <summary>Reports the containers whose frames the anti-spoofing filter drops. It reads the overlays in turn, a bounded number at a time.</summary>
public sealed class SpoofingActor : MatchingActor, IWithTimers, IBlocks
{
    private const int ReadsPerTickMax = 10;

    private static readonly TimeSpan TickInterval = TimeSpan.FromSeconds(5);

    /// <summary>Well below <see cref="TickInterval"/>, so that the second read sees drops that go on.</summary>
    private static readonly TimeSpan SingleBurstMax = TimeSpan.FromSeconds(2);

    private readonly ISpoofingFilter _filter;
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly SortedDictionary<NetworkId, ImmutableSortedDictionary<string, Listing>> _ports = [];
    private NetworkId _lastRead;

    private SpoofingActor(IActorRef mesh, ISpoofingFilter filter)
    {
        _filter = filter;
        Receive<Tick>(_ => mesh.Tell(GetMeshView.Instance));
        Receive<MeshView>(OnView);
        // While the state database is unwritable, the last report stays.
        Receive<Refused>(_ => { });
    }

    public static Props Props(IActorRef mesh, ISpoofingFilter filter) => BackOffSupervisor.Create(() => new SpoofingActor(mesh, filter));

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(Tick), new Tick(), TickInterval);

    protected override void PostStop() => _problems.Clear();

    private void OnView(MeshView view)
    {
        try
        {
            Read([.. _filter.Overlays().Where(view.Networks.ContainsKey)]);
        }
        catch (IOException failure)
        {
            // An overlay may just have been removed. A lasting error is the reconciler's to report, which reads the same table.
            Context.GetLogger().Debug("the anti-spoofing filter cannot be read: {0}", failure.Message);
        }

        _problems.Report(
            from ports in _ports
            where !ports.Value.IsEmpty && view.Networks.ContainsKey(ports.Key)
            let network = view.Networks[ports.Key]
            from endpoint in network.Endpoints.Values
            where endpoint.Owner == view.Self
            let listing = ports.Value.GetValueOrDefault(OverlayLinks.NameOf(endpoint.Id))
            where listing is not null
            select Describe(endpoint.Title, network.Record, listing));
    }

    /// <summary>
    /// Docker may move a running container's default route to a network that has a gateway. The packets of its open
    /// flows then arrive there with another network's address, through no fault of the container.
    /// </summary>
    private static Problem Describe(string container, NetworkRecord network, Listing listing)
    {
        Problem problem = DataPathProblems.Spoofing.Raise(container, (container, network: network.Name));
        bool isSingleBurst = listing.Last - listing.First <= SingleBurstMax;
        return network.HasNatGateway && isSingleBurst ? problem.AsNotice() : problem;
    }

    private void Read(SortedSet<NetworkId> overlays)
    {
        foreach (NetworkId gone in _ports.Keys.Where(network => !overlays.Contains(network)).ToArray())
        {
            _ports.Remove(gone);
        }

        foreach (NetworkId network in overlays.OrderBy(network => network.CompareTo(_lastRead) <= 0).Take(ReadsPerTickMax).ToArray())
        {
            _lastRead = network;
            TimeSpan now = Context.System.Scheduler.MonotonicClock;
            ImmutableSortedDictionary<string, Listing>? before = _ports.GetValueOrDefault(network);
            _ports[network] = _filter.SpoofingPorts(network).ToImmutableSortedDictionary(
                port => port.Key,
                port => new Listing(before?.GetValueOrDefault(port.Key)?.First ?? (now - port.Value), now - port.Value),
                StringComparer.Ordinal);
        }
    }

    private sealed record Tick;

    /// <summary>When a port had its latest drop, as of the first and the last read that listed it.</summary>
    private sealed record Listing(TimeSpan First, TimeSpan Last);
}

/// <summary>Reads what the anti-spoofing filters of this host's overlays have dropped.</summary>
public interface ISpoofingFilter : IBlockingAdapter
{
    /// <summary>The networks that have an overlay on this host.</summary>
    /// <exception cref="IOException">They cannot be listed.</exception>
    ImmutableArray<NetworkId> Overlays();

    /// <summary>The ports that have had a frame dropped within the last minute, and how long ago.</summary>
    /// <exception cref="IOException">nftables cannot be queried.</exception>
    ImmutableSortedDictionary<string, TimeSpan> SpoofingPorts(NetworkId network);
}
