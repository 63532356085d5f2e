using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Ipam;

/// <summary>IPv6 addresses for this host's containers: each is derived from the container's IPv4 address on the same network.</summary>
public sealed class Ipv6Addresses(MeshContext context, NetworkBindings bindings)
{
    /// <summary>
    /// IpamDriver.RequestAddress for IPv6. dockerd creates a network's endpoints one at a time and requests IPv4 first, so this address pairs with the last
    /// reservation. <see cref="EndpointService"/> checks the pair.
    /// </summary>
    public void Request(long request, RequestIpv6Address asked)
    {
        NetworkView? network = bindings.All.Where(bound => bindings.DefinitionOf(bound)?.Ipv6 == asked.Subnet)
            .Select(bound => context.Table.Network(bound.Network)).OfType<NetworkView>()
            .OrderBy(found => LastReserved(found.Id) is null).FirstOrDefault();
        if (network is null && asked.Address is { } auxiliary)
        {
            // Docker requests a network's auxiliary addresses before it creates the network, which is then refused.
            context.Outbox.Reply(request, new Ipv6AddressGranted(auxiliary));
        }
        else if (network is null)
        {
            context.Outbox.Refuse(
                request, $"{asked.Subnet} is not the subnet of a meshnet network, and other drivers' networks get only IPv4 addresses from meshnet", RefusalCode.Unsupported);
        }
        else if (LastReserved(network.Id) is not { } address)
        {
            context.Outbox.Refuse(request, $"the reservation of the container's IPv4 address in {network.Title} has expired: try again", RefusalCode.Expired);
        }
        else if (asked.Address is { } wanted && Mismatch(network.Record, address, wanted) is { } refusal)
        {
            context.Outbox.Refuse(request, refusal, RefusalCode.BadArgument);
        }
        else
        {
            context.Outbox.Reply(request, new Ipv6AddressGranted(network.Record.Ipv6Of(address)!));
        }
    }

    /// <summary>Returns the pool of an IPv6-only network. While the network waits for its name, so do allocations from it.</summary>
    public void FindOffsetPool(long request, GetIpv6OffsetPool asked)
    {
        NetworkBinding? alone = bindings.All.FirstOrDefault(bound => bindings.DefinitionOf(bound) is { HasIpv4: false } record && record.Ipv6 == asked.Subnet);
        context.Outbox.Reply(request, new Ipv6OffsetPool(alone is null ? "" : new PoolName(alone.Pool, asked.Subnet.Offsets).ToString()));
    }

    /// <summary>The error and remedy if an IPv6 address does not pair with an IPv4 address; null if it does.</summary>
    public static string? Mismatch(NetworkRecord record, uint address, IPAddress wanted)
    {
        if (record.Ipv6 is not { } subnet)
        {
            return $"the network carries only IPv4: leave out the address {wanted}";
        }

        if (wanted.Equals(record.Ipv6Of(address)))
        {
            return null;
        }

        return subnet.TryFind(wanted, record.Ipv4Subnets, out uint other) && !record.Ipv4Subnets.All.Any(part => other == part.Start || other == part.Last)
            ? $"address {wanted} is paired with {Ipv4.ToText(other)}: add --ip {Ipv4.ToText(other)}, or leave out --ip6"
            : $"address {wanted} pairs with no address of {string.Join(", ", record.Ipv4Texts)}: leave out --ip6, or choose --ip A.B.C.D of that subnet and get its counterpart";
    }

    private uint? LastReserved(NetworkId network) => context.Allocators.Find(network)?.States
        .Where(entry => entry.Value.Phase == AddressPhase.Reserved)
        .OrderByDescending(entry => entry.Value.Until)
        .Select(entry => (uint?)entry.Key)
        .FirstOrDefault();
}
