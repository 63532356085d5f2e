using MeshNet.Actors.Paths;
using MeshNet.Actors.Transport;
using MeshNet.Deterministic;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Tests.Paths;

/// <summary>The tests of doctor and trace between two hosts, which have no paths actor. The test stands between them and loses what it likes.</summary>
public sealed class OnDemandProbeTests : ActorTestKit
{
    private static readonly (NodeId Id, IPAddress Address) First = (new NodeId(1), IPAddress.Parse("192.0.2.1"));
    private static readonly (NodeId Id, IPAddress Address) Second = (new NodeId(2), IPAddress.Parse("192.0.2.2"));

    private static readonly ClockOffset NoOffset = new(TimeSpan.Zero, TimeSpan.Zero);

    private readonly Wire _wire = new();
    private readonly TestProbe _asker;
    private readonly ActorSystem _secondSystem;

    public OnDemandProbeTests()
    {
        _asker = CreateTestProbe();
        // A system of its own, for a clock of its own.
        _secondSystem = Loop.CreateSystem("second");
        foreach (((NodeId self, IPAddress address), ActorSystem system) in new[] { (First, Sys), (Second, _secondSystem) })
        {
            IActorRef transport = _wire.Nodes[self] = system.ActorOf(PlainTransport.Props(self, address, send => Carry(system, self, address, send)));
            system.ActorOf(PropsFactory.Create(() => new OnDemandProbesActor(transport, new FakePort(_wire, address))));
        }

        RunUntilIdle();
    }

    [Fact]
    public void Ways_that_are_open_are_reported_open() =>
        Assert.Equal(new PortReport(Second.Id, true, true, true, true, true, NoOffset), Try());

    [Fact]
    public void The_test_ends_as_soon_as_everything_has_arrived()
    {
        Begin(Second.Address);
        Advance(TimeSpan.FromSeconds(1.1));
        Assert.True(Assert.Single(_asker.ExpectMsg<PortReports>().Reports).VxlanIn);
    }

    [Fact]
    public void A_datagram_that_is_lost_on_its_way_out_is_told_from_one_that_is_lost_on_its_way_in()
    {
        _wire.Loses = (_, message) => message is PathAsk { NeedsStream: false };
        Assert.Equal(new PortReport(Second.Id, true, DatagramIn: true, DatagramOut: false, true, true, NoOffset), Try());
        _wire.Loses = (_, message) => message is PathAnswer { NeedsStream: false };
        Assert.Equal(new PortReport(Second.Id, true, DatagramIn: false, DatagramOut: true, true, true, NoOffset), Try());
    }

    [Theory]
    [InlineData("192.0.2.1", false, true)]
    [InlineData("192.0.2.2", true, false)]
    public void A_packet_to_the_vxlan_port_that_is_lost_is_lost_one_way(string from, bool expectedOut, bool expectedIn)
    {
        _wire.LosesPacketsOf = IPAddress.Parse(from);
        Assert.Equal(new PortReport(Second.Id, true, true, true, expectedIn, expectedOut, NoOffset), Try());
    }

    [Fact]
    public void A_peer_that_was_ready_late_proves_no_loss()
    {
        _wire.Delay = TimeSpan.FromMilliseconds(450);
        Assert.True(Try().DatagramOut);

        _wire.Loses = (_, message) => message is PathAsk { NeedsStream: false };
        Assert.Null(Try().DatagramOut);
    }

    [Fact]
    public void A_node_that_does_not_answer_has_reported_nothing()
    {
        _wire.Loses = (_, _) => true;
        Assert.Equal(new PortReport(Second.Id, false, false, null, false, null, null), Try());
    }

    [Fact]
    public void Neither_host_of_a_tunnelled_pair_sends_a_packet_to_the_others_address()
    {
        Publish(new(Inbound.Translated));
        Assert.Equal(NoOffset, Try(address: null).Clock);
        Assert.Empty(_wire.Packets);
    }

