using Akka.Actor;
using MeshNet.Actors;
using MeshNet.Actors.Bridges;
using MeshNet.Actors.Dns;
using MeshNet.Actors.Docker.Connection;
using MeshNet.Actors.Docker.Local;
using MeshNet.Actors.Driver;
using MeshNet.Actors.Egress;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.HostSubnets;
using MeshNet.Actors.Identity;
using MeshNet.Actors.Ingress;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Paths;
using MeshNet.Actors.Plugin;
using MeshNet.Actors.Transit;
using MeshNet.Actors.Transport;
using MeshNet.Deterministic;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Replication;
using MeshNet.Protocol.Tests.AdminCluster;
using MeshNet.Simulation.Adapters;
using MeshNet.Simulation.Admin;

namespace MeshNet.Simulation.Cluster;

/// <summary>One Docker host: disk, kernel and engine, which outlive the daemon, and the daemon's very own actors.</summary>
internal sealed partial class Host
{
    private readonly World _world;
    private MachineIdentity _machine;
    private readonly SandboxMemory _sandboxes = new();
    private uint _lastEpoch;
    private (IReadOnlyDictionary<string, KeyValuePair<byte[], byte[]>[]> Disk, uint Epoch, RecordKey[] Blocks)? _snapshot;

    public Host(World world, int index, SplitMix64 random, Placement? place = null)
    {
        _world = world;
        _machine = new($"machine {index}", "", []);
        Index = index;
        Random = random;
        Name = $"host{index}";
        Id = new NodeId(random.NextUInt128());
        Network = world.Underlay.Add(index, place);
        Network.Tunnel = new(world.Loop, world.Underlay, Network, random.Child("tunnel")) { DropsRelayed = world.Broken.DroppingRelays };
        Routes = new HostRoutes(index);
        Plugin = new PluginSocket(world.Loop, random.Child("plugin"));
        Engine = new Engine(Name, world.Loop, random.Child("engine"), Kernel, world.Live, Plugin) { Is29 = index % 2 == 1 };
        Kernel.VniShared = (one, other, vni) =>
            world.Report(new("R13", $"{Name} has networks {one.ToShortString()} and {other.ToShortString()} under VNI {vni}"));
        Plugin.Unanswered = text => world.Report(new("bound", $"{Name}: {text}"));
        Disk.Crashed = OnCrashedInCommit;
    }

    public int Index { get; }

    public string Name { get; }

    public NodeId Id { get; private set; }

    public SplitMix64 Random { get; }

    public Disk Disk { get; } = new();

    public StartWitness Witness => field ??= new(() => IsCut);

    public OverlayKernel Kernel { get; } = new();

    public SimulatedIngress Ingress { get; private set; } = new();

    public SimulatedEgress Egress { get; private set; } = new();

    public EgressList ExitFor { get; set; } = EgressList.None;

    public SimulatedRouting Routing { get; private set; } = new();

    /// <summary>The settings below <c>ingress</c>, which the daemon reads when it starts.</summary>
    public IngressLimits IngressLimits { get; set; } = IngressLimits.None;

    public Engine Engine { get; }

    public PluginSocket Plugin { get; }

    public HostNetwork Network { get; }

    public HostRoutes Routes { get; }

    public NameServers Names { get; private set; } = new();

    /// <summary>The cores that its next daemon runs on, perhaps with other hosts' daemons; null where messages take no time.</summary>
    public Processor? Processor { get; set; }

    /// <summary>As <c>admin.enabled</c>.</summary>
    public bool HasAdmin { get; set; } = true;

    public ActorSystem? System { get; private set; }

    public MeshNodeParts? Parts { get; private set; }

    /// <summary>The last start of its admin system, and who runs it.</summary>
    public AkkaNode? Admin { get; set; }

    public IActorRef? AdminActor { get; private set; }

    public IPEndPoint Address => Network.Advertised;

    public bool HasStarted { get; private set; }

    /// <summary>The release that its next daemon claims to be.</summary>
    public string Version { get; set; } = "1";

    /// <summary>What it tells of itself.</summary>
    public NodeRecord Record => new(Name, Address.Address, 1500, Version) { JoinedOver = JoinedOver };

    /// <summary>In a world with sites, hosts join at public addresses.</summary>
    public ValueArray<IPNetwork> JoinedOver => _world.Options switch
    {
        { StartsInClear: true } when !IsUpgraded => [IPNetwork.Parse("0.0.0.0/0")],
        { Places.IsEmpty: true } => [IPNetwork.Parse("192.168.0.0/16")],
        _ => [],
    };

    /// <summary>Ends <see cref="WorldOptions.StartsInClear"/> for this host.</summary>
    public bool IsUpgraded { get; set; }

    public bool IsUp => System is not null;

    /// <summary>The disk cut the daemon off in the middle of a commit: it is as dead as after <see cref="Crash"/>, which must follow.</summary>
    public bool IsCut { get; private set; }

    public bool IsLeaving { get; set; }

    /// <summary>Its disk was set back: what it says of itself from then on is nobody's truth (R9).</summary>
    public bool WasRolledBack { get; set; }

