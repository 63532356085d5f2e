using MeshNet.Actors.Docker;
using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Random;

namespace MeshNet.Actors.MeshNode;

/// <summary>What one node's actors are made of.</summary>
/// <param name="Founds">This node founded the cluster: the spaces are its own at birth.</param>
/// <param name="Record">What the others should know of this host.</param>
/// <param name="Secret">The one that this host came into the mesh with.</param>
/// <param name="Transport">The caller's, to dispose of after the actors: it outlives each of them.</param>
/// <param name="Random">A generator for each part that names itself.</param>
public sealed record MeshNodeSetup(
    SwimIdentity Identity,
    bool Founds,
    NodeRecord Record,
    ClusterSecret Secret,
    TransportSession Transport,
    SwimOptions Membership,
    MeshSettings Mesh,
    DriverSettings Driver,
    GatewaySettings Gateway,
    DockerOptions Docker,
    Func<string, IRandomSource> Random,
    MeshNodeAdapters Adapters)
{
    /// <summary>Told how long a change of this node took to reach all live members.</summary>
    public Action<TimeSpan> Spread { get; init; } = _ => { };
}
