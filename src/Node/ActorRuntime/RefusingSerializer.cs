using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace MeshNet.Node.ActorRuntime;

/// <summary>
/// Stands where Akka has its serializer of any object by type name: no message of the daemon's leaves its process as an object, what other
/// hosts get is written by <see cref="MeshNet.Messages"/>. Akka's own would bring Newtonsoft.Json and all that it needs into memory at each start.
/// </summary>
internal sealed class RefusingSerializer : Serializer
{
    /// <summary>As Akka makes a serializer that has settings.</summary>
    public RefusingSerializer(ExtendedActorSystem system, Config _)
        : base(system)
    {
    }

    /// <summary>As Akka makes one that has none.</summary>
    public RefusingSerializer(ExtendedActorSystem system)
        : base(system)
    {
    }

    /// <summary>Akka's own are below 100.</summary>
    public override int Identifier => 7946;

    public override bool IncludeManifest => false;

    /// <exception cref="NotSupportedException">Always.</exception>
    public override byte[] ToBinary(object obj) =>
        throw new NotSupportedException($"{obj.GetType()} has no serializer: messages between hosts are those of MeshNet.Messages");

    /// <exception cref="NotSupportedException">Always.</exception>
    public override object FromBinary(byte[] bytes, Type type) =>
        throw new NotSupportedException($"nothing is made from bytes by the name of a type, here {type}");
}
