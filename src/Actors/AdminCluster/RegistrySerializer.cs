using Akka.Cluster.Tools.PublishSubscribe.Serialization;
using Akka.Serialization;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// DistributedPubSub's serializer, restricted to the two messages that synchronize registries. The others would let a peer publish through this host's mediator.
/// </summary>
public sealed class RegistrySerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    // Akka's manifests of its internal messages Status and Delta. They are part of its wire format.
    private const string StatusManifest = "A";
    private const string DeltaManifest = "B";

    private readonly DistributedPubSubMessageSerializer _all = new(system);

    /// <summary>The identifier of the serializer that this one replaces.</summary>
    public override int Identifier => 9;

    public override string Manifest(object o) => Known(_all.Manifest(o));

    public override byte[] ToBinary(object obj)
    {
        Known(_all.Manifest(obj));
        return _all.ToBinary(obj);
    }

    public override object FromBinary(byte[] bytes, string manifest) => _all.FromBinary(bytes, Known(manifest));

    /// <summary>The gossip of a peer that knows nothing, which a mediator answers with its whole registry. The type is internal, so it is made from its encoding.</summary>
    internal object Request() => _all.FromBinary([], StatusManifest);

    private static string Known(string manifest) => manifest is StatusManifest or DeltaManifest
        ? manifest
        : throw new NotSupportedException($"DistributedPubSub messages with manifest '{manifest}' are not allowed between hosts");
}
