namespace MeshNet.Protocol.Edges;

/// <summary>The addresses inside an edge's tunnel. Installed files have them, so they must never change.</summary>
public static class EdgeAddresses
{
    private const uint HostsOffset = 0x100;
    private const uint ChecksumsOffset = 0x1_0000;
    private const uint ChecksumPrime = 65_521;

    public static IPAddress Server => At(1);

    /// <summary>The server forwards a ping to this address back to its sender, as it would a visitor.</summary>
    public static IPAddress Loop => At(2);

    /// <summary>The server answers here if its file has <see cref="Loop"/>, which those of 0.5.0 lack.</summary>
    public static IPAddress HasLoop => At(3);

    public static IPAddress Of(EdgeHost host) => At(HostsOffset + host.Number);

    /// <summary>
    /// An address that ends in a checksum of the file's hosts. Only that file's nftables rules make the server answer
    /// there, so a ping shows that they are loaded.
    /// </summary>
    public static IPAddress OfFile(EdgeRecord edge) => At(ChecksumsOffset + edge.Hosts
        .SelectMany(host => host.Key.Bytes.ToArray().Append(host.Number))
        .Aggregate(0U, (sum, next) => ((sum << 8) + next) % ChecksumPrime));

    private static IPAddress At(uint offset) =>
        Ipv4.ToAddress(Ipv4.ToUnit(ReservedRange.EdgeTunnel.BaseAddress) + offset);
}
