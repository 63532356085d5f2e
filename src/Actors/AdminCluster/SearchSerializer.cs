using Akka.Remote.Serialization;
using Akka.Serialization;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// Akka's serializer of many small messages, cut down to the two by which an actor is found. Among the others is Kill, which Akka.Remote hands to any
/// actor even from a host that it does not trust.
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

    /// <summary>That of the serializer whose place it takes.</summary>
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
        : throw new NotSupportedException($"messages of Akka's kind '{manifest}' do not pass between hosts");
}
