using System.Text;

namespace MeshNet.Protocol.Mesh;

/// <summary>The stored form of a quarantine (R9): one row with the reason, whose key says whether this machine is a clone.</summary>
public static class QuarantineRows
{
    private static ReadOnlySpan<byte> CloneKey => "clone"u8;

    /// <summary>Null unless this machine was found to be a clone, which stays silent in every start, even while the original is off.</summary>
    public static string? CloneReason(ReadBucket read) =>
        read(Buckets.Quarantine).Where(row => CloneKey.SequenceEqual(row.Key)).Select(row => Encoding.UTF8.GetString(row.Value)).FirstOrDefault();

    internal static string? Reason(ReadBucket read) => read(Buckets.Quarantine).Select(row => Encoding.UTF8.GetString(row.Value)).FirstOrDefault();

    internal static void Write(Outbox outbox, string reason, bool isClone) =>
        outbox.Write(Buckets.Quarantine, (isClone ? CloneKey : "reason"u8).ToArray(), Encoding.UTF8.GetBytes(reason));
}
