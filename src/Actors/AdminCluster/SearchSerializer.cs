using Akka.Remote.Serialization;
using Akka.Serialization;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// Akka's miscellaneous-message serializer, restricted to the two messages that resolve an actor. The rest include Kill, which Akka.Remote delivers to any actor even
/// from an untrusted host.
/// </summary>
public sealed class SearchSerializer : SerializerWithStringManifest
{
    private readonly MiscMessageSerializer _all;
    private readonly string[] _known;

    public SearchSerializer(ExtendedActorSystem system)
        : base(system)
    {
        _all = new MiscMessageSerializer(system);
        _known = [_all.Manifest(new Identify("")), _all.Manifest(new ActorIdentity("", null))];
    }

    /// <summary>The identifier of the serializer that this one replaces.</summary>
    public override int Identifier => 16;

    public override string Manifest(object o) => Known(_all.Manifest(o));

    public override byte[] ToBinary(object obj)
    {
        Known(_all.Manifest(obj));
        return _all.ToBinary(obj);
    }

    public override object FromBinary(byte[] bytes, string manifest) => _all.FromBinary(bytes, Known(manifest));

    private string Known(string manifest) => _known.Contains(manifest)
        ? manifest
        : throw new NotSupportedException($"Akka messages with manifest '{manifest}' are not allowed between hosts");
}