    [Fact]
    public void A_plain_pair_is_probed_between_the_addresses_of_its_link()
    {
        (IPAddress first, IPAddress second) = (IPAddress.Parse("10.0.0.1"), IPAddress.Parse("10.0.0.2"));
        Publish(PathsRecord.Default with { Links = PathsRecord.Default.Links.Add(Second.Id, new(first, new(second, 7947), IsPlain: true)) });
        Try(second);
        Assert.Equal([(first, second), (second, first)], _wire.Packets);
    }

    [Fact]
    public void Nobody_listens_when_nothing_is_tried()
    {
        Try();
        Advance(TimeSpan.FromSeconds(2));
        Assert.Empty(_wire.Listeners);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(-86_400)]
    public void Clocks_are_compared_to_within_half_the_way(int seconds)
    {
        ((VirtualScheduler)_secondSystem.Scheduler).WallClockOffset = TimeSpan.FromSeconds(seconds);
        _wire.Delay = TimeSpan.FromMilliseconds(40);
        Assert.Equal(new ClockOffset(TimeSpan.FromSeconds(seconds), TimeSpan.FromMilliseconds(40)), Try().Clock);
    }

    [Fact]
    public void A_clock_that_jumps_meanwhile_changes_no_length_of_the_way()
    {
        VirtualScheduler own = (VirtualScheduler)Sys.Scheduler;
        _wire.Loses = (_, message) =>
        {
            own.WallClockOffset += message is PathAnswer { Stage: PathStage.Ready } ? TimeSpan.FromDays(1) : TimeSpan.Zero;
            return false;
        };
        Assert.Equal(NoOffset, Try().Clock);
    }

    [Fact]
    public void A_version_that_tells_no_time_is_compared_with_nothing()
    {
        _wire.Changes = message => message is PathAnswer answer ? answer with { Clock = null } : message;
        Assert.Equal(new PortReport(Second.Id, true, true, true, true, true, Clock: null), Try());
    }

    [Fact]
    public void A_test_whose_actor_fails_is_refused_and_the_next_one_works()
    {
        _wire.Listeners.Add(First.Address, []);
        ExpectFailure<ArgumentException>(Begin);
        Assert.Equal(RefusalCode.Unavailable, _asker.ExpectMsg<Refused>().Code);
        _wire.Listeners.Clear();
        Advance(TimeSpan.FromSeconds(3));

        Assert.Equal(new PortReport(Second.Id, true, true, true, true, true, NoOffset), Try());
    }

    [Fact]
    public void Port_tests_that_are_asked_for_at_once_take_turns_and_a_sixth_is_refused()
    {
        Enumerable.Range(0, 6).ToList().ForEach(_ => Begin());
        Assert.Contains("already being tested", _asker.ExpectMsg<Refused>().Reason, StringComparison.Ordinal);
        Advance(TimeSpan.FromSeconds(11));
        for (int test = 0; test < 5; test++)
        {
            Assert.Equal(new PortReport(Second.Id, true, true, true, true, true, NoOffset), Assert.Single(_asker.ExpectMsg<PortReports>().Reports));
        }
    }

    [Theory]
    [InlineData(9000, 1500, 1500)]
    [InlineData(1399, 1500, 1399)]
    [InlineData(65_535, 65_536, 65_536)]
    [InlineData(0, 1500, null)]
    public void Pings_find_the_largest_packet_that_passes_up_to_the_wanted_size(int pathMtu, int wanted, int? expected)
    {
        _wire.Mtu = pathMtu;
        Assert.Equal(new Pinged(expected), Ping(PingPath.Underlay(Second.Id, Second.Address, source: null, wanted)));
    }

    [Fact]
    public void A_ping_in_the_tunnel_is_answered_or_lost_or_refused_with_the_reason()
    {
        PingPath ping = PingPath.InTunnel(Second.Id, Second.Address, TimeSpan.FromSeconds(1));
        _wire.Mtu = 1420;
        Assert.Equal(new Pinged(0), Ping(ping));
        _wire.Mtu = 0;
        Assert.Equal(new Pinged(null), Ping(ping));
        _wire.Mtu = null;
        Assert.Equal(new Refused("no socket", RefusalCode.StepFailed), Ping(ping));
    }

    protected override void Dispose(bool disposing)
    {
        if (disposing)
        {
            Loop.Abandon(_secondSystem);
        }

        base.Dispose(disposing);
    }

