using Akka.Serialization;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// Serializes the messages between admin systems, and no others. A manifest never changes its meaning: a later version appends fields, which this one skips, or uses a
/// new manifest, which this one rejects.
/// </summary>
public sealed class HostSerializer(ExtendedActorSystem system) : SerializerWithStringManifest(system)
{
    private const string Question = "question";
    private const string Answer = "answer";
    private const string Events = "events";

    /// <summary>Akka reserves identifiers below 100.</summary>
    public override int Identifier => 7947;

    public override string Manifest(object o) => o switch
    {
        HostQuestion => Question,
        HostAnswer => Answer,
        JournalBatch => Events,
        _ => throw Unknown(o.GetType().Name),
    };

    public override byte[] ToBinary(object obj) => obj switch
    {
        HostQuestion question => question.Encode(),
        HostAnswer answer => answer.Encode(),
        JournalBatch batch => batch.Encode(),
        _ => throw Unknown(obj.GetType().Name),
    };

    public override object FromBinary(byte[] bytes, string manifest) => manifest switch
    {
        Question => HostQuestion.Decode(bytes),
        Answer => HostAnswer.Decode(bytes),
        Events => JournalBatch.Decode(bytes),
        _ => throw Unknown(manifest),
    };

    private static NotSupportedException Unknown(string what) => new($"{what} is not an admin message that this version supports");
}
