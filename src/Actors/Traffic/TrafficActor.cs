using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Traffic;

namespace MeshNet.Actors.Traffic;

/// <summary>Answered by a <see cref="TrafficReading"/>.</summary>
/// <param name="CountFor">How long other hosts' traffic goes on being counted for this reader's next question.</param>
public sealed record GetTraffic(TimeSpan CountFor);

/// <summary>Reads this host's traffic counters when it is asked, and does nothing while nobody looks.</summary>
public sealed class TrafficActor : MatchingActor, IWithTimers, IBlocks
{
    /// <summary>Readers share a reading for this long, so that no rate is that of a moment.</summary>
    private static readonly TimeSpan s_intervalMin = TimeSpan.FromSeconds(1);

    private readonly ITrafficKernel _kernel;
    private readonly IActorRef _mesh;
    private readonly SortedDictionary<NodeId, long> _received = [];
    private LocalContainers _containers = LocalContainers.None;
    private MeshView? _view;
    private TrafficReading? _last;
    private TimeSpan _countsUntil;

    /// <summary>The kernel's first refusal since the last reading.</summary>
    private string? _error;

    public TrafficActor(ITrafficKernel kernel, IActorRef mesh)
    {
        _kernel = kernel;
        _mesh = mesh;
        Receive<MeshView>(OnView);
        Receive<LocalContainers>(OnContainers);
        Receive<GetTraffic>(OnGet);
        Receive<Unwatched>(_ => _kernel.StopCounting(_ => false));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private static TimeSpan Now => Context.System.Scheduler.MonotonicClock;

    private bool IsCounting => Now < _countsUntil;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.SubscribeToContainers();
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _kernel.StopCounting(_ => false);
    }

    /// <summary>A sender's bytes are taken while a view still says which host it is on.</summary>
    private void OnView(MeshView view)
    {
        MeshView? former = _view;
        _view = view;
        if (former is null || !IsCounting)
        {
            return;
        }

        foreach (NetworkId id in view.Networks.ChangedSince(former.Networks))
        {
            Count(id, view, former);
        }
    }

    /// <summary>An overlay comes with a host's first container on its network, and is counted from then on.</summary>
    private void OnContainers(LocalContainers containers)
    {
        LocalContainers former = _containers;
        _containers = containers;
        if (_view is not { } view || !IsCounting)
        {
            return;
        }

        HashSet<NetworkRecord> changed = [.. containers.ChangedSince(former).SelectMany(one => one.Networks)];
        foreach (NetworkView network in view.Networks.Values.Where(one => changed.Contains(one.Record)))
        {
            Count(network.Id, view);
        }
    }

    private void OnGet(GetTraffic request)
    {
        if (Now + request.CountFor > _countsUntil)
        {
            _countsUntil = Now + request.CountFor;
            Timers.StartSingleTimer(nameof(Unwatched), new Unwatched(), request.CountFor);
        }

        if (_last is null || Now - _last.At >= s_intervalMin)
        {
            _last = Read().Since(_last);
        }

        Sender.Tell(_last);
    }

    private TrafficReading Read()
    {
        List<ContainerBytes> containers = [];
        foreach (LocalContainer container in _containers.All.Where(one => one is { ProcessId: > 0, Name.Length: > 0 }))
        {
            Try(() =>
            {
                if (_kernel.ReadInterfaces(container.ProcessId!.Value) is var (received, sent))
                {
                    containers.Add(new(container.Id, container.Name, new(received), new(sent)));
                }
            });
        }

        ImmutableArray<PeerBytes> peers = _view is { } view ? ReadPeers(view) : [];
        TrafficReading reading = new(Now, [.. containers], peers) { Error = _error };
        _error = null;
        return reading;
    }

    private ImmutableArray<PeerBytes> ReadPeers(MeshView view)
    {
        _kernel.StopCounting(network => network is not { } id || view.Networks.ContainsKey(id));
        foreach (NetworkId network in view.Networks.Keys)
        {
            Count(network, view);
        }

        HostPaths paths = new(view);
        IEnumerable<NodeId> others = view.Nodes.Keys.Where(host => host != view.Self);
        Try(() => Add(null, others.Select(host => (TransitPlan.MacOf(paths.AddressesOf(host).Source), host))));
        foreach (NodeId gone in _received.Keys.Except(others).ToArray())
        {
            _received.Remove(gone);
        }

        return [.. _received.Select(one => new PeerBytes(one.Key, view.Nodes[one.Key].Name, new(one.Value)))];
    }

    /// <param name="views">Those that may know a sender, the newest first.</param>
    private void Count(NetworkId id, params MeshView[] views)
    {
        NetworkView[] known = [.. views.Select(view => view.Networks.GetValueOrDefault(id)).OfType<NetworkView>()];
        if (known is [{ IsIpamOnly: false }, ..])
        {
            Try(() => Add(id, known.SelectMany(one => one.Endpoints.Values).Select(one => (one.Mac, one.Owner))));
        }
    }

    private void Add(NetworkId? network, IEnumerable<(MacAddress Mac, NodeId Host)> senders)
    {
        IReadOnlyDictionary<MacAddress, long> arrived = _kernel.TakeArrivals(network);
        if (arrived.Count == 0)
        {
            return;
        }

        senders = senders.Where(one => arrived.ContainsKey(one.Mac)).DistinctBy(one => one.Mac);
        foreach ((MacAddress mac, NodeId host) in senders)
        {
            _received[host] = _received.GetValueOrDefault(host) + arrived[mac];
        }
    }

    private void Try(Action read)
    {
        try
        {
            read();
        }
        catch (IOException refusal)
        {
            _error ??= refusal.Message;
        }
    }

    private sealed record Unwatched;
}
