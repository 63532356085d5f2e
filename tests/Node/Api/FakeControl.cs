using MeshNet.Actors.Egress;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Journal;
using MeshNet.Diagnostics.Probes;
using MeshNet.Features.Alerts;
using MeshNet.Features.Bridges;
using MeshNet.Features.Clients;
using MeshNet.Features.Drains;
using MeshNet.Features.Edges;
using MeshNet.Features.Egress;
using MeshNet.Features.Expose;
using MeshNet.Features.Import;
using MeshNet.Features.Ingress;
using MeshNet.Features.Policy;
using MeshNet.Features.Services;
using MeshNet.Node.Wiring;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Paths;
using MeshNet.Protocol.Services;
using MeshNet.Protocol.Traffic;

namespace MeshNet.Node.Tests.Api;

/// <summary>A daemon whose members are the test's.</summary>
internal sealed class FakeControl
    : IMeshControl, IMeshInvitations, IMeshTokens, IMeshClients, IMeshBridges, IMeshIngress, IMeshPolicy, IExposures,
        IImports,
        IMeshEdges, IWebhookTest, IServiceControl, IMeshTraffic, IDrainControl,
        IMeshEgress
{
    private ImmutableList<Action<MembershipView?>> _watchers = [];

    public string State { get; set; } = "ready";

    public List<Member> Members { get; } = [];

    /// <summary>What every question ends in, if set.</summary>
    public Exception? Error { get; set; }

    /// <summary>What an init does, if it is to do anything.</summary>
    public Func<Task<string>>? Init { get; set; }

    /// <summary>What was asked to be changed.</summary>
    public List<string> Commands { get; } = [];

    /// <summary>The last question to the replicated state.</summary>
    public IMeshRequest? Asked { get; private set; }

    /// <summary>What the status says; by default that all is well.</summary>
    public StatusReport? Status { get; set; }

    /// <summary>The mesh; by default one network with two containers.</summary>
    public MeshView? Mesh { get; set; }

    /// <summary>Who owns the addresses of a network; by default the first host does.</summary>
    public Func<string, AddressSpaceReport>? AddressSpace { get; set; }

    public EventJournal? Journal { get; set; }

    public EventJournal Events => Journal ?? throw new InvalidOperationException("the test has given its daemon no journal");

    public IMeshHosts Hosts { get; init; } = new FakeHosts();

    /// <summary>How many watch the members.</summary>
    public int Watchers => _watchers.Count;

    public void Add(int number, MemberStatus status, string address, ulong nonce = 7) => Members.Add(
        new(new NodeId((UInt128)number), $"node{number}", IPEndPoint.Parse(address), new Incarnation(1, 0), nonce, status));

    public MembershipView View => new(Members[0].Id, Members.ToImmutableSortedDictionary(member => member.Id, member => member));

    public void Set(int number, MemberStatus status)
    {
        int index = Members.FindIndex(member => member.Id == new NodeId((UInt128)number));
        Members[index] = Members[index] with { Status = status };
    }

    /// <summary>Every member has started anew.</summary>
    public void Restart()
    {
        for (int i = 0; i < Members.Count; i++)
        {
            Members[i] = Members[i] with { StartNonce = Members[i].StartNonce + 1 };
        }
    }

    public Task<StatusReport> StatusAsync(CancellationToken cancellation) => Error is { } error
        ? Task.FromException<StatusReport>(error)
        : Task.FromResult(Status ?? new("0.1", State, "", "", "", "", 0, 0, 0, 0, "", [], [], ImmutableSortedDictionary<string, long>.Empty));

    public async Task<Figures> FiguresAsync(CancellationToken cancellation) =>
        new(null, null, await StatusAsync(cancellation));

    public Task<MembershipView> MembersAsync(CancellationToken cancellation) => State == "not in a mesh"
        ? Task.FromException<MembershipView>(ControlException.NotInMesh())
        : Task.FromResult(View);

    public Task<BridgeRow[]> BridgesAsync(CancellationToken cancellation) => Task.FromResult<BridgeRow[]>([]);

    public Task<string> ExportBridgeAsync(string name, CancellationToken cancellation) => Task.FromResult($"exported {name}");

    public Task<ExposeResult> ExposeAsync(ExposeRequest request, CancellationToken cancellation) => Task.FromResult(new ExposeResult(
        new(request.Network, "host.node1", "10.50.0.9", "", "mnh012345678"), $"{request.Network}.meshnet.internal", "127.0.0.1:7953", false, "server=/meshnet.internal/127.0.0.1#7953"));

    public string Begin(ConversionRequest request) => "1";

    public ConversionProgress[] List() => [new("1", "proxy", ["stopping web"])];

    public Task<string> UnexposeAsync(string network, CancellationToken cancellation) => Task.FromResult($"this host has no address in network {network}");

    public IngressRow[] Ingress { get; set; } = [];

    public Task<IngressRow[]> IngressAsync(CancellationToken cancellation) => Task.FromResult(Ingress);

    public Task<IngressConnections> ArrivalsAsync(PortRange port, CancellationToken cancellation) =>
        Task.FromResult(new IngressConnections([1], IsComplete: true));

    public TimeSpan? LastSeen(NodeId host) => Members.Any(member => member.Id == host && member.Status == MemberStatus.Dead) ? TimeSpan.FromSeconds(200) : null;

    public Task<PolicyRow[]> PolicyAsync(CancellationToken cancellation) => Task.FromResult<PolicyRow[]>([]);

    public Task<ContainerAccess[]> ConnectionsAsync(CancellationToken cancellation) =>
        Task.FromResult<ContainerAccess[]>([]);

    public Task<string> InitAsync(InitRequest request, CancellationToken cancellation) => Init?.Invoke() ?? Record("init");

    public Task<string> JoinAsync(JoinCommand command, CancellationToken cancellation) => Record($"join {command.Address} with {command.Token}");

    public IReadOnlyList<DaemonFeature> Features => FeatureList.All;

    public Task<EgressStatus> EgressAsync(CancellationToken cancellation) =>
        Task.FromResult(new EgressStatus([], LocalContainers.None, EgressSite.Empty, IsDryRun: false));

    public T Service<T>() => (T)(object)this;

    public Task<TrafficReading> ReadTrafficAsync(TimeSpan countFor, CancellationToken cancellation) => Task.FromResult(
        new TrafficReading(default, [new("c1", "web", new(9, 1), new(9, 2))], [new(new(2), "node2", new(9, 3))]));

    Task<DrainStatus> IDrainControl.StatusAsync(CancellationToken cancellation) => Task.FromResult(
        new DrainStatus("node1", DrainStatus.ByOperator, [new("ab12", "db", ["shop/db"], null)], 0, 0, ["node2"]));

    Task<string> IDrainControl.DrainAsync(DrainRequest request, CancellationToken cancellation) => Record("drain");

    Task<string> IDrainControl.ResumeAsync(DrainRequest request, CancellationToken cancellation) => Record("resume");

    Task<ReadinessRow> IDrainControl.ReadinessAsync(string container, CancellationToken cancellation) =>
        Task.FromResult(new ReadinessRow("ab12", container, ReadinessRow.Ready, "listens", 0, Data: ""));

    Task<ServiceRow[]> IServiceControl.ListAsync(CancellationToken cancellation) => Task.FromResult<ServiceRow[]>(
        Mesh is { } view
            ? [.. from one in ServiceHealth.All(view) where one.Service is not null select ServiceRows.Of(one, view)]
            : [new("shop/db", "shop", ["demo"], ["docker-node1"], 1, 2, ["5432/tcp"], ["5432/tcp"], "all")]);

    async Task<ServiceInspection[]> IServiceControl.InspectAsync(string name, CancellationToken cancellation)
    {
        ServiceRow[] rows = await Service<IServiceControl>().ListAsync(cancellation);
        ImmutableArray<ServiceContainer> running = [new("shop-db-1", "docker-node1", "ready")];
        return [new(rows[0], running, [new("demo", "db", "", ["docker-node1"], running, "it is the only one")])];
    }

    Task<string> IServiceControl.UseAsync(ServiceChoiceRequest request, CancellationToken cancellation) =>
        Record($"use {request.Host} for {request.Service}");

    Task<string> IServiceControl.ForgetAsync(string name, CancellationToken cancellation) => Record($"forget {name}");

    Task<EdgeFile> IMeshEdges.AddAsync(EdgeRequest request, CancellationToken cancellation) =>
        Task.FromResult(new EdgeFile(request.Name, request.Address, 7951, "[Interface]", []));

    Task<EdgeFile> IMeshEdges.RenewAsync(EdgeRenewal request, CancellationToken cancellation) =>
        Task.FromResult(new EdgeFile(request.Name, "203.0.113.7", 7951, "[Interface]", []));

    Task<EdgeRow[]> IMeshEdges.ListAsync(ushort? port, CancellationToken cancellation) =>
        Task.FromResult<EdgeRow[]>([new("cloud", "203.0.113.7:7951", ["443/tcp"], ["docker-node1"], "connected")]);

    Task<EdgeRow[]> IMeshEdges.TestAsync(CancellationToken cancellation) =>
        Service<IMeshEdges>().ListAsync(null, cancellation);

    Task<string> IMeshEdges.RemoveAsync(string name, CancellationToken cancellation) =>
        Task.FromResult($"removed edge {name}");

    Task<ClientConfiguration> IMeshClients.AddAsync(ClientRequest request, CancellationToken cancellation) =>
        Task.FromResult(new ClientConfiguration(request.Name, ["10.0.0.9/24"], ["10.0.0.1"], 1280, request.PublicKey, "192.0.2.10:7950", ["10.0.0.0/24"]));

    Task<ClientRow[]> IMeshClients.ListAsync(CancellationToken cancellation) => Task.FromResult<ClientRow[]>(
        [new("laptop", "docker-node1", ["demo"], ["10.0.0.9"], "hSDwCYkwp1R0i33ctD73Wg2/Og0mOBr066SpjqqbTmo=", null) { Traffic = new(null, 1200, 340) }]);

    Task<string> IMeshClients.RemoveAsync(string name, CancellationToken cancellation) => Task.FromResult($"removed client {name}");

    public IMeshInvitations Invitations => this;

    public Task<string> CreateAsync(InvitationRequest request, CancellationToken cancellation) => Record($"invite {request.Uses}");

    public Task<InvitationRow[]> ListAsync(CancellationToken cancellation) => Task.FromResult<InvitationRow[]>([new("3f9a1c07b2e4", DateTime.UnixEpoch, 2, 1)]);

    public string Revoke(string id) => $"revoked {id}";

    public IMeshTokens Tokens => this;

    public Task<string> LegacyLineAsync(CancellationToken cancellation) => JoinLineAsync(cancellation);

    public Task<InvitationRow[]> ListTokensAsync(CancellationToken cancellation) => Task.FromResult<InvitationRow[]>([]);

    public Task<string?> RevokeTokenAsync(string id, CancellationToken cancellation) => Task.FromResult<string?>(null);

    public Task<string> UpgradeAsync(CancellationToken cancellation) => Record("upgrade tokens");

    public Task<string> ReplaceSecretAsync(CancellationToken cancellation) => Record("replace secret");

    public Task<string> AcceptSecretAsync(CancellationToken cancellation) => Record("accept secret");

    Task<string> IWebhookTest.PostAsync(CancellationToken cancellation) => Record("webhook");

    public Task<string> RejoinAsync(RejoinKind kind, CancellationToken cancellation) => Record($"rejoin {kind}");

    public Task<string> LeaveAsync(CancellationToken cancellation) => Record("leave");

    public Task<string> DetachLabelledAsync(CancellationToken cancellation) => Record("detach");

    public Task<string> RemoveNodesAsync(RemoveNodes command, CancellationToken cancellation) => Record($"remove {string.Join(' ', command.Nodes)}");

    public Task<string> JoinLineAsync(CancellationToken cancellation) => Task.FromResult("echo MNET1-… | meshnet join --token - 192.0.2.10");

    public PathAnswers KnownPaths { get; set; } = PathAnswers.None;

    public Task<PathAnswers> KnownPathsAsync(CancellationToken cancellation) => Task.FromResult(KnownPaths);

    public Task<PingRow[]> PingsAsync(CancellationToken cancellation) => Task.FromResult<PingRow[]>([new($"{new NodeId(2)}", 1500, 1400, AnswersInTunnel: false)]);

    public Task<PortReports> PathsAsync(CancellationToken cancellation) =>
        Task.FromResult(new PortReports([new(new NodeId(2), true, true, null, true, null, null)]));

    public IDisposable WatchMembers(Action<MembershipView?> changed)
    {
        changed(State == "not in a mesh" ? throw ControlException.NotInMesh() : View);
        _watchers = _watchers.Add(changed);
        return new Watcher(() => _watchers = _watchers.Remove(changed));
    }

    /// <summary>Tells all who watch how the members are now, or that this host has left.</summary>
    public void Publish(bool ended = false)
    {
        MembershipView? view = ended ? null : View;
        foreach (Action<MembershipView?> watcher in _watchers)
        {
            watcher(view);
        }
    }

    public Task<MeshView> ViewAsync(CancellationToken cancellation) => Task.FromResult(Mesh ?? OneNetwork());

    private static MeshView OneNetwork()
    {
        NodeId owner = new(1);
        Block subnet = new(0x0A320000, 24);
        ImmutableSortedDictionary<string, string> none = ImmutableSortedDictionary<string, string>.Empty;
        EndpointRecord endpoint = new("web", 1, subnet.Start + 2, default, 1, 1, new string('a', 64), [], EndpointHealth.Healthy);
        EndpointRecord other = endpoint with { Name = "db", Address = subnet.Start + 3, ContainerId = new string('b', 64) };
        NetworkRecord network = new("demo", 1, subnet, subnet.Start + 1, 4096, 0, Internal: false, FromPool: true, none.Add("team", "one"), none);
        NetworkView demo = new(
            new NetworkId(7),
            network,
            owner,
            Closing: false,
            NameLoses: false,
            EndpointView.None
                .Put(new(new EndpointId(9), owner, endpoint))
                .Put(new(new EndpointId(8), owner, other)));
        return new(
            1,
            owner,
            ImmutableSortedDictionary<NodeId, NodeRecord>.Empty.Add(owner, new("node1", IPAddress.Parse("192.0.2.10"), 1500, "0.1")),
            ImmutableSortedDictionary<NetworkId, NetworkView>.Empty.Add(demo.Id, demo),
            ImmutableSortedDictionary<string, NetworkId>.Empty,
            []);
    }

    public Task<Diagnosis[]> ExamineAsync(CancellationToken cancellation) =>
        Task.FromResult<Diagnosis[]>([new("kernel", "6.1", [new("it is old", "apt upgrade", IsHarmless: true)])]);

    public VitalsRow Vitals() => new("0.1", 60, 1_000_000, DateTimeOffset.UnixEpoch);

    public SettingRow[] Settings() => [new("meshnet.gossip-port", "7947", "default")];

    public Task<string> RestartAdminAsync(CancellationToken cancellation) => Task.FromResult("begins anew");

    public Task<string> RotateTunnelKeyAsync(CancellationToken cancellation) => Task.FromResult("has a new key");

    public Task<string> EncryptPathsAsync(CancellationToken cancellation) => Task.FromResult("encrypted");

    public string SetLogLevel(string level) => level;

    public Task<TraceHalf> TraceAsync(string from, string to, CancellationToken cancellation)
    {
        TraceStation station = new(from, "node1", "192.0.2.10", "10.50.0.2", "02:00:00:00:00:01", [from], "");
        TraceUnderlay underlay = new("192.0.2.10", 7948, "eth0", "192.0.2.10", "", LetsPeerIn: true, 1500, null, null);
        return Task.FromResult(new TraceHalf(
            "node1",
            new("7", "demo", "10.50.0.0/24", 4096, 1450, AllowsSpoofing: false),
            station,
            station with { Name = to },
            TraceContainer.Bare,
            new("/run/meshnet/netns/7", new("br0", IsUp: true, IsOnBridge: true, 1450), null, null, LetsSpeak: true, "", ""),
            underlay,
            Probe: null));
    }

    public Task<T> AskAsync<T>(IMeshRequest request, CancellationToken cancellation)
    {
        Commands.Add(request.GetType().Name);
        Asked = request;
        object? answer = request switch
        {
            GetEpoch => new EpochReport(3, [new NodeId(1)], [new(new NodeId(3), "node3", 3, "node1", "node1", Settled: false, ["node2"])]),
            GetAddressSpace asked when AddressSpace is not null => AddressSpace(asked.NetworkName),
            GetAddressSpace => new AddressSpaceReport("demo", new(0x0A320000, 24), [new(new(0x0A320000, 24), new NodeId(1), "node1", 1, 2, 1)]),
            CreateNetwork => new NetworkBound(new NetworkId(7)),
            CloseNetwork or AwaitPeers or WithdrawBridge => Acknowledged.Instance,
            GetMeshView => new MeshView(
                1,
                new(1),
                ImmutableSortedDictionary<NodeId, NodeRecord>.Empty,
                ImmutableSortedDictionary<NetworkId, NetworkView>.Empty,
                ImmutableSortedDictionary<string, NetworkId>.Empty,
                []),
            GetKeyReport or RotateKey => new KeyReport(
                new(1, 2), "node1", TimeSpan.FromMinutes(1), Error: null, [new(new NodeId(1), "node1", Reachable: true, KeyProgress.Switched)]),
            _ => null,
        };
        return answer is T expected ? Task.FromResult(expected) : Task.FromException<T>(new InvalidOperationException($"nobody told the test's daemon what to answer to {request}"));
    }

    private Task<string> Record(string command)
    {
        Commands.Add(command);
        return Task.FromResult("");
    }

    private sealed class Watcher(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}
