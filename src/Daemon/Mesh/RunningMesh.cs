using System.Security.Cryptography;
using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Identity;
using MeshNet.Actors.Membership;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Transport;
using MeshNet.Contracts;
using MeshNet.Daemon.AdminCluster;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Journal;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Service;
using MeshNet.Hosting.Transport;
using MeshNet.Hosting.Underlay;
using MeshNet.Protocol.Keys;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Daemon.Mesh;

/// <summary>The dependencies for starting a host's actors.</summary>
/// <param name="Machine">This machine's identity.</param>
/// <param name="Node">Creates the props of the actors' guardian.</param>
public sealed record DaemonContext(
    ActorSystem System,
    MeshNetSettings Settings,
    IDurableStore Store,
    NodeIdentityStore Identities,
    MachineIdentity Machine,
    IMeshAdapters Adapters,
    Func<MeshNodeSetup, Props> Node)
{
    public DaemonTimes Times { get; init; } = new();

    public required IReadOnlyList<DaemonFeature> Features { get; init; }

    /// <summary>Which problems explain others.</summary>
    public required ImmutableArray<ProblemCause> Causes { get; init; }

    /// <summary>This host's event journal.</summary>
    public required EventJournal Events { get; init; }

    /// <summary>Starts the admin system; null if it is disabled.</summary>
    public Func<NodeId, MeshNodeParts, AdminSystem>? Admin { get; init; }

    /// <summary>The effective settings and the result of the last reload.</summary>
    public required SettingsReload Reload { get; init; }

    /// <summary>The management API's TCP listener.</summary>
    public required RetriedListener Port { get; init; }

    /// <summary>The socket of the mesh's Docker API; null if none is opened.</summary>
    public RetriedListener? DockerApi { get; init; }

    /// <summary>The gossip port, for hosts that are not members yet.</summary>
    public SidePort SidePort { get; } = new();

    /// <summary>Null if failures are not collected.</summary>
    public BackgroundFailures? Failures { get; init; }
}

