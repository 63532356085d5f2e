using Akka.Actor;
using Akka.Configuration;
using Akka.Serialization;

namespace MeshNet.Hosting.ActorRuntime;

/// <summary>
/// Replaces Akka's fallback serializer, which loads Newtonsoft.Json and its dependencies at every start. No object leaves the process that way: messages for other hosts
/// are encoded by <see cref="MeshNet.Messages"/>.
/// </summary>
internal sealed class RefusingSerializer : Serializer
{
    /// <summary>Used by Akka when the serializer has settings.</summary>
    public RefusingSerializer(ExtendedActorSystem system, Config _)
        : base(system)
    {
    }

    /// <summary>Used by Akka when it has no settings.</summary>
    public RefusingSerializer(ExtendedActorSystem system)
        : base(system)
    {
    }

    /// <summary>Akka's own ids are below 100.</summary>
    public override int Identifier => 7946;

    public override bool IncludeManifest => false;

    /// <exception cref="NotSupportedException">Always.</exception>
    public override byte[] ToBinary(object obj) =>
        throw new NotSupportedException($"{obj.GetType()} has no serializer: messages between hosts are those of MeshNet.Messages");

    /// <exception cref="NotSupportedException">Always.</exception>
    public override object FromBinary(byte[] bytes, Type type) =>
        throw new NotSupportedException($"deserialization by type name is not supported ({type})");
}
