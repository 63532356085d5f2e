using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Edges;

/// <summary>
/// Reconciles this host's tunnels to edges, and pings each server. The pings also tell the server which hosts can take
/// its visitors (docs/internals/design/ingress.md).
/// </summary>
public sealed class EdgesActor : Reconciler<EdgePlan>
{
    private readonly IEdgeKernel _kernel;
    private readonly IActorRef _mesh;
    private readonly int _clientPort;
    private readonly bool _probesPorts;
    private readonly IngressServices _services = new();
    private Dictionary<WireGuardKey, Session> _sessions = [];
    private MembershipView? _members;
    private IDisposable? _watch;

    public EdgesActor(IEdgeKernel kernel, IActorRef mesh, int clientPort, bool probesPorts)
        : base(new("edges", TimeSpan.FromSeconds(10)) { FollowsFirewall = true }, mesh)
    {
        _kernel = kernel;
        _mesh = mesh;
        _clientPort = clientPort;
        _probesPorts = probesPorts;
        Receive<MembershipView>(members => _members = members);
        Receive<PortProbed>(OnPortProbed);
        Receive<TestEdges>(_ =>
        {
            Array.ForEach([.. Sessions.Where(session => session.IsForwarding)], session => session.Ports.RequestTest());
            OnGetStatus(new());
        });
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

    private IEnumerable<Session> Sessions =>
        (Applied?.Tunnels ?? []).Select(tunnel => _sessions.GetValueOrDefault(tunnel.Edge.Key)).OfType<Session>();

    protected override void PreStart()
    {
        base.PreStart();
        Context.System.EventStream.Subscribe<MembershipView>(Self);
    }

    protected override bool IsAffected(MeshView former, MeshView view) => !former.Edges.IsEmpty || !view.Edges.IsEmpty;

    protected override EdgePlan? Desire()
    {
        if (Edges.IsEmpty)
        {
            return null;
        }

        _services.Follow(View!);
        EdgePlan? plan = EdgePlan.Of(View!, _services.All, _clientPort);
        return plan is null ? null : plan with { Tunnels = [.. plan.Tunnels.Select(WithServer)] };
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
                    ?? ($"check that {edge.Address} runs the newest file, and that its UDP port {edge.Port} is open. "
                        + ShellCommand.Of($"If so, run 'systemctl restart wg-quick@{edge.Name}' there"));
                yield return EdgeProblems.Unreachable.Raise(edge.Name, (edge.Name, reason));
            }
            else if (StateOf(edge) == EdgeState.Outdated)
            {
                yield return EdgeProblems.RulesMissing.Raise(edge.Name, edge.Name);
            }
            else if (StateOf(edge) == EdgeState.Blocked)
            {
                yield return EdgeProblems.NotForwarding.Raise(edge.Name, edge.Name);
            }
        }

