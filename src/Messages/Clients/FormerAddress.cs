namespace MeshNet.Messages;

/// <summary>
/// What a client's configuration file still says about a removed network. The device goes on sending DNS queries to
/// that gateway, and some devices send all packets from their first address, so its host keeps accepting both.
/// </summary>
/// <param name="Address">The client's address in that network, of either family.</param>
/// <param name="Gateway">The network's gateway of the same family.</param>
public sealed record FormerAddress(IPAddress Address, IPAddress Gateway)
{
    private const int BytesMin = 8;

    public static IEnumerable<FormerAddress> In(NetworkRecord network, uint address) => network.AddressesOf(address)
        .Zip(network.AddressesOf(network.Gateway), (own, gateway) => new FormerAddress(own, gateway));

    internal static void WriteAll(WireWriter writer, ImmutableArray<FormerAddress> all)
    {
        writer.Varint((ulong)all.Length);
        foreach (FormerAddress former in all)
        {
            writer.Address(former.Address);
            writer.Address(former.Gateway);
        }
    }

    internal static ImmutableArray<FormerAddress> ReadAll(ref WireReader reader)
    {
        FormerAddress[] all = new FormerAddress[reader.AtEnd ? 0 : reader.Count(BytesMin)];
        for (int index = 0; index < all.Length; index++)
        {
            all[index] = new(reader.Address(), reader.Address());
        }

        return [.. all];
    }
}
