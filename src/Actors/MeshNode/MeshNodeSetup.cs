using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Transport;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Random;

namespace MeshNet.Actors.MeshNode;

/// <summary>The dependencies and settings of one host's actors.</summary>
/// <param name="Founds">This host founded the mesh and initially owns all allocation spaces.</param>
/// <param name="Record">This host's record, to replicate.</param>
/// <param name="Secret">The secret that this host joined the mesh with.</param>
/// <param name="Transport">Outlives the actors; the caller disposes of it after they stop.</param>
/// <param name="Random">Returns the random generator of a named component.</param>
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
    /// <summary>Called with the time a local change took to reach all live members.</summary>
    public Action<TimeSpan> Spread { get; init; } = _ => { };
}
