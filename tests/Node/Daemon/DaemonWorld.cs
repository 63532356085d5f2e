using System.Collections.Concurrent;
using System.Text;
using Akka.Actor;
using MeshNet.Actors;
using MeshNet.Actors.Clients;
using MeshNet.Actors.Dns;
using MeshNet.Actors.Docker.Connection;
using MeshNet.Actors.Driver;
using MeshNet.Actors.Edges;
using MeshNet.Actors.Egress;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Actors.Identity;
using MeshNet.Actors.Ingress;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Policy;
using MeshNet.Actors.Traffic;
using MeshNet.Actors.Transport;
using MeshNet.Contracts;
using MeshNet.Daemon.AdminCluster;
using MeshNet.Daemon.Journal;
using MeshNet.Daemon.Lifecycle;
using MeshNet.Daemon.Mesh;
using MeshNet.Diagnostics.Probes;
using MeshNet.Diagnostics.Trace;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Service;
using MeshNet.Hosting.Storage;
using MeshNet.Hosting.Transport;
using MeshNet.Hosting.Underlay;
using MeshNet.Node.Tests.Storage;
using MeshNet.Node.Wiring;
using MeshNet.Protocol;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Traffic;

namespace MeshNet.Node.Tests.Daemon;

/// <summary>A host for <see cref="NodeDaemon"/> whose disk, kernel, sockets and actors do what the test says.</summary>
internal sealed class DaemonWorld : IDisposable
{
    private readonly TemporaryDirectory _directory = new();
    private readonly List<IActorRef> _plugins = [];
    private readonly ActorSystem _system = ActorSystem.Create("rim");

    public FakeDisk Disk { get; } = new();

    public ProblemBoard Problems => ProblemBoard.Of(_system);

    public FakeEdges Adapters { get; } = new();

    public NodeScript Node { get; } = new();

    private NodeScript Plugin { get; } = new();

    public DaemonTimes Times { get; set; } = new() { Paths = TimeSpan.FromSeconds(30) };

    public RetriedListener Port { get; }

    /// <summary>The daemon has an admin system, which finds nobody.</summary>
    public bool HasAdmin { get; set; }

    public NodeIdentityStore Identities => new(Disk, new StartWitnessFile(_directory.Path));

    public DaemonWorld() => Port = new("the management API", DaemonProblems.ApiClosed, _system.Log, TimeSpan.FromMilliseconds(1));

    /// <summary>A daemon on this host, as after a start of the process.</summary>
    public NodeDaemon Start()
    {
        LoadedSettings Load() => SettingsLoader.LoadAll(null, new SettingOverride("state-dir", _directory.Path, "the test"));
        LoadedSettings started = Load();
        NodeScript plugin = Plugin;
        NodeScript node = Node;
        EventJournal events = new(_directory.Path, "rim", TimeProvider.System, _system.Log);
        DaemonContext context = new(_system, started.Settings, Disk, Identities, new("this machine", "", []), Adapters, _ => PropsFactory.Create(() => new ScriptedActor(node)))
        {
            Features = FeatureList.All,
            Causes = ProblemRegistry.Causes,
            Times = Times,
            Events = events,
            Reload = new SettingsReload(started, Load, _ => { }, () => null, _system.Log),
            Port = Port,
            Admin = HasAdmin ? (self, parts) => AdminSystem.Start(_system, self, parts.Transport, parts.Membership, _directory.Path, events) : null,
        };
        IActorRef actor = _system.ActorOf(PropsFactory.Create(() => new ScriptedActor(plugin)));
        _plugins.Add(actor);
        return new(context, actor);
    }

    /// <summary>What Docker's plugins were told of this host's place, in order. They end with it.</summary>
    public async Task<Type[]> ToldPluginAsync()
    {
        await Task.WhenAll(_plugins.Select(plugin => plugin.GracefulStop(TimeSpan.FromSeconds(30))));
        return [.. Plugin.Asked.Select(told => told.GetType())];
    }

    public async Task<IActorRef> EndedActorAsync()
    {
        NodeScript script = Plugin;
        IActorRef actor = _system.ActorOf(PropsFactory.Create(() => new ScriptedActor(script)));
        await actor.GracefulStop(TimeSpan.FromSeconds(30));
        return actor;
    }

    public void Dispose()
    {
        _system.Dispose();
        _directory.Dispose();
    }

    /// <summary>Nothing of an attempt is left, in memory, in the kernel or on the disk.</summary>
    public async Task AssertNothingIsLeftAsync(NodeDaemon daemon)
    {
        Assert.Empty(Adapters.Standing);
        Assert.Empty(Disk.Rows);
        Assert.False(File.Exists(Path.Combine(_directory.Path, "last-start")));
        Assert.Equal("not in a mesh", (await daemon.StatusAsync(default)).State);
    }
}

