using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;

namespace MeshNet.Messages;

/// <summary>What the operator has decided about a service's containers. The latest one for a service counts.</summary>
/// <param name="Service">A <see cref="ListedService.Title"/>.</param>
public sealed record ServiceChoice(string Service, ulong Lamport, ServiceUse Use)
{
    /// <summary>For <see cref="ServiceUse.Host"/>: the host whose containers every client uses.</summary>
    public NodeId Host { get; init; }

    /// <summary>That host's name, for messages after it has left.</summary>
    public string HostName { get; init; } = "";

    /// <summary>How often the choice has passed to a new id of its host, which is no new decision.</summary>
    public ulong Revision { get; init; }

    /// <summary>The stamp of the last <c>meshnet service forget</c>; 0 if there was none.</summary>
    public ulong ForgottenAt { get; init; }

    public RecordKey LogKey => KeyOf(Service);

    public static RecordKey KeyOf(string service)
    {
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(NameComparer.Fold(service)));
        return new(RecordKind.ServiceChoice, BinaryPrimitives.ReadUInt128BigEndian(hash), 0);
    }

    /// <summary>A total order, so that hosts agree on choices that were made in a partition.</summary>
    public bool Supersedes(ServiceChoice? other) => other switch
    {
        null => true,
        _ when Lamport != other.Lamport => Lamport > other.Lamport,
        _ when Revision != other.Revision => Revision > other.Revision,
        _ => Encode().AsSpan().SequenceCompareTo(other.Encode()) > 0,
    };

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Service);
        writer.Varint(Lamport);
        writer.Byte((byte)Use);
        writer.Node(Host);
        writer.Text(HostName);
        writer.Varint(Revision);
        writer.Varint(ForgottenAt);
        return writer.ToArray();
    }

    public static ServiceChoice Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Text(), reader.Varint(), (ServiceUse)reader.Byte())
        {
            Host = reader.Node(),
            HostName = reader.Text(),
            Revision = reader.Varint(),
            ForgottenAt = reader.Varint(),
        };
    }
}

/// <summary>Which of a service's containers its clients use.</summary>
public enum ServiceUse : byte
{
    /// <summary>The choice was dropped.</summary>
    Undecided = 0,

    Host = 1,

    /// <summary>They are replicas, even if they have data.</summary>
    All = 2,
}
