using MeshNet.Actors.Driver;
using MeshNet.Actors.Health;
using MeshNet.Actors.Paths;
using MeshNet.Actors.Tests.Driver;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Tests.Paths;

/// <summary>Two hosts with a container each on one network. They report to the same board.</summary>
public sealed class PlainPathTests : ActorTestKit
{
    private static readonly NodeId s_first = new(1);
    private static readonly NodeId s_second = new(2);

    private readonly Dictionary<NodeId, IActorRef> _hosts = [];
    private readonly Dictionary<NodeId, IActorRef> _transports = [];
    private readonly Dictionary<ulong, Listener> _listening = [];
    private readonly List<IWireMessage> _gossip = [];
    private MeshView _view = Mesh.OfNodes(2).WithDemo().WithEndpoint(2, owner: 1).WithEndpoint(3, owner: 2).View();
    private Func<NodeId, PathAsk, bool> _losesGossip = (_, _) => false;
    private Func<NodeId, bool> _losesPacketsTo = _ => false;
    private ImmutableSortedSet<string> _spoofing = [];

    /// <summary>Null while the drops go on.</summary>
    private TimeSpan? _lastDrop;

    public PlainPathTests()
    {
        foreach (NodeId self in new[] { s_first, s_second })
        {
            IActorRef rest = Sys.ActorOf(PropsFactory.Create(() => new Surroundings(this, self)));
            Kernel kernel = new(this);
            IPAddress address = IPAddress.Parse(self == s_first ? "192.0.2.1" : "192.0.2.2");
            IActorRef transport = _transports[self] = Sys.ActorOf(PlainTransport.Props(self, address, send => Carry(self, send)));
            _hosts[self] = Sys.ActorOf(PropsFactory.Create(() => new PathsActor(new(kernel, kernel, rest, transport, rest, rest))));
            _hosts[self].Tell(new ChangeUnderlay(IPAddress.Loopback, 7948, LinkMtu: null, MeasuredMtus.Unlimited, (_, _) => Assert.Fail("the MTU is configured")), TestActor);
            Sys.ActorOf(SpoofingActor.Props(rest, new Kernel(this)));
        }

        Advance(TimeSpan.FromSeconds(10.25));
    }

    private IEnumerable<string> Messages => ProblemBoard.Of(Sys).Reported.Select(problem => problem.Message).Order(StringComparer.Ordinal);

    [Fact]
    public void An_open_path_is_probed_every_five_seconds_and_nobody_listens_in_between()
    {
        _gossip.Clear();
        Advance(TimeSpan.FromSeconds(60));

        Assert.Equal(2 * 12 * 4, _gossip.Count);
        Assert.Empty(Messages);
        Assert.Empty(_listening);
    }

    [Fact]
    public void Both_hosts_report_a_one_way_drop_with_its_direction_until_it_ends()
    {
        _losesPacketsTo = host => host == s_second;
        Advance(TimeSpan.FromSeconds(12));
        Assert.Collection(
            Messages,
            message => Assert.Contains("UDP 7948) are dropped from node1 to this host", message, StringComparison.Ordinal),
            message => Assert.Contains("UDP 7948) are dropped from this host to node2", message, StringComparison.Ordinal));

        _losesPacketsTo = _ => false;
        Advance(TimeSpan.FromSeconds(3));
        Assert.Empty(Messages);
    }

    /// <summary>As with an earlier version, a stopped daemon, or one that is too busy to finish a probe.</summary>
    [Theory]
    [InlineData(PathStage.Offer)]
    [InlineData(PathStage.Listening)]
    [InlineData(PathStage.Sent)]
    public void A_peer_that_never_finishes_a_probe_causes_no_problem(PathStage lost)
    {
        (_losesGossip, _losesPacketsTo) = ((_, ask) => ask.Stage == lost, _ => true);
        for (int second = 0; second < 60; second++)
        {
            Advance(TimeSpan.FromSeconds(1));
            Assert.Empty(Messages);
            Assert.InRange(_listening.Count, 0, 2);
        }
    }

    [Fact]
    public void Hosts_that_share_no_network_send_nothing_and_forget_their_losses()
    {
        _losesPacketsTo = _ => true;
        Advance(TimeSpan.FromSeconds(12));
        Assert.All(Messages, message => Assert.Contains("in both directions", message, StringComparison.Ordinal));
        Assert.Equal(2, Messages.Count());

        _view = _view with { Networks = Mesh.OfNodes(2).WithDemo().WithEndpoint(2, owner: 1).View().Networks };
        _hosts.ToList().ForEach(host => host.Value.Tell(_view with { Self = host.Key }, TestActor));
        Advance(TimeSpan.FromSeconds(8));
        _gossip.Clear();
        Advance(TimeSpan.FromSeconds(30));
        Assert.Empty(_gossip);
        Assert.Empty(Messages);
    }

    [Fact]
    public void A_container_whose_frames_are_dropped_as_spoofed_is_named_by_its_own_host()
    {
        _spoofing = [OverlayLinks.NameOf(Mesh.Endpoint(3))];
        Advance(TimeSpan.FromSeconds(10));
        Assert.Matches($"container {_view.Networks[Mesh.Demo].Endpoints[Mesh.Endpoint(3)].Title} on network demo.*-o spoofing=allow", Assert.Single(Messages));

        _spoofing = [];
        Advance(TimeSpan.FromSeconds(10));
        Assert.Empty(Messages);
    }

