using MeshNet.Actors.Health;
using MeshNet.Actors.Paths;
using MeshNet.Actors.Tests.Driver;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Tests.Paths;

/// <summary>This host is node 1, and node 2 has told its key.</summary>
public sealed class TunnelReconcileTests : ActorTestKit, ITunnelKernel, IProbeSockets
{
    private static readonly WireGuardKey s_own = Key(1);
    private static readonly WireGuardKey s_other = Key(2);

    private readonly List<TunnelPlan> _plans = [];
    private readonly TestProbe _mesh;
    private readonly IActorRef _actor;
    private WireGuardKey? _key;
    private string? _edit;
    private string? _fault;
    private string? _error;
    private string[]? _problemsInFirstCall;
    private int _removals;

    public TunnelReconcileTests()
    {
        _mesh = CreateTestProbe();
        IActorRef transport = Sys.ActorOf(PlainTransport.Props(Mesh.Node(1), IPAddress.Parse("192.0.2.1"), _ => throw NotTunnelled()));
        _actor = Sys.ActorOf(Props.Create(() => new PathsActor(new(this, this, _mesh.Ref, transport, ActorRefs.Nobody, ActorRefs.Nobody))));
        RunUntilIdle();
        _mesh.ExpectMsg<GetMeshView>();
    }

    ushort ITunnelKernel.Port => 7949;

    WireGuardKey? ITunnelKernel.Key => _key;

    [Fact]
    public void There_is_a_tunnel_while_there_are_encrypted_networks_and_others_learn_its_key()
    {
        Publish(View(1, isEncrypted: false));
        Assert.Empty(_plans);
        Assert.Equal(new TunnelRecord(null, 7949, ""), _mesh.ExpectMsg<DescribeTunnel>().Tunnel);

        Publish(View(2, isEncrypted: true));
        TunnelPlan plan = Assert.Single(_plans);
        Assert.Equal((IPAddress.Parse("192.0.2.1"), 1420), (plan.Own, plan.Mtu));
        WireGuardPeer expected = new(s_other)
        {
            // Every release must derive this preshared key from a secret of zeros.
            Shared = new(Convert.FromHexString("09089966A35DFFDCB2E43ACE92336355D2579FADFF19AFEA6AC1BC5769A531DC")),
            Endpoint = IPEndPoint.Parse("192.0.2.2:7950"),
            Allowed = [IPNetwork.Parse("192.0.2.2/32")],
        };
        Assert.Equal(expected, Assert.Single(plan.Peers));
        Assert.Equal(new TunnelRecord(s_own, 7949, ""), _mesh.ExpectMsg<DescribeTunnel>().Tunnel);

        int before = _removals;
        Publish(View(3, isEncrypted: false));
        Assert.Equal(before + 1, _removals);
    }

    [Fact]
    public void A_removed_host_is_no_peer_any_more()
    {
        Publish(View(1, isEncrypted: true));
        Publish(View(2, isEncrypted: true) with { Nodes = Mesh.OfNodes(2).WithoutNode(2).Nodes });
        Assert.Empty(_plans[^1].Peers);
    }

    [Fact]
    public void The_tunnel_and_its_peers_stay_until_the_replica_is_synced()
    {
        Publish(View(1, isEncrypted: false) with { IsSynced = false });
        Assert.Equal(0, _removals);
        Publish(View(2, isEncrypted: true) with { IsSynced = false });
        Assert.True(Assert.Single(_plans).KeepsUnknown);
    }

    [Fact]
    public void Missing_WireGuard_is_reported_and_published_until_it_is_installed()
    {
        _error = "no WireGuard";
        Publish(View(1, isEncrypted: true));
        Assert.Empty(_plans);
        Assert.Equal(new TunnelRecord(null, 7949, "no WireGuard"), _mesh.ExpectMsg<DescribeTunnel>().Tunnel);
        Assert.Equal(["containers of this host cannot be in encrypted networks, or reach hosts across a NAT: no WireGuard"], Problems);

        _error = null;
        Advance(TimeSpan.FromSeconds(1));
        Assert.Single(_plans);
        Assert.Empty(Problems);
        Assert.Equal(new TunnelRecord(s_own, 7949, ""), _mesh.ExpectMsg<DescribeTunnel>().Tunnel);
    }

