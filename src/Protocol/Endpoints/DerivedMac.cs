namespace MeshNet.Protocol.Endpoints;

/// <summary>
/// The MAC that a container has unless somebody asks for another. Peers remember for half a minute and longer which MAC an address has: a
/// container that comes back, or another one that gets the address, has to have the same. The replica tells tables whose it is (R10).
/// </summary>
public static class DerivedMac
{
    /// <summary>Docker's own habit: 02:42, then four bytes made of the address.</summary>
    private const ulong Prefix = 0x42_0000_0000;

    /// <summary>Different for each address of a network; those of two networks differ, since a container may be on both.</summary>
    public static MacAddress Of(NetworkId network, uint address) => MacAddress.LocallyAdministered(Prefix | (address ^ Fold(network.Value)));

    /// <summary>The only address of a network that gives this MAC, if one does.</summary>
    public static uint AddressOf(NetworkId network, MacAddress mac) => mac.LowerBits ^ Fold(network.Value);

    private static uint Fold(UInt128 id) => (uint)id ^ (uint)(id >> 32) ^ (uint)(id >> 64) ^ (uint)(id >> 96);
}