/// <summary>The daemon's timeouts.</summary>
public sealed record DaemonTimes : ProcedureTimes
{
    /// <summary>For the actors to start, and to stop.</summary>
    public TimeSpan Start { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>For one actor's status: well below the timeout of the client that requests it.</summary>
    public TimeSpan Status { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>For the paths in use, which lists and metrics do without if they are late.</summary>
    public TimeSpan Paths { get; init; } = TimeSpan.FromMilliseconds(500);
}

/// <summary>This host's running mesh actors, with the sockets and kernel handles that they use.</summary>
public sealed class RunningMesh : IAsyncDisposable
{
    private static long s_lives;

    private readonly DisposeStack _opened;
    private readonly UnderlayWatch _watch;

    private RunningMesh(StartedIdentity identity, UnderlayWatch watch, MeshNodeParts parts, AdminSystem? admin, DisposeStack opened)
    {
        Identity = identity;
        _watch = watch;
        Parts = parts;
        Admin = admin;
        _opened = opened;
    }

    public StartedIdentity Identity { get; }

    public UnderlayLink Underlay => _watch.Current;

    public MeshNodeParts Parts { get; }

    /// <summary>The admin system; null if the settings disable it.</summary>
    public AdminSystem? Admin { get; }

    public required LastSeen LastSeen { get; init; }

    /// <inheritdoc cref="NameLookupActor"/>
    public required IActorRef NameLookups { get; init; }

    /// <summary>The address or name that <c>advertise-external</c> gives; null for none.</summary>
    public string? ExternalGiven { get; init; }

    /// <summary>What other hosts join through. They remember a name, and so find this host when its address changes.</summary>
    public SeedName Contact => new(ExternalGiven ?? Underlay.Address.Address.ToString(), Underlay.Address.Port);

    /// <summary>Opens the sockets, raises and fsyncs the start epoch, and starts the actors. A failure leaves nothing open.</summary>
    /// <exception cref="PortException">The gossip port is in use.</exception>
    /// <exception cref="StoreException">The identity cannot be used here, or the store is unwritable.</exception>
    public static async Task<RunningMesh> StartAsync(DaemonContext context, CancellationToken cancellation)
    {
        DisposeStack opened = new(context.System.Log);
        try
        {
            return await StartAsync(context, opened, cancellation);
        }
        catch
        {
            await opened.DisposeAsync();
            throw;
        }
    }

    /// <summary>Stops the actors and closes the sockets. The data path stays (I3).</summary>
    public ValueTask DisposeAsync() => _opened.DisposeAsync();

    private static async Task<RunningMesh> StartAsync(DaemonContext context, DisposeStack opened, CancellationToken cancellation)
    {
        StoreMigration.Run(context.Store, hasExternalSetting: context.Settings.AdvertiseExternal is not null);
        NodeRows rows = new(context.Store);
        LastUnderlay? last = rows.Underlay;
        ExternalAddress? external = await ExternalAddress.ResumeAsync(rows.ExternalFlag, context.Settings.AdvertiseExternal, rows.External, cancellation);
        context.Adapters.UseExternal(external?.Address);
        UnderlayLink underlay = context.Adapters.ResumeUnderlay(rows.Advertise, last)
            ?? throw new ControlException(
                503,
                $"this host has no usable underlay address{(last is null ? "" : $"; the last one was {last.Address} on {last.LinkName}")}: give it one "
                + "('ip address' shows what it has), or set meshnet.advertise to the right one");
        if (last is not null && !underlay.Own.Equals(last.Address))
        {
            context.System.Log.Warning("this host's underlay address is now {0} on {1}; it was {2}", underlay.Address, underlay.LinkName, last.Address);
        }

        if (last?.Paths is { } narrow)
        {
            // Keep the last path MTUs until the paths have been measured again.
            underlay = underlay.Narrowed(narrow);
        }

        context.SidePort.StopListening();
        MeshNodeAdapters adapters = context.Adapters.Open(underlay, context.Store, notice => context.System.EventStream.Publish(new Notice(notice)), opened);
        adapters = adapters with { Network = context.SidePort.Share(adapters.Network) };
        cancellation.ThrowIfCancellationRequested();
        StartedIdentity identity = context.Identities.Start(
            context.Machine, 1 + (uint)RandomNumberGenerator.GetInt32(NodeIdentityStore.StepMax));
        Keyring keys = Keyring.Load(context.Store.Read, identity.Node.Secret);
        identity = identity with { Node = identity.Node with { Name = context.Settings.Name ?? identity.Node.Name } };
        context.Identities.Renew(identity.Node, keys.Newest.Secret);
        MeshNodeSetup setup = Setup(context.Settings, identity, keys, new(context.Store.Read), underlay, adapters);
        opened.Add(setup.Transport);
        // Use a unique name per start: Akka frees an actor's name only shortly after reporting its termination.
        long life = Interlocked.Increment(ref s_lives);
        IActorRef guardian = Start(context, context.Node(setup), $"mesh-{life}", opened);
        MeshNodeParts parts = await PartsAsync(guardian, context.Times.Start, cancellation);
        UnderlayWatch watch = opened.Add(new UnderlayWatch(context.Adapters, rows, parts, setup.Record, underlay, context.Settings.VxlanPort, context.System));
        Start(context, PropsFactory.Create(() => new HostNamesActor(parts.Membership)), $"host-names-{life}", opened);
        Start(context, PropsFactory.Create(() => new MemberWatch(parts.Membership, watch.See)), $"own-reach-{life}", opened);
        IActorRef lookups = Start(context, PropsFactory.Create(() => new NameLookupActor(context, parts.Membership, external)), $"name-lookups-{life}", opened);
        LastSeen lastSeen = new();
        Start(context, PropsFactory.Create(() => new MemberWatch(parts.Membership, lastSeen.See)), $"last-seen-{life}", opened);
        AdminSystem? admin = context.Admin?.Invoke(identity.Node.Id, parts);
        if (admin is not null)
        {
            opened.Add(admin);
        }

        return new RunningMesh(identity, watch, parts, admin, opened) { LastSeen = lastSeen, NameLookups = lookups, ExternalGiven = external?.Given };
    }

    private static async Task<MeshNodeParts> PartsAsync(IActorRef guardian, TimeSpan timeout, CancellationToken cancellation)
    {
        using CancellationTokenSource done = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<MeshNodeParts> parts = guardian.AskAsync<MeshNodeParts>(
            "the starting daemon", new GetMeshNodeParts(), timeout, done.Token);
        Task ended = guardian.WatchAsync(done.Token);
        bool starts = await Task.WhenAny(parts, ended) == parts;
        await done.CancelAsync();
        return starts || cancellation.IsCancellationRequested
            ? await parts
            : throw new ControlException(500, "the daemon's actors could not be started: the daemon's log has the cause");
    }

    private static IActorRef Start(DaemonContext context, Props props, string name, DisposeStack opened)
    {
        IActorRef actor = context.System.ActorOf(props, name);
        opened.Add(name, async () =>
        {
            if (!await actor.GracefulStop(context.Times.Start))
            {
                throw new TimeoutException($"it did not stop within {context.Times.Start.TotalSeconds:0} s");
            }
        });
        return actor;
    }

    private static MeshNodeSetup Setup(
        MeshNetSettings settings, StartedIdentity identity, Keyring keys, LifeRows rows, UnderlayLink underlay, MeshNodeAdapters adapters)
    {
        ulong startNonce = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8));
        NodeIdentity node = identity.Node;
        return new MeshNodeSetup(
            new SwimIdentity(node.Id, node.Name, underlay.Address, identity.Epoch, startNonce)
            {
                IsJoining = rows.MustJoin(node.Id),
                FormerEpoch = identity.FormerEpoch,
            },
            rows.Founds,
            underlay.Describe(node.Name),
            node.Secret,
            new TransportSession(new TransportSettings(node.Cluster, keys, node.Id, startNonce, settings.GossipPort)
            {
                Address = underlay.Address,
                Underlay = underlay.Local,
                DatagramBytesMax = settings.DatagramBytesMax,
                MembersMax = settings.Membership.MembersMax,
            }),
            settings.Membership,
            settings.Mesh with
            {
                VniStart = VniSpace.StartOf(node.Cluster),
                HasBootstrapSecret = settings.Bootstrap is not null,
            },
            settings.Driver,
            settings.GatewayBridge.Bridges,
            new DockerOptions { LabelPrefixes = settings.DockerApi.LabelPrefixes },
            _ => new CryptoRandom(),
            adapters)
        {
            Spread = Latencies.Converged,
        };
    }
}
