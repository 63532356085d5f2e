namespace MeshNet.Protocol.Ipam;

/// <summary>Addresses that a user reserves for use outside Docker (<c>--aux-address</c>).</summary>
internal static class AuxiliaryAddresses
{
    /// <summary>Why these auxiliary addresses cannot be kept, as a sentence; null when they can.</summary>
    public static string? FindFault(ProvisionalPool pool, ImmutableSortedDictionary<string, string> auxiliary)
    {
        SortedDictionary<uint, string> names = [];
        foreach ((string name, string text) in auxiliary)
        {
            string option = $"--aux-address {name}={text}";
            if (!Ipv4.TryParse(text, out uint address))
            {
                return $"{option} is not an IPv4 address{AddressText.Hint(text)}";
            }

            NetworkSubnet[] holding = [.. pool.Further.Prepend(new(pool.Subnet, pool.Gateway)).Where(part => part.Subnet.Contains(address))];
            if (holding is not [var subnet])
            {
                return $"{option} is outside of the subnet {string.Join(", ", pool.Subnets.All)}: choose an address in it";
            }

            if (subnet.Reserved.Contains(address))
            {
                return $"{option} is the {(address == subnet.Gateway ? "gateway" : "first or the last address")} of {subnet.Subnet}: choose another address";
            }

            if (!names.TryAdd(address, name))
            {
                return $"{option} is the address of --aux-address {names[address]} as well: each name needs one of its own";
            }
        }

        return null;
    }
}