    private PortReport Try() => Try(Second.Address);

    private PortReport Try(IPAddress? address)
    {
        Begin(address);
        Advance(TimeSpan.FromSeconds(3));
        return Assert.Single(_asker.ExpectMsg<PortReports>().Reports);
    }

    private object Ping(PingPath ping)
    {
        _wire.Nodes[First.Id].Tell(ping, _asker.Ref);
        RunUntilIdle();
        return _asker.ExpectMsg<object>();
    }

    private void Carry(ActorSystem system, NodeId from, IPAddress address, SendTo send)
    {
        if (!_wire.Loses(from, send.Message))
        {
            Received received = new(from, new IPEndPoint(address, 7947), MessageCodec.Decode(MessageCodec.Encode(_wire.Changes(send.Message))));
            system.Scheduler.ScheduleTellOnce(_wire.Delay, _wire.Nodes[send.To], received, ActorRefs.NoSender);
        }
    }

    private void Publish(PathsRecord ofFirst)
    {
        ImmutableSortedDictionary<NodeId, NodeRecord> nodes =
            new[] { First, Second }.ToImmutableSortedDictionary(host => host.Id, host => Driver.Mesh.Host("host", host.Address));
        foreach ((NodeId self, IActorRef actor) in _wire.Nodes)
        {
            actor.Tell(new MeshView(1, self, nodes, ImmutableSortedDictionary<NetworkId, NetworkView>.Empty, ImmutableSortedDictionary<string, NetworkId>.Empty, [])
            {
                Paths = ImmutableSortedDictionary<NodeId, PathsRecord>.Empty.Add(First.Id, ofFirst),
            });
        }
    }

    private void Begin() => Begin(Second.Address);

    private void Begin(IPAddress? address)
    {
        TestPorts wanted = new(77, ImmutableSortedDictionary<NodeId, IPAddress?>.Empty.Add(Second.Id, address));
        _wire.Nodes[First.Id].Tell(wanted, _asker.Ref);
        RunUntilIdle();
    }

    private sealed class Wire
    {
        public Dictionary<NodeId, IActorRef> Nodes { get; } = [];

        public Dictionary<IPAddress, List<IPAddress>> Listeners { get; } = [];

        public Func<NodeId, IWireMessage, bool> Loses { get; set; } = (_, _) => false;

        public Func<IWireMessage, IWireMessage> Changes { get; set; } = message => message;

        public HashSet<(IPAddress From, IPAddress To)> Packets { get; } = [];

        public TimeSpan Delay { get; set; }

        public IPAddress? LosesPacketsOf { get; set; }

        /// <summary>Only smaller pings or ones of this size are answered, and none at 0. Null: none can be sent.</summary>
        public int? Mtu { get; set; }
    }

    private sealed class FakePort(Wire wire, IPAddress own) : IProbeSockets
    {
        public IProbeListener Listen(ProbeTarget from, ulong probeId)
        {
            wire.Listeners.Add(own, []);
            return new Listener(wire, own);
        }

        public void Send(PathProbe probe)
        {
            wire.Packets.Add((probe.Target.Source!, probe.Target.To));
            if (!own.Equals(wire.LosesPacketsOf))
            {
                wire.Listeners.GetValueOrDefault(probe.Target.To)?.Add(own);
            }
        }

        public Task<ImmutableArray<int>> PingAsync(ImmutableArray<PathProbe> probes, TimeSpan timeout) => wire.Mtu is { } mtu
            ? Task.FromResult<ImmutableArray<int>>([.. probes.Select(probe => probe.Bytes).Where(bytes => mtu > 0 && bytes <= mtu)])
            : Task.FromException<ImmutableArray<int>>(new IOException("no socket"));

        private sealed class Listener(Wire wire, IPAddress own) : IProbeListener
        {
            public bool HasArrived => wire.Listeners[own].Count > 0;

            public IReadOnlyList<IPAddress> TakeSources()
            {
                (List<IPAddress> sources, wire.Listeners[own]) = (wire.Listeners[own], []);
                return sources;
            }

            public void Dispose() => wire.Listeners.Remove(own);
        }
    }
}
