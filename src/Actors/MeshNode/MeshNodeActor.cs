using MeshNet.Actors.Dns;
using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Membership;
using MeshNet.Actors.Transport;

namespace MeshNet.Actors.MeshNode;

/// <summary>
/// The root actor of a host in a mesh: creates the other actors in dependency order, and restarts a failed one without touching the rest. Stopping it ends gossip but
/// leaves the data path intact (I3).
/// </summary>
public sealed class MeshNodeActor : MatchingActor
{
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
        MeshNodeParts parts = new(gossip, transport, membership, RepairCounters.Of(Context.System));
        foreach (FeatureActor feature in adapters.Features)
        {
            parts = parts with { Features = parts.Features.Add(feature.Key, Context.ActorOf(feature.Props(setup, parts), feature.Name)) };
            if (feature.IsJoinHook)
            {
                parts = parts with { JoinHooks = parts.JoinHooks.Add(parts.Features[feature.Key]) };
            }
        }

        Receive<GetMeshNodeParts>(_ => Sender.Tell(parts));
    }

    protected override SupervisorStrategy SupervisorStrategy() => new RestartWithBackOff();
}

/// <summary>To the root actor. Reply: <see cref="MeshNodeParts"/>.</summary>
public sealed record GetMeshNodeParts;

/// <summary>A host's actors, for callers outside the actor tree.</summary>
/// <param name="Mesh">Answers every <see cref="IMeshRequest"/>.</param>
public sealed record MeshNodeParts(IActorRef Mesh, IActorRef Transport, IActorRef Membership, RepairCounters Repairs)
{
    public ImmutableDictionary<Type, IActorRef> Features { get; init; } = [];

    public ImmutableArray<IActorRef> JoinHooks { get; init; } = [];

    public MeshActors Actors =>
        new(Mesh, Of<DriverActor>(), Of<DnsActor>(), Of<GatewayBridgeActor>()) { JoinHooks = JoinHooks };

    /// <summary>The actor of a feature.</summary>
    public IActorRef Of<TActor>()
        where TActor : ActorBase => Features[typeof(TActor)];
}
