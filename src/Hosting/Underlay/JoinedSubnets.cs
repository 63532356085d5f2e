using MeshNet.Hosting.Addresses;
using MeshNet.Linux.Host;

namespace MeshNet.Hosting.Underlay;

/// <summary>Decides over which private subnet, if any, the operator joined this host (I12).</summary>
public static class JoinedSubnets
{
    /// <summary>
    /// A host that joins at a public address was joined over the internet, whatever LAN it is on. So was one that
    /// advertises an external address, unless its contact is a neighbour.
    /// </summary>
    /// <param name="contact">Null for an init.</param>
    public static ValueArray<IPNetwork> AtEntry(HostAddress own, IPAddress? contact, bool hasExternal)
    {
        IPNetwork subnet = SubnetOf(own);
        bool isChosen =
            contact is null || subnet.Contains(contact) || (LocalUnderlay.IsPrivate(contact) && !hasExternal);
        return isChosen && LocalUnderlay.IsPrivate(own.Address) ? [subnet] : [];
    }

    /// <summary>
    /// For a store of 0.6.0, which has the address of the join but not its subnet. The others reach a host that is not
    /// behind NAT at that address, so they were joined over it.
    /// </summary>
    /// <param name="contacts">The hosts that were given to <c>join</c>.</param>
    public static ValueArray<IPNetwork> Recall(
        LastUnderlay last, bool hasFounded, IEnumerable<SeedName> contacts, bool hasExternal)
    {
        IPAddress joined = last.Joined ?? last.Address;
        bool hasPrivateContact =
            contacts.Any(name => IPAddress.TryParse(name.Host, out IPAddress? at) && LocalUnderlay.IsPrivate(at));
        bool isChosen = hasFounded || hasPrivateContact || !(last.FollowsRoute || hasExternal);
        return isChosen ? Only(joined) : [];
    }

    /// <summary>Replaces an address that <see cref="Recall"/> gave by the subnet in which the host has it.</summary>
    public static ValueArray<IPNetwork> Widen(ValueArray<IPNetwork> subnets, HostAddress own)
    {
        IPNetwork subnet = SubnetOf(own);
        return subnets is [var only] && only == Whole(only.BaseAddress) && subnet.Contains(only.BaseAddress)
            ? [subnet]
            : subnets;
    }

    /// <returns>Empty for a public address.</returns>
    public static ValueArray<IPNetwork> Only(IPAddress address) =>
        LocalUnderlay.IsPrivate(address) ? [Whole(address)] : [];

    private static IPNetwork Whole(IPAddress address) => new(address, 8 * address.GetAddressBytes().Length);

    private static IPNetwork SubnetOf(HostAddress own) => new SubnetAddress(own.Address, own.PrefixLength).Subnet;
}
