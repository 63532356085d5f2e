using MeshNet.Actors.Bridges;
using MeshNet.Actors.Dns;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Driver;
using MeshNet.Actors.Expose;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.HostSubnets;
using MeshNet.Actors.Ingress;
using MeshNet.Actors.Membership;
using MeshNet.Actors.Paths;
using MeshNet.Actors.Transport;

namespace MeshNet.Actors.MeshNode;

/// <summary>
/// The root actor of a host in a mesh: creates the other actors in dependency order, and restarts a failed one without touching the rest. Stopping it ends gossip but
/// leaves the data path intact (I3).
/// </summary>
public sealed class MeshNodeActor : MatchingActor
{
    private readonly MeshNodeParts _parts;

    public MeshNodeActor(MeshNodeSetup setup)
    {
        MeshNodeAdapters adapters = setup.Adapters;
        IActorRef transport = Context.ActorOf(
            PropsFactory.Create(() => new TransportActor(setup.Transport, adapters.Network)), "transport");

        // The transport chooses paths by the first views, which may be published before it has started.
        Context.System.EventStream.Subscribe<MembershipView>(transport);
        Context.System.EventStream.Subscribe<MeshView>(transport);
        IActorRef membership = Context.ActorOf(
            PropsFactory.Create(() => new MembershipActor(setup.Membership, setup.Identity, adapters.Store, transport, setup.Random("membership"))),
            "membership");
        GossipSetup gossipSetup = new(
            setup.Identity.Id, setup.Identity.StartEpoch, setup.Founds, setup.Mesh, setup.Record,
            setup.Random("gossip"), adapters.Store, setup.Secret, transport, membership)
        {
            Spread = setup.Spread,
            Joins = setup.Identity.IsJoining,
            ProcessTable = adapters.ProcessTable,
        };
        IActorRef gossip = Context.ActorOf(PropsFactory.Create(() => new GossipActor(gossipSetup)), "gossip");
        IActorRef driver = Context.ActorOf(
            DriverActor.Props(adapters.Overlay, adapters.Sandboxes, setup.Driver, gossip), "driver");
        IActorRef gateway = Context.ActorOf(
            GatewayBridgeActor.Props(adapters.EngineGateway, adapters.Gateway, setup.Gateway, gossip, adapters.Firewall), "gateway-bridge");
        IActorRef names = Context.ActorOf(DnsActor.Props(adapters.NameServers, adapters.SandboxMemory, gossip), "names");
        Context.ActorOf(PropsFactory.Create(() => new HostSubnetsActor(adapters.Routes, gossip)), "host-subnets");
        MeshActors actors = new(gossip, driver, names, gateway);
        IActorRef docker = Context.ActorOf(
            PropsFactory.Create(() => new DockerActor(adapters.Engine, adapters.Processes, actors, setup.Docker, adapters.ProcessTable)), "docker-events");
        IActorRef ingress = Context.ActorOf(
            PropsFactory.Create(() => new IngressActor(adapters.Ingress, adapters.Processes, gossip, membership)), "ingress");
        Context.ActorOf(PropsFactory.Create(() => new BridgesActor(adapters.Bridges, gossip)), "bridges");
        IActorRef paths = Context.ActorOf(
            PropsFactory.Create(() => new PathsActor(new(adapters.Tunnel, adapters.Probes, gossip, transport, membership, driver, setup.Random("paths").NextUInt64()))), "paths");
        _parts = new MeshNodeParts(actors, transport, membership, docker, ingress, paths, RepairCounters.Of(Context.System))
        {
            Expose = adapters.Expose is { } expose ? Context.ActorOf(PropsFactory.Create(() => new ExposeActor(expose, gossip)), "expose") : ActorRefs.Nobody,
        };

        Receive<GetMeshNodeParts>(_ => Sender.Tell(_parts));
    }

    protected override SupervisorStrategy SupervisorStrategy() => new RestartWithBackOff();
}

/// <summary>To the root actor. Reply: <see cref="MeshNodeParts"/>.</summary>
public sealed record GetMeshNodeParts;

/// <summary>A host's actors, for callers outside the actor tree.</summary>
public sealed record MeshNodeParts(
    MeshActors Actors, IActorRef Transport, IActorRef Membership, IActorRef Docker, IActorRef Ingress, IActorRef Paths, RepairCounters Repairs)
{
    public IActorRef Expose { get; init; } = ActorRefs.Nobody;
}
