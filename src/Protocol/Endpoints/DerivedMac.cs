namespace MeshNet.Protocol.Endpoints;

/// <summary>
/// A container's default MAC, derived from its address. Peers cache ARP entries for 30 s or more, so a restarted container, or the next one with the address, needs
/// the same MAC. The replica decides which host its FDB entry points to (R10).
/// </summary>
public static class DerivedMac
{
    /// <summary>Docker's convention: 02:42, then four bytes derived from the address.</summary>
    private const ulong Prefix = 0x42_0000_0000;

    /// <summary>Different for each address of a network; those of two networks differ, since a container may be on both.</summary>
    public static MacAddress Of(NetworkId network, uint address) => MacAddress.LocallyAdministered(Prefix | (address ^ Fold(network.Value)));

    /// <summary>The only address of a network that gives this MAC, if one does.</summary>
    public static uint AddressOf(NetworkId network, MacAddress mac) => mac.LowerBits ^ Fold(network.Value);

    private static uint Fold(UInt128 id) => (uint)id ^ (uint)(id >> 32) ^ (uint)(id >> 64) ^ (uint)(id >> 96);
}