        foreach (Problem problem in _probesPorts ? Sessions.SelectMany(PortProblems) : [])
        {
            yield return problem;
        }
    }

    private static IEnumerable<Problem> PortProblems(Session session)
    {
        string edge = session.Tunnel.Edge.Name;
        ILookup<EdgePortState, PortRange> ports = session.Tunnel.Ports.ToLookup(session.Ports.StateOf);
        return ports[EdgePortState.Closed].Select(port => EdgeProblems.Closed(edge, $"{port}"))
            .Concat(ports[EdgePortState.Taken].Select(port => EdgeProblems.Taken(edge, $"{port}")));
    }

    private EdgeTunnel WithServer(EdgeTunnel tunnel) => tunnel with
    {
        Server = _sessions.GetValueOrDefault(tunnel.Edge.Key)?.Server ?? AddressText.Address(tunnel.Edge.Address),
    };

    private void OnResolved(Resolved resolved)
    {
        resolved.Session.IsResolving = false;
        resolved.Session.LookupError = resolved.Error;
        resolved.Session.Server = resolved.Address ?? resolved.Session.Server;
        if (!Equals(resolved.Session.Server, resolved.Session.Tunnel.Server))
        {
            Coalesce(Pass.Change);
        }
    }

    private EdgeState StateOf(EdgeRecord edge) =>
        _sessions.GetValueOrDefault(edge.Key)?.Health.State ?? EdgeState.Unlisted;

    private Session Follow(EdgeTunnel tunnel)
    {
        Session session = _sessions.GetValueOrDefault(tunnel.Edge.Key)
            ?? new() { Tunnel = tunnel, Server = tunnel.Server };
        session.Tunnel = tunnel;
        session.Health.Follow(tunnel.Edge);
        return session;
    }

    /// <summary>A periodic timer's ticks would bunch up after a stall, and look like the server's silence.</summary>
    private void OnTick()
    {
        KernelResult result = new();
        foreach (Session session in Sessions)
        {
            result.Try(KernelObject.Link, session.Tunnel.Edge.Name, () => Probe(session, result));
            result.Try(KernelObject.Entry, session.Tunnel.Edge.Name, () => ProbePorts(session));
            Timers.StartSingleTimer(nameof(Tick), new Tick(), EdgeHealth.Interval);
        }

        Record(result);
        Announce(EdgeMembers.SilentAttribute, string.Join(' ', Edges.Where(IsSilent).Select(edge => edge.Name)));
    }

    /// <summary>A restarted daemon keeps the last verdict until it has its own.</summary>
    private bool IsSilent(EdgeRecord edge) => StateOf(edge) == EdgeState.Connecting
        ? EdgeMembers.IsSilent(edge, View!)
        : StateOf(edge) is EdgeState.Unreachable or EdgeState.Blocked;

    private void Probe(Session session, KernelResult result)
    {
        EdgeRecord edge = session.Tunnel.Edge;
        session.Peer = null;
        result.Try(KernelObject.Link, edge.Name, () => session.Peer = _kernel.ReadPeer(edge));
        result.Try(KernelObject.Entry, edge.Name, () => ReadArrivals(session));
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
            session.IsDialling = true;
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

    private void ReadArrivals(Session session)
    {
        EdgeArrivals arrivals = _kernel.TakeArrivals(session.Tunnel.Edge);
        Array.ForEach([.. arrivals.Ports], session.Ports.Arrived);
        if (arrivals.HasLooped)
        {
            session.Health.Looped();
        }
    }

    private void ProbePorts(Session session)
    {
        EdgeRecord edge = session.Tunnel.Edge;
        string attribute = EdgeMembers.ArrivalsAttribute(edge);
        IEnumerable<string> others =
            from host in edge.Hosts
            where host.Id != View!.Self && _members?.Members.GetValueOrDefault(host.Id)?.Status != MemberStatus.Dead
            select View!.AttributeOf(host.Id, attribute);
        session.Ports.Follow(session.Tunnel.Ports, View!.AttributeOf(View.Self, attribute), others);
        if (!session.IsForwarding || session.Health.State != session.ProbedIn)
        {
            session.ProbedIn = session.Health.State;
            session.Ports.Reset();
        }

        Announce(attribute, session.Ports.Summary);
        foreach (ushort port in session.Ports.Tick(isAutomatic: _probesPorts && session.IsForwarding))
        {
            Await(
                _kernel.ProbeAsync(new(session.Server!, port)),
                state => new PortProbed(session, port, state, null),
                failure => new PortProbed(session, port, EdgePortState.Untested, failure.Message));
        }

        ValueArray<PortRange> published = session.IsForwarding ? session.Tunnel.Ports : [];
        foreach ((string protocol, ushort port) in session.Announcements.Tick(published))
        {
            _kernel.Announce(edge, protocol, new(session.Server!, port));
        }
    }

    private void OnPortProbed(PortProbed probe)
    {
        probe.Session.Ports.Probed(probe.Port, probe.State);
        if (probe.Error is { } error)
        {
            Record(new KernelResult().Failed(KernelObject.Entry, probe.Session.Tunnel.Edge.Name, error));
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
            ping.Session.IsDialling = false;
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

        ImmutableArray<PortRange> ports = [.. EdgePlan.PortsOf(edge, _services.All)];
        EdgePorts? known = session is { IsForwarding: true } ? session.Ports : null;
        return new(edge, StateOf(edge), ports)
        {
            PortStates = [.. ports.Select(range => known?.StateOf(range) ?? EdgePortState.Untested)],
            IsTesting = known is { IsTesting: true },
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

    private sealed record PortProbed(Session Session, ushort Port, EdgePortState State, string? Error);

    private sealed record Resolved(Session Session, IPAddress? Address, string? Error);

    private sealed class Session
    {
        public required EdgeTunnel Tunnel { get; set; }

        public EdgeHealth Health { get; } = new();

        public EdgePorts Ports { get; } = new();

        public PortAnnouncements Announcements { get; } = new();

        /// <summary>The state of the server to which <see cref="Ports"/> refers.</summary>
        public EdgeState ProbedIn { get; set; }

        /// <summary>The server has not answered since the last handshake began, and may have restarted.</summary>
        public bool IsDialling { get; set; }

        public bool IsForwarding =>
            Health.State is EdgeState.Connected or EdgeState.Outdated && !IsDialling && Server is not null;

        public WireGuardPeer? Peer { get; set; }

        public IPAddress? Server { get; set; }

        public bool IsResolving { get; set; }

        public string? LookupError { get; set; }

        public TimeSpan? RoundTrip { get; set; }
    }
}
