using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Edges;

/// <summary>
/// Reconciles this host's tunnels to edges, and pings each server. The pings also tell the server which hosts can take
/// its visitors (ADR 127).
/// </summary>
public sealed class EdgesActor : Reconciler<EdgePlan>
{
    private readonly IEdgeKernel _kernel;
    private readonly IActorRef _mesh;
    private readonly int _clientPort;
    private readonly IngressServices _services = new();
    private Dictionary<WireGuardKey, Session> _sessions = [];
    private IDisposable? _watch;

    public EdgesActor(IEdgeKernel kernel, IActorRef mesh, int clientPort)
        : base(new("edges", TimeSpan.FromSeconds(10)) { FollowsFirewall = true }, mesh)
    {
        _kernel = kernel;
        _mesh = mesh;
        _clientPort = clientPort;
        Receive<Tick>(_ => OnTick());
        Receive<Pinged>(OnPinged);
        Receive<Resolved>(OnResolved);
        ReceiveNewest<SettingChanged>(_ => RestoreSettings());
        Receive<GetEdgesStatus>(OnGetStatus);
        Receive<AwaitEdges>(request =>
        {
            Self.Tell(request.View);
            Self.Tell(Pass.Change);
            Self.Forward(new GetEdgesStatus());
        });
        Receive<Acknowledged>(_ => { });
        Receive<Refused>(refused => Log.Debug("{0}: not announced yet: {1}", Title, refused.Reason));
    }

    protected override string Title => "the tunnels to edges";

    private ValueArray<EdgeRecord> Edges => View is { } view && view.Nodes.ContainsKey(view.Self) ? view.Edges : [];

    protected override bool IsAffected(MeshView former, MeshView view) => !former.Edges.IsEmpty || !view.Edges.IsEmpty;

    protected override EdgePlan? Desire()
    {
        if (Edges.IsEmpty)
        {
            return null;
        }

        _services.Follow(View!);
        return EdgePlan.Of(View!, _services.All, _clientPort);
    }

    protected override KernelResult Apply(EdgePlan desired)
    {
        IActorRef self = Self;
        KernelResult result = new();
        result.Try(KernelObject.Setting, Title, () =>
            _watch ??= _kernel.WatchSettings(() => self.Tell(new SettingChanged(), ActorRefs.NoSender)));
        return result.Add(_kernel.Reconcile(desired));
    }

    protected override KernelResult Remove() => _kernel.Remove();

    protected override void PostStop()
    {
        _watch?.Dispose();
        base.PostStop();
    }

    protected override void OnDue(Pass pass)
    {
        KernelResult key = new();
        if (!Edges.IsEmpty)
        {
            key.Try(KernelObject.Setting, "key", () =>
                Announce(EdgeMembers.KeyAttribute, $"{_kernel.LoadKey(View!.Self)}"));
        }

        Reconcile(pass);
        Record(key);
        _sessions = (Applied?.Tunnels ?? []).ToDictionary(tunnel => tunnel.Edge.Key, Follow);
        if (_sessions.Count > 0)
        {
            StartOnce(nameof(Tick), new Tick(), EdgeHealth.Interval);
        }
    }

    protected override IEnumerable<Problem> Problems()
    {
        foreach (EdgeRecord edge in Edges)
        {
            if (EdgeMembers.FindChange(edge, View!) is { } change)
            {
                yield return EdgeProblems.FileOutdated.Raise(edge.Name, (edge.Name, change));
            }

            if (StateOf(edge) == EdgeState.Unreachable)
            {
                string reason = _sessions[edge.Key].LookupError
                    ?? $"check that {edge.Address} runs the newest file, and that its UDP port {edge.Port} is open";
                yield return EdgeProblems.Unreachable.Raise(edge.Name, (edge.Name, reason));
            }
            else if (StateOf(edge) == EdgeState.Outdated)
            {
                yield return EdgeProblems.RulesMissing.Raise(edge.Name, edge.Name);
            }
        }
    }

    private static void OnResolved(Resolved resolved)
    {
        resolved.Session.IsResolving = false;
        resolved.Session.LookupError = resolved.Error;
        resolved.Session.Server = resolved.Address ?? resolved.Session.Server;
    }

    private EdgeState StateOf(EdgeRecord edge) =>
        _sessions.GetValueOrDefault(edge.Key)?.Health.State ?? EdgeState.Unlisted;

    private Session Follow(EdgeTunnel tunnel)
    {
        Session session = _sessions.GetValueOrDefault(tunnel.Edge.Key)
            ?? new() { Tunnel = tunnel, Server = AddressText.Address(tunnel.Edge.Address) };
        session.Tunnel = tunnel;
        session.Health.Follow(tunnel.Edge);
        return session;
    }

