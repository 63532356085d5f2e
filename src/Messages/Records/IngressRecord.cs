namespace MeshNet.Messages;

/// <summary>The ingress ports that a host has opened. Other hosts forward traffic that they cannot serve only to these.</summary>
public sealed record IngressRecord(ImmutableArray<PortRange> Open)
{
    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Varint((ulong)Open.Length);
        foreach (PortRange port in Open)
        {
            port.Write(writer);
        }

        return writer.ToArray();
    }

    public static IngressRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(PortRange.ReadAll(ref reader));
    }
}
