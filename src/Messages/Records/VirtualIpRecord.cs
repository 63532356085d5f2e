namespace MeshNet.Messages;

/// <summary>
/// A service's virtual IP. The address is in no host's block, so no host of any version can give it to a container. The
/// record stays valid after its writer has left or was removed (docs/internals/design/dns.md).
/// </summary>
/// <param name="Name">The service's name, in lower case.</param>
/// <param name="Lamport">Of several records for one name, DNS answers with the one that has the smallest.</param>
/// <param name="BlockVersion">The version with which the address left its block (R3).</param>
/// <param name="IsRetired">No host may use it any more. The writer takes it back once all hosts know that.</param>
public sealed record VirtualIpRecord(string Name, uint Address, ulong Lamport, ulong BlockVersion, bool IsRetired)
{
    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Name);
        writer.UInt32(Address);
        writer.Varint(Lamport);
        writer.Varint(BlockVersion);
        writer.Boolean(IsRetired);
        return writer.ToArray();
    }

    public static VirtualIpRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        return new(reader.Text(), reader.UInt32(), reader.Varint(), reader.Varint(), reader.Boolean());
    }
}