    /// <summary>An operator has asked for its removal.</summary>
    public bool IsCondemned { get; set; }

    /// <summary>It has had another address.</summary>
    public bool HasMoved { get; private set; }

    /// <summary>It lost its power and will never come back.</summary>
    public bool IsOffForGood { get; private set; }

    /// <summary>It is a member no more, and nothing of it counts.</summary>
    public bool HasLeft { get; private set; }

    /// <summary>Why the daemon did not start, when it refused to.</summary>
    public string? StartRefusal { get; private set; }

    /// <summary>kill -9: what was not on the disk is gone, and whoever waited for an answer gets none. The data path stays (I3).</summary>
    public void Crash()
    {
        _daemon?.Kill();
        _daemon = null;
        IsCut = false;
        StopActors();
        Disk.Crash();
    }

    public void StopActors()
    {
        if (System is not { } system)
        {
            return;
        }

        (System, Parts, Admin, AdminActor) = (null, null, null, null);
        Network.Close();
        _world.Loop.Abandon(system);
        Engine.Events.Forget();
        Kernel.DropWatchers();
        Network.Tunnel.DropWatcher();
        Names = new NameServers();
        Plugin.Close();
    }

    /// <summary>The host loses power: daemon, engine, containers and kernel are gone, the disks stay.</summary>
    public void LosePower()
    {
        Crash();
        Disk.LosePower();
        Engine.Crash();
        Kernel.Crash();
        Ingress = new();
        Egress = new();
        Routing = new();
        Network.Tunnel.Remove();
        _sandboxes.Clear();
    }

    /// <summary>It left: the daemon ends and forgets the mesh.</summary>
    public void Vanish()
    {
        (HasLeft, IsLeaving) = (true, false);
        // Whoever asked it to leave is one of its own callbacks: the system is ended when that has returned.
        _world.Loop.Schedule(TimeSpan.Zero, LosePower);
    }

    /// <summary>It loses its power and never comes back.</summary>
    public void Die()
    {
        (HasLeft, IsLeaving, IsOffForGood) = (true, false, true);
        LosePower();
    }

    /// <summary>DHCP gives it another address, of which its daemon hears from its kernel.</summary>
    public void Move(IPEndPoint address)
    {
        HasMoved = true;
        _world.Underlay.Move(Network, address);
        TellAddress();
    }

    /// <summary>Its daemon reads its addresses and its settings again.</summary>
    public void TellAddress()
    {
        if (Parts is { } parts)
        {
            parts.Transport.Tell(Network.Local, ActorRefs.NoSender);
            parts.Membership.Tell(new ChangeAddress(Address), ActorRefs.NoSender);
            parts.Mesh.Tell(new DescribeHost(Record), ActorRefs.NoSender);
        }
    }

    /// <summary>This machine is made from an image of another: its disk, and all that the disk is bound to.</summary>
    public void BecomeCloneOf(Host original)
    {
        (Id, _machine, Witness.Epoch) = (original.Id, original._machine, original.Witness.Epoch);
        Disk.Restore(original.Disk.Snapshot());
    }

    /// <summary>A block of the snapshot has since been given away, split or merged.</summary>
    public bool SnapshotHasStaleBlocks => _snapshot is { } snapshot && snapshot.Blocks.Except(StoredBlocks).Any();

    private IEnumerable<RecordKey> StoredBlocks => Checks.Disks.Log(this, RecordKind.Block).Select(entry => entry.Key);

    public void TakeSnapshot()
    {
        if (HasEntered)
        {
            _snapshot = (Disk.Snapshot(), Witness.Epoch, [.. StoredBlocks]);
        }
    }

    /// <summary>The disk of some seconds ago, the witness included: a virtual machine is set back.</summary>
    public bool RestoreSnapshot()
    {
        if (_snapshot is not { } snapshot)
        {
            return false;
        }

        WasRolledBack = true;
        Disk.Restore(snapshot.Disk);
        Witness.Epoch = snapshot.Epoch;
        Id = new NodeIdentityStore(Disk, Witness).Read()!.Id;
        return true;
    }

    public void Pause()
    {
        if (System is { } system)
        {
            _daemon!.IsPaused = true;
            _world.Loop.Pause(system);
        }
    }

    public void Resume()
    {
        if (System is { } system)
        {
            _daemon!.IsPaused = false;
            _world.Loop.Resume(system);
        }
    }

    public void JumpClock(TimeSpan by)
    {
        if (System?.Scheduler is VirtualScheduler clock)
        {
            clock.WallClockOffset += by;
        }
    }

    /// <summary>A message to an actor of this node and its answer, while nothing else waits for this moment.</summary>
    public T Ask<T>(IActorRef actor, object message)
    {
        Task<T> asked = _world.Loop.Ask<T>(actor, message, TimeSpan.FromSeconds(30));
        return _world.Loop.RunFor(TimeSpan.FromSeconds(30), () => asked.IsCompleted) && asked.IsCompletedSuccessfully
            ? asked.Result
            : throw new Violation("bound", $"{Name} did not answer {message}: {asked.Exception?.InnerException?.Message ?? "silence"}");
    }