    [Theory]
    [InlineData("single-interface=true", Severity.Notice)]
    [InlineData("single-interface=false", Severity.Warning)]
    public void On_a_single_interface_network_only_repeated_drops_are_a_warning(string option, Severity first)
    {
        _view = Mesh.OfNodes(2).WithDemo(0, option).WithEndpoint(2, owner: 1).WithEndpoint(3, owner: 2).View();
        for (int burst = 0; burst < 2; burst++)
        {
            _spoofing = [OverlayLinks.NameOf(Mesh.Endpoint(3))];
            _lastDrop = Sys.Scheduler.MonotonicClock;
            Advance(TimeSpan.FromSeconds(55));
            Assert.Equal(first, Assert.Single(ProblemBoard.Of(Sys).Reported).Type.Severity);

            _spoofing = [];
            Advance(TimeSpan.FromSeconds(10));
            _spoofing = [OverlayLinks.NameOf(Mesh.Endpoint(3))];
            _lastDrop = null;
            Advance(TimeSpan.FromSeconds(10));
            Assert.Equal(Severity.Warning, Assert.Single(ProblemBoard.Of(Sys).Reported).Type.Severity);

            _spoofing = [];
            Advance(TimeSpan.FromSeconds(10));
            Assert.Empty(Messages);
        }
    }

    [Fact]
    public void Probing_goes_on_after_the_transport_has_restarted_and_no_listener_is_left_open()
    {
        _losesGossip = (_, ask) => ask.Stage == PathStage.Sent;
        for (int tenth = 0; tenth < 100 && _listening.Count < 2; tenth++)
        {
            Advance(TimeSpan.FromSeconds(0.1));
        }

        Assert.Equal(2, _listening.Count);
        _transports.Values.ToList().ForEach(transport => ExpectFailure<InvalidOperationException>(() => Fail(transport)));
        Assert.Empty(_listening);

        (_losesGossip, _losesPacketsTo) = ((_, _) => false, _ => true);
        Advance(TimeSpan.FromSeconds(15));
        Assert.Equal(2, Messages.Count());
    }

    private void Fail(IActorRef transport)
    {
        transport.Tell("anything unknown");
        RunUntilIdle();
    }

    private void Carry(NodeId from, SendTo send)
    {
        _gossip.Add(send.Message);
        if (!_losesGossip(from, (PathAsk)send.Message))
        {
            _transports[send.To].Tell(new Received(from, new(IPAddress.Loopback, 7947), MessageCodec.Decode(MessageCodec.Encode(send.Message))));
        }
    }

    private sealed class Surroundings : ReceiveActor
    {
        public Surroundings(PlainPathTests test, NodeId self)
        {
            IPEndPoint address = new(IPAddress.Loopback, 7947);
            Receive<GetMeshView>(_ => Sender.Tell(test._view with { Self = self }));
            Receive<CountOverlays>(_ => Sender.Tell(new OverlayCount(1)));
            Receive<GetMembershipView>(_ => Sender.Tell(new MembershipView(
                self, test._hosts.Keys.ToImmutableSortedDictionary(id => id, id => new Member(id, "", address, default, 0, MemberStatus.Alive)))));
            ReceiveAny(_ => { });
        }
    }

    private sealed class Kernel(PlainPathTests test) : IProbeSockets, ISpoofingFilter, ITunnelKernel
    {
        public ushort Port => 7949;

        public WireGuardKey? Key => null;

        public string? FindError() => null;

        public KernelResult Reconcile(TunnelPlan plan) => throw NoTunnel();

        public KernelResult Remove() => new();

        public ImmutableArray<WireGuardPeer> ReadPeers() => throw NoTunnel();

        public IReadOnlySet<IPAddress>? ReadTraffic() => throw NoTunnel();

        public void OpenMapping(IPEndPoint endpoint, int hops) => throw NoTunnel();

        public Task<ImmutableArray<int>> PingAsync(ImmutableArray<PathProbe> probes, TimeSpan timeout) => throw NoTunnel();

        public IDisposable Watch(Action<uint> answered) => throw NoTunnel();

        public void Ping(PathProbe probe) => throw NoTunnel();

        public IProbeListener Listen(ProbeTarget from, ulong probeId) => test._listening[probeId] = new Listener(() => test._listening.Remove(probeId));

        public void Send(PathProbe probe) => test._listening[probe.Id].HasArrived = !test._losesPacketsTo(probe.Target.Peer);

        private static InvalidOperationException NoTunnel() => new("two open hosts without an encrypted network have no tunnel");

        public ImmutableArray<NetworkId> Overlays() => [Mesh.Demo];

        public ImmutableSortedDictionary<string, TimeSpan> SpoofingPorts(NetworkId network) =>
            test._spoofing.ToImmutableSortedDictionary(
                port => port, _ => (test.Sys.Scheduler.MonotonicClock - test._lastDrop) ?? TimeSpan.Zero);
    }

    private sealed class Listener(Action close) : IProbeListener
    {
        public bool HasArrived { get; set; }

        public IReadOnlyList<IPAddress> TakeSources() => throw new InvalidOperationException("no port is tested here");

        public void Dispose() => close();
    }
}