/// <summary>A disk in memory that refuses the rows that the test names.</summary>
internal sealed class FakeDisk : IDurableStore
{
    private readonly Lock _lock = new();
    private readonly SortedDictionary<(string Bucket, string Key), StoreWrite> _rows = [];

    public Func<StoreWrite, bool> Refuses { get; set; } = _ => false;

    /// <summary>The same for a row that makes a commit alone.</summary>
    public Func<StoreWrite, bool> RefusesAlone { get; set; } = _ => false;

    public IReadOnlyCollection<(string Bucket, string Key)> Rows => _rows.Keys;

    public IEnumerable<KeyValuePair<byte[], byte[]>> Read(string bucket)
    {
        lock (_lock)
        {
            return [.. _rows.Values.Where(row => row.Bucket == bucket).Select(row => KeyValuePair.Create(row.Key, row.Value!))];
        }
    }

    public void Write(IReadOnlyCollection<StoreWrite> writes) => Commit(writes);

    public void Commit(IReadOnlyCollection<StoreWrite> writes)
    {
        lock (_lock)
        {
            if (writes.Any(Refuses) || (writes.Count == 1 && RefusesAlone(writes.Single())))
            {
                throw new StoreException("the disk is full");
            }

            foreach (StoreWrite write in writes)
            {
                (string, string) key = (write.Bucket, Encoding.UTF8.GetString(write.Key));
                if (write.Value is null)
                {
                    _rows.Remove(key);
                }
                else
                {
                    _rows[key] = write;
                }
            }
        }
    }
}

/// <summary>Edges that count what stands open, and fail where the test says.</summary>
internal sealed class FakeEdges : IMeshAdapters, IHostDiagnostics
{
    public static readonly IPEndPoint Own = new(IPAddress.Parse("192.0.2.10"), 7946);

    private readonly TaskCompletionSource<Action> _watched = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string FailsAt { get; set; } = "";

    /// <summary>What was opened and not closed, in order.</summary>
    public List<string> Standing { get; } = [];

    /// <summary>Where this host is reached; null for nowhere.</summary>
    public UnderlayLink? Underlay { get; set; } = new(Own, "eth0", 1500);

    /// <summary>The kernel reports no changes.</summary>
    public bool RefusesWatch { get; set; }

    /// <summary>Gives what says that the host's addresses have changed, as soon as somebody listens.</summary>
    public Task<Action> Watched => _watched.Task;

    public UnderlayLink FindUnderlay(string advertise, IPAddress? contact) => Underlay!;

    public UnderlayLink? ResumeUnderlay(string advertise, LastUnderlay? last) => Underlay;

    public void UseExternal(IPAddress? address)
    {
        if (address is not null)
        {
            Underlay = Underlay! with { Address = new(address, Own.Port) };
        }
    }

    public IDisposable WatchUnderlay(Func<string> link, Action changed)
    {
        if (RefusesWatch)
        {
            throw new IOException("too many open files");
        }

        _watched.TrySetResult(changed);
        return new MemoryStream();
    }

    public MeshNodeAdapters Open(UnderlayLink underlay, IDurableStore store, Action<Problem> warn, DisposeStack opened)
    {
        foreach (string name in new[] { "sockets", "overlays", "names" })
        {
            if (name == FailsAt)
            {
                throw name == "sockets"
                    ? new PortException("UDP port 7946 is in use by another program", new InvalidOperationException())
                    : new IOException($"{name}: permission denied");
            }

            Standing.Add(name);
            opened.Add(name, () =>
            {
                Assert.Equal(name, Standing[^1]);
                Standing.Remove(name);
                return ValueTask.CompletedTask;
            });
        }

        return new(store, null!, []);
    }

    public IHostDiagnostics Diagnostics => this;

    /// <summary>The hosts that accept connections.</summary>
    public List<IPEndPoint> Answering { get; } = [];

    public Task<SocketError> ConnectAsync(IPEndPoint address, CancellationToken cancellation) =>
        Task.FromResult(Answering.Contains(address) ? SocketError.Success : SocketError.TimedOut);

    public Task<ImmutableArray<Diagnosis>> ExamineAsync(CancellationToken cancellation) =>
        Task.FromResult<ImmutableArray<Diagnosis>>([new("clock", "synchronized", [])]);

    public Task<TraceHalf> TraceAsync(TracePath path, ProberClient prober, CancellationToken cancellation) => throw new InvalidOperationException("this is not asked for here");

    public Task<EngineContainerDetails?> InspectContainerAsync(string container, CancellationToken cancellation) =>
        Task.FromResult<EngineContainerDetails?>(null);

    public Task<string> DescribeEngineAsync(CancellationToken cancellation) => Task.FromResult("version 29.1");
}

