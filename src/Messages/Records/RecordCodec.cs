namespace MeshNet.Messages;

/// <summary>Maps each <see cref="RecordKind"/> to its decoder.</summary>
public static class RecordCodec
{
    /// <summary>Why a record cannot be decoded; null if it can, or if its kind is unknown to this version and only relayed.</summary>
    public static string? FindDamage(RecordKind kind, ReadOnlySpan<byte> value)
    {
        try
        {
            Decode(kind, value);
            return null;
        }
        catch (WireFormatException damage)
        {
            return damage.Message;
        }
    }

    private static object? Decode(RecordKind kind, ReadOnlySpan<byte> value) => kind switch
    {
        RecordKind.Head => LogHead.Decode(value),
        RecordKind.Node => NodeRecord.Decode(value),
        RecordKind.Network => NetworkRecord.Decode(value),
        RecordKind.NetworkClosing => NetworkClosing.Decode(value),
        RecordKind.Endpoint => EndpointRecord.Decode(value),
        RecordKind.Block => BlockRecord.Decode(value),
        RecordKind.Grant => GrantRecord.Decode(value),
        RecordKind.GrantTaken => GrantTaken.Decode(value),
        RecordKind.Leaving => LeavingRecord.Decode(value),
        RecordKind.HostSubnets => HostSubnetsRecord.Decode(value),
        RecordKind.Key => KeyRecord.Decode(value),
        RecordKind.Admission => AdmissionRecord.Decode(value),
        RecordKind.Ingress => IngressRecord.Decode(value),
        RecordKind.Bridges => BridgesRecord.Decode(value),
        RecordKind.Tunnel => TunnelRecord.Decode(value),
        RecordKind.Paths => PathsRecord.Decode(value),
        RecordKind.Encryption => EncryptionRecord.Decode(value),
        RecordKind.Epoch => EpochRecord.Decode(value),
        RecordKind.RemovalSeen => RemovalSeen.Decode(value),
        RecordKind.AssertedOff => AssertedOff.Decode(value),
        RecordKind.NetworkUse => NetworkUse.Decode(value),
        RecordKind.VirtualIp => VirtualIpRecord.Decode(value),
        RecordKind.Listening => ListeningRecord.Decode(value),
        RecordKind.Attributes => AttributesRecord.Decode(value),
        RecordKind.Edge => EdgeRecord.Decode(value),
        RecordKind.ServiceChoice => ServiceChoice.Decode(value),
        _ => null,
    };
}