    /// <inheritdoc cref="HostStep.Start"/>
    public void StartActors(Action<object?> then)
    {
        NodeIdentityStore identities = new(Disk, Witness);
        if (identities.Read() is null)
        {
            then(false);
            return;
        }

        try
        {
            Boot(identities.Start(_machine, 1 + (uint)Random.Next(NodeIdentityStore.StepMax)), then);
        }
        catch (StoreException refusal)
        {
            then(new StepFailure(refusal.Message, RefusalCode.StoreUnwritable));
        }
    }

    private void Boot(StartedIdentity started, Action<object?> then)
    {
        LifeRows rows = new(Disk.Read);
        if (_world.Broken.ForgottenEpochs)
        {
            started = started with { Epoch = 1 };
        }

        if (started.Epoch <= _lastEpoch && _snapshot is null)
        {
            _world.Report(new("R7", $"{Name} starts with epoch {started.Epoch} after one with {_lastEpoch}"));
        }

        _lastEpoch = started.Epoch;
        ulong nonce = Random.NextUInt64();
        SplitMix64 seeds = new(Random.NextUInt64());
        EngineAdapter engine = new(Engine);
        QuietGateway gateway = new();
        MeshNodeSetup setup = new(
            new SwimIdentity(Id, Name, Address, started.Epoch, nonce)
            {
                IsJoining = rows.MustJoin(Id),
                FormerEpoch = started.FormerEpoch,
            },
            rows.Founds,
            Record,
            started.Node.Secret,
            new TransportSession(
                new TransportSettings(_world.ClusterId, Keyring.Load(Disk.Read, started.Node.Secret), Id, nonce, Addresses.Port)
                {
                    Address = Address,
                    Underlay = Network.Local,
                }),
            _world.Options.Membership,
            _world.Options.Mesh,
            new DriverSettings(),
            new GatewaySettings(),
            _world.Options.Docker,
            seeds.Child,
            new MeshNodeAdapters(Disk, Network,
            [
                DriverActor.Feature(Kernel, engine), GatewayBridgeActor.Feature(gateway, gateway), DnsActor.Feature(Names), HostSubnetsActor.Feature(Routes),
                LocalContainersActor.Feature(Egress.Over(Engine), _sandboxes, engine),
                EgressActor.Feature(Egress, new(ExitFor, IsDryRun: false)),
                DockerActor.Feature(engine, engine), IngressActor.Feature(Ingress, IngressLimits),
                FeatureActor.Of("transit", (_, parts) => new TransitActor(Routing, parts.Mesh)),
                FeatureActor.Of("bridges", (_, parts) => new BridgesActor(Routing, parts.Mesh)),
                PathsActor.Feature(Network.Tunnel, Network.Tunnel),
            ]));
        System = _world.Loop.CreateSystem(Name, Processor);
        IActorRef guardian = System.ActorOf(PropsFactory.Create(() => new MeshNodeActor(setup)), "mesh");
        IActorRef plugin = System.ActorOf(PluginActor.Props(engine, engine, new PluginOptions()), "plugin");
        Plugin.Open(plugin);
        _daemon!.Ask(guardian, new GetMeshNodeParts(), TimeSpan.FromSeconds(30), answer =>
        {
            if (answer is MeshNodeParts parts)
            {
                Enter(System, plugin, parts, seeds.Child("admin"));
            }

            then(answer is StepFailure ? answer : true);
        });
    }

    private void Enter(ActorSystem system, IActorRef plugin, MeshNodeParts parts, SplitMix64 random)
    {
        Parts = parts;
        AdminActor = HasAdmin ? system.ActorOf(PropsFactory.Create(() => new AdminActor(_world, this, Parts.Membership, random)), "admin") : null;
        if (_world.Underlay.Sites.Count > 0)
        {
            // Without sites no path fails on its own, and the probes of plain paths would only slow large worlds down.
            Parts.Of<PathsActor>().Tell(
                new ChangeUnderlay(Network.Address.Address, VxlanPort: 7948, Record.UnderlayMtu, MeasuredMtus.Unlimited, (_, _) => { }), ActorRefs.NoSender);
        }

        if (HasMoved)
        {
            // Perhaps while it was starting.
            TellAddress();
        }

        plugin.Tell(new MeshEntered(Parts.Actors), ActorRefs.NoSender);
    }

    /// <summary>Some other member has heard of it.</summary>
    public bool IsKnown => _world.Members.Any(other => other != this && other.Disk.Rows(Buckets.Watermark).Any(row => LogRows.Owner(row.Key) == Id));

    private IPEndPoint AddressOf(Host contact) =>
        contact.Network.Site is { } site && site != Network.Lan ? new(site.Public, Addresses.Port)
        : Network.HasIpv4 ? contact.Network.Address
        : new(contact.Network.Ipv6!, Addresses.Port);

    private void OnCrashedInCommit()
    {
        IsCut = true;
        Network.Close();
    }
}