    [Fact]
    public void The_public_key_stays_published_while_a_reconcile_fails()
    {
        Publish(View(1, isEncrypted: true));
        Assert.Equal(s_own, _mesh.ExpectMsg<DescribeTunnel>().Tunnel.Key);
        _fault = "it does not answer";
        Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(s_own, _mesh.ExpectMsg<DescribeTunnel>().Tunnel.Key);
        Assert.Single(Problems);
    }

    [Fact]
    public void Drift_of_the_WireGuard_device_is_repaired_and_counted()
    {
        _edit = "created mnwg0";
        Publish(View(1, isEncrypted: true));
        Assert.Equal(0, Repairs("tunnel").Count);
        _edit = "created mnwg0";
        Advance(TimeSpan.FromSeconds(10));
        Assert.Equal((1, "created mnwg0"), Repairs("tunnel"));
    }

    [Fact]
    public void A_new_key_pair_needs_a_tunnel_is_published_at_once_and_is_no_repair()
    {
        _actor.Tell(new RotateTunnelKey(), TestActor);
        Assert.StartsWith("this host has no tunnel", ExpectMsg<Refused>().Reason, StringComparison.Ordinal);
        Publish(View(1, isEncrypted: true));
        _mesh.ExpectMsg<DescribeTunnel>();
        _actor.Tell(new RotateTunnelKey(), TestActor);
        Assert.Equal(Key(3), ExpectMsg<WireGuardKey>());
        Assert.Equal(Key(3), _mesh.ExpectMsg<DescribeTunnel>().Tunnel.Key);
        Assert.Equal(0, Repairs("tunnel").Count);
    }

    [Fact]
    public void A_kernel_call_outside_a_reconcile_counts_as_stalled_until_it_returns()
    {
        Publish(View(1, isEncrypted: true));

        Assert.Equal(["the WireGuard tunnel: a kernel operation hangs"], _problemsInFirstCall!);
        Assert.Empty(Problems);
    }

    string? ITunnelKernel.FindError()
    {
        _problemsInFirstCall ??= [.. ProblemBoard.Of(Sys).Reported.Select(problem => problem.Message)];
        return _error;
    }

    KernelResult ITunnelKernel.Reconcile(TunnelPlan plan)
    {
        _plans.Add(plan);
        _key = plan.RotatesKey ? Key(3) : _key ?? s_own;
        KernelResult result = new KernelResult().Edited(plan.RotatesKey ? "gave mnwg0 a new key" : _edit);
        _edit = null;
        return _fault is null ? result : result.Failed(KernelObject.Link, "mnwg0", _fault);
    }

    KernelResult ITunnelKernel.Remove()
    {
        _removals++;
        return new();
    }

    ImmutableArray<WireGuardPeer> ITunnelKernel.ReadPeers() => throw NotTunnelled();

    IReadOnlySet<IPAddress>? ITunnelKernel.ReadTraffic() => throw NotTunnelled();

    void ITunnelKernel.OpenMapping(IPEndPoint endpoint, int hops) => throw NotTunnelled();

    void ITunnelKernel.Ping(PathProbe probe) => throw NotTunnelled();

    void IProbeSockets.Send(PathProbe probe) => throw NotTunnelled();

    IProbeListener IProbeSockets.Listen(ProbeTarget from, ulong probeId) => throw NotTunnelled();

    Task<ImmutableArray<int>> IProbeSockets.PingAsync(ImmutableArray<PathProbe> probes, TimeSpan timeout) => throw NotTunnelled();

    IDisposable ITunnelKernel.Watch(Action<uint> answered) => throw NotTunnelled();

    private static InvalidOperationException NotTunnelled() => new("a mesh of open hosts needs no probes");

    private static WireGuardKey Key(byte number) => new([.. Enumerable.Repeat(number, WireGuardKey.Length)]);

    private static MeshView View(ulong revision, bool isEncrypted)
    {
        MeshView view = Mesh.OfNodes(2).WithDemo().View(revision);
        NetworkView demo = view.Networks[Mesh.Demo];
        return view with
        {
            Networks = view.Networks.SetItem(Mesh.Demo, demo with { Record = demo.Record with { Traits = isEncrypted ? NetworkTraits.Encrypted : NetworkTraits.None } }),
            Tunnels = view.Tunnels.Add(Mesh.Node(2), new(s_other, 7950, "")),
            Secret = new ClusterSecret(new byte[ClusterSecret.Length]),
        };
    }

    private void Publish(MeshView view)
    {
        Sys.EventStream.Publish(view);
        RunUntilIdle();
    }
}
