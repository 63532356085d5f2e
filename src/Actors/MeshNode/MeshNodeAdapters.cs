using MeshNet.Actors.Gossip;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.MeshNode;

/// <summary>The I/O adapters of a host's actors: real ones in the daemon, models in the simulator.</summary>
/// <param name="Features">Each brings its own adapters. They are started in this order, after the transport, membership and gossip.</param>
public sealed record MeshNodeAdapters(IDurableStore Store, IPacketNetwork Network, ImmutableArray<FeatureActor> Features, IProcessTable? ProcessTable = null);

/// <summary>How to start the actor of a feature.</summary>
/// <param name="Key">What <see cref="MeshNodeParts.Of"/> finds it by.</param>
/// <param name="Name">Its name in the actor tree and in the log.</param>
/// <param name="Props">Gets the actors that were started before it.</param>
public sealed record FeatureActor(Type Key, string Name, Func<MeshNodeSetup, MeshNodeParts, Props> Props)
{
    /// <summary>The actor answers <see cref="ContainerJoining"/>. It must start before the Docker actor.</summary>
    public bool IsJoinHook { get; init; }

    public static FeatureActor Of<TActor>(string name, Func<MeshNodeSetup, MeshNodeParts, TActor> make)
        where TActor : ActorBase => new(typeof(TActor), name, (setup, parts) => PropsFactory.Create(() => make(setup, parts)));
}