    /// <summary>A periodic timer's ticks would bunch up after a stall, and look like the server's silence.</summary>
    private void OnTick()
    {
        KernelResult result = new();
        foreach (Session session in (Applied?.Tunnels ?? []).Select(tunnel => _sessions[tunnel.Edge.Key]))
        {
            result.Try(KernelObject.Link, session.Tunnel.Edge.Name, () => Probe(session, result));
            Timers.StartSingleTimer(nameof(Tick), new Tick(), EdgeHealth.Interval);
        }

        Record(result);
        Announce(EdgeMembers.SilentAttribute, string.Join(' ', Edges.Where(IsSilent).Select(edge => edge.Name)));
    }

    /// <summary>A restarted daemon keeps the last verdict until it has its own.</summary>
    private bool IsSilent(EdgeRecord edge) => StateOf(edge) == EdgeState.Connecting
        ? EdgeMembers.IsSilent(edge, View!)
        : StateOf(edge) == EdgeState.Unreachable;

    private void Probe(Session session, KernelResult result)
    {
        EdgeRecord edge = session.Tunnel.Edge;
        session.Peer = null;
        result.Try(KernelObject.Link, edge.Name, () => session.Peer = _kernel.ReadPeer(edge));
        bool canDial = session is { Peer: not null, Server: not null };
        bool dials = session.Health.Tick(session.Peer?.Received ?? 0, canDial);
        if ((dials || session.Server is null) && !session.IsResolving)
        {
            session.IsResolving = true;
            Await(
                _kernel.ResolveAsync(edge.Address),
                address => new Resolved(session, address, null),
                failure => new Resolved(session, null, $"{edge.Address} has no IPv4 address ({failure.Message})"));
        }

        if (dials)
        {
            _kernel.Dial(edge, new(session.Server!, edge.Port));
        }

        foreach (IPAddress target in session.Peer is null ? [] : session.Health.Targets)
        {
            Await(
                _kernel.PingAsync(edge, target),
                time => new Pinged(session, target, time, null),
                failure => new Pinged(session, target, null, failure.Message));
        }
    }

    private void OnPinged(Pinged ping)
    {
        if (ping.Error is { } error)
        {
            Record(new KernelResult().Failed(KernelObject.Link, ping.Session.Tunnel.Edge.Name, error));
        }
        else if (ping.Time is not null)
        {
            ping.Session.RoundTrip = ping.Time;
            ping.Session.Health.Answered(ping.Target);
        }
    }

    /// <summary>udev gives every new link the host's default sysctls, so this does not count as a repair.</summary>
    private void RestoreSettings()
    {
        if (Applied is { } plan)
        {
            Record(_kernel.Reconcile(plan));
        }
    }

    private void OnGetStatus(GetEdgesStatus asked)
    {
        KernelResult read = new();
        ImmutableArray<EdgeStatus> edges = [.. Edges.Select(edge => StatusOf(edge, asked.Port, read))];
        Sender.Tell(new EdgesStatus(edges, [.. Faults.Concat(read.Faults).Select(fault => fault.Message)]));
    }

    private EdgeStatus StatusOf(EdgeRecord edge, ushort? port, KernelResult read)
    {
        Session? session = _sessions.GetValueOrDefault(edge.Key);
        bool? hasVisitor = null;
        if (session is not null && port is { } number)
        {
            read.Try(KernelObject.Entry, edge.Name, () => hasVisitor = _kernel.HasVisitor(session.Tunnel, number));
        }

        return new(edge, StateOf(edge), [.. EdgePlan.PortsOf(edge, _services.All)])
        {
            Server = session?.Server,
            RoundTrip = StateOf(edge) == EdgeState.Unreachable ? null : session?.RoundTrip,
            Peer = session?.Peer,
            HasVisitor = hasVisitor,
        };
    }

    private void Announce(string attribute, string value)
    {
        if (View!.AttributeOf(View.Self, attribute) != value)
        {
            _mesh.Tell(new DescribeAttribute(attribute, value));
        }
    }

    private sealed record Tick;

    private sealed record SettingChanged;

    private sealed record Pinged(Session Session, IPAddress Target, TimeSpan? Time, string? Error);

    private sealed record Resolved(Session Session, IPAddress? Address, string? Error);

    private sealed class Session
    {
        public required EdgeTunnel Tunnel { get; set; }

        public EdgeHealth Health { get; } = new();

        public WireGuardPeer? Peer { get; set; }

        public IPAddress? Server { get; set; }

        public bool IsResolving { get; set; }

        public string? LookupError { get; set; }

        public TimeSpan? RoundTrip { get; set; }
    }
}
