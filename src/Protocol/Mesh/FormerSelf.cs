using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Mesh;

/// <summary>
/// The identity that a quarantined host has given up (R9). It is stored until its removal is settled.
/// </summary>
/// <param name="Successor">The host's new id.</param>
/// <param name="IsClone">The identity belongs to another machine, so this host takes nothing over.</param>
/// <param name="Contacts">Where to join; none if the host has joined with a token.</param>
public sealed record FormerSelf(NodeId Id, NodeId Successor, bool IsClone, ImmutableArray<IPEndPoint> Contacts)
{
    private static readonly byte[] s_key = "former"u8.ToArray();

    public static StoreWrite Deletion => new(Buckets.FormerSelf, s_key, null);

    /// <summary>This machine has its address. Otherwise it may be running, cut off from the mesh.</summary>
    public bool IsInPlace { get; init; }

    /// <summary>A join with a token erases the keys by which WireGuard clients and edges know a host.</summary>
    public bool HasKeys => !Contacts.IsEmpty;

    /// <summary>Its exported bridges, once it is asserted off.</summary>
    public ImmutableArray<ExportedBridge> Bridges { get; init; } = [];

    /// <summary>Its clients and exposures that are still to be taken over; null until it is asserted off.</summary>
    public ImmutableArray<OwnEndpoint>? Endpoints { get; init; }

    /// <summary>Null also for a row that an earlier version has left behind when the host left its mesh.</summary>
    public static FormerSelf? Read(ReadBucket read, NodeId self) => new DamagedRows(read, new Outbox())
        .Read(Buckets.FormerSelf)
        .Select(row => Decode(row.Value))
        .FirstOrDefault(former => former.Successor == self);

    /// <exception cref="WireFormatException">The row is damaged.</exception>
    public static FormerSelf Decode(ReadOnlySpan<byte> row)
    {
        WireReader reader = new(row);
        FormerSelf former = new(reader.Node(), reader.Node(), reader.Boolean(), []);
        for (int left = reader.Count(bytesEach: 1); left > 0; left--)
        {
            former = former with { Contacts = former.Contacts.Add(reader.SocketAddress()) };
        }

        former = former with { IsInPlace = reader.Boolean() };
        former = former with { Bridges = BridgesRecord.Decode(reader.Bytes().ToArray()).Bridges };
        bool isAssertedOff = reader.Boolean();
        List<OwnEndpoint> endpoints = [];
        while (!reader.AtEnd)
        {
            endpoints.Add(OwnEndpoint.Decode(reader.Endpoint(), reader.Bytes().ToArray()));
        }

        return isAssertedOff ? former with { Endpoints = [.. endpoints] } : former;
    }

    public StoreWrite ToRow()
    {
        WireWriter writer = new();
        writer.Node(Id);
        writer.Node(Successor);
        writer.Boolean(IsClone);
        writer.Varint((ulong)Contacts.Length);
        foreach (IPEndPoint contact in Contacts)
        {
            writer.SocketAddress(contact);
        }

        writer.Boolean(IsInPlace);
        writer.Bytes(new BridgesRecord(Bridges).Encode());
        writer.Boolean(Endpoints is not null);
        foreach (OwnEndpoint endpoint in Endpoints ?? [])
        {
            writer.Endpoint(endpoint.Id);
            writer.Bytes(endpoint.Encode());
        }

        return new(Buckets.FormerSelf, s_key, writer.ToArray());
    }
}