/// <summary>What an actor answers, and what it has heard.</summary>
internal sealed class NodeScript
{
    private readonly ConcurrentDictionary<Type, TaskCompletionSource> _heard = new();

    public bool FailsToStart { get; set; }

    public ConcurrentQueue<object> Asked { get; } = new();

    /// <summary>By the question's type: answers that differ from the ordinary ones; null for none at all.</summary>
    public ConcurrentDictionary<Type, Func<object?>> Answers { get; } = new();

    public IActorRef? Driver { get; set; }

    public Task HeardAsync<T>() => Hear(typeof(T)).Task.WaitAsync(TimeSpan.FromSeconds(30));

    public object? Answer(object question, IActorRef self)
    {
        Asked.Enqueue(question);
        Hear(question.GetType()).TrySetResult();
        return Answers.TryGetValue(question.GetType(), out Func<object?>? other) ? other() : Ordinary(question, self);
    }

    public RepairCounters Repairs { get; } = new();

    private TaskCompletionSource Hear(Type type) =>
        _heard.GetOrAdd(type, _ => new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));

    private object? Ordinary(object question, IActorRef self) => question switch
    {
        GetMeshNodeParts => new MeshNodeParts(self, self, self, Repairs)
        {
            Features = typeof(DriverActor).Assembly.GetTypes().Where(type => type.IsAssignableTo(typeof(ActorBase)))
                .ToImmutableDictionary(actor => actor, actor => actor == typeof(DriverActor) ? Driver ?? self : self),
        },
        JoinCluster join => new MembershipEvent.JoinSucceeded(join.Contact, 2),
        LeaveMesh or DescribeInheritedPaths => Acknowledged.Instance,
        LeaveCluster => new MembershipEvent.LeaveAnnounced(),
        RemoveNodes remove => new NodesRemoved($"removed {string.Join(' ', remove.Nodes)}"),
        GetMembershipView => Members(),
        GetMembershipStatus => new SwimStatus(0, 1, 0, 0, 0, 0, 0, 0, 0),
        GetMeshView => new MeshView(1, new NodeId(1), ImmutableSortedDictionary<NodeId, NodeRecord>.Empty,
            ImmutableSortedDictionary<NetworkId, NetworkView>.Empty, ImmutableSortedDictionary<string, NetworkId>.Empty,
            [new(ConflictProblems.NetworkName, "demo", "two networks clash", "")]),
        GetGossipStatus => new GossipStatus(true, HostStanding.Member, 0, 3, 4, null),
        GetEpoch => new EpochReport(1, [], []),
        GetKeyReport => new KeyReport(new KeyId(0, 5), "", TimeSpan.Zero, null, []),
        GetJoinSecret => new JoinSecret(new ClusterSecret(new byte[ClusterSecret.Length])),
        GetTransportStatus => new TransportStatus(
            5, 6, 7, 8, ImmutableSortedDictionary<DropReason, long>.Empty, 0, 0, PacketNetworkStatus.Empty),
        GetDriverStatus => new DriverStatus([], new()),
        GetGatewayStatus => new GatewayStatus(null, []),
        GetDnsStatus => new DnsStatus(new NameCounts(11, 0, 12, 0, 0), []),
        GetPaths => new PathsStatus(Inbound.Open, NatKind.None, null, ImmutableSortedDictionary<NodeId, PeerStatus>.Empty),
        GetTraffic => new TrafficReading(default, [new("c1", "web", new(1), new(2))], [new(new(2), "office", new(3))]),
        GetRoundTrips => new RoundTrips(ImmutableSortedDictionary<NodeId, TimeSpan>.Empty),
        GetEgressStatus => new EgressStatus([], LocalContainers.None, EgressSite.Empty, IsDryRun: false),
        GetConnectionHistory => new RecordedConnections([], DateTimeOffset.UnixEpoch),
        GetClientsStatus => new ClientsStatus(null, ImmutableSortedDictionary<string, ClientTraffic>.Empty, []),
        GetEdgesStatus => new EdgesStatus([], []),
        GetIngressStatus => new IngressStatus([]),
        GetDockerStatus => new DockerStatus(true, "", "29.1", [], []),
        _ => null,
    };

    public static MembershipView Members(params Member[] others)
    {
        Member self = new(new NodeId(1), "self", FakeEdges.Own, new Incarnation(1, 0), 1, MemberStatus.Alive);
        return new(self.Id, others.Append(self).ToImmutableSortedDictionary(member => member.Id, member => member));
    }
}

internal sealed class ScriptedActor : ReceiveActor
{
    public ScriptedActor(NodeScript script)
    {
        if (script.FailsToStart)
        {
            throw new InvalidOperationException("an actor that does not start");
        }

        ReceiveAny(question =>
        {
            if (script.Answer(question, Self) is { } answer)
            {
                Sender.Tell(answer);
            }
        });
    }
}
