using System.Text;

namespace MeshNet.Protocol.Mesh;

/// <summary>The stored form of a quarantine (R9): a row with the reason, whose key says what this machine is.</summary>
public static class QuarantineRows
{
    internal const string Clone = "clone";

    /// <summary>An old copy at the address that the mesh knows for it, so no other machine can be there.</summary>
    internal const string InPlace = "restored";

    internal const string Unknown = "reason";

    /// <summary>Null unless this machine was found to be a clone, which stays silent in every start, even while the original is off.</summary>
    public static string? CloneReason(ReadBucket read) => Find(read, Clone);

    /// <param name="reason">Null deletes the row.</param>
    public static StoreWrite CloneRow(string? reason) => new(
        Buckets.Quarantine, Encoding.UTF8.GetBytes(Clone), reason is null ? null : Encoding.UTF8.GetBytes(reason));

    internal static string? Reason(ReadBucket read) => read(Buckets.Quarantine).Select(row => Encoding.UTF8.GetString(row.Value)).FirstOrDefault();

    internal static string? Find(ReadBucket read, string kind) => read(Buckets.Quarantine)
        .Where(row => Encoding.UTF8.GetString(row.Key) == kind)
        .Select(row => Encoding.UTF8.GetString(row.Value))
        .FirstOrDefault();

    internal static void Write(Outbox outbox, string reason, string kind) =>
        outbox.Write(Buckets.Quarantine, Encoding.UTF8.GetBytes(kind), Encoding.UTF8.GetBytes(reason));
}
