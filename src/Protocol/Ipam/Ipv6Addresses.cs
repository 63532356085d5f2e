using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Networks;
using MeshNet.Protocol.Ownership;

namespace MeshNet.Protocol.Ipam;

/// <summary>IPv6 addresses for this host's containers: each goes with the IPv4 address that the container has on the same network.</summary>
public sealed class Ipv6Addresses(MeshContext context, NetworkService networks)
{
    /// <summary>
    /// IpamDriver.RequestAddress for IPv6. dockerd makes one endpoint of a network at a time and asks for its IPv4 address first, so this
    /// one goes with what was reserved last. <see cref="EndpointService"/> checks the pair.
    /// </summary>
    public void Request(long request, RequestIpv6Address asked)
    {
        NetworkView? network = context.Table.Networks.FirstOrDefault(found => found.Record.Ipv6 == asked.Subnet && networks.IsBound(found.Id));
        if (network is null && asked.Address is { } auxiliary)
        {
            // Docker takes a network's auxiliary addresses before it makes the network, which is then refused.
            context.Outbox.Reply(request, new Ipv6AddressGranted(auxiliary));
        }
        else if (network is null)
        {
            context.Outbox.Refuse(request, $"{asked.Subnet} is the subnet of none of meshnet's networks, and those of other drivers get only IPv4 addresses from it");
        }
        else if (LastReserved(network.Id) is not { } address)
        {
            context.Outbox.Refuse(request, $"the reservation of the container's IPv4 address in {network.Title} has expired: try again");
        }
        else if (asked.Address is { } wanted && Mismatch(network.Record, address, wanted) is { } refusal)
        {
            context.Outbox.Refuse(request, refusal);
        }
        else
        {
            context.Outbox.Reply(request, new Ipv6AddressGranted(network.Record.Ipv6Of(address)!));
        }
    }

    /// <summary>The network may wait for its name still: whoever asks it for a place waits with it.</summary>
    public void ConcurrencyLimit(long request, GetIpv6Places asked)
    {
        NetworkRecord? Carrying(NetworkBinding binding) => binding.Draft ?? context.Table.Network(binding.Network)?.Record;
        NetworkBinding? alone = networks.Bound.FirstOrDefault(bound => Carrying(bound) is { HasIpv4: false } record && record.Ipv6 == asked.Subnet);
        context.Outbox.Reply(request, new Ipv6Places(alone is null ? "" : new PoolName(alone.Network, asked.Subnet.ConcurrencyLimit).ToString()));
    }

    /// <summary>Why an IPv6 address does not go with an IPv4 address, as a sentence that says what to do; null when it does.</summary>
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
            ? $"address {wanted} goes with {Ipv4.ToText(other)}: add --ip {Ipv4.ToText(other)}, or leave out --ip6"
            : $"address {wanted} goes with no address of {string.Join(", ", record.Ipv4Texts)}: leave out --ip6, or choose --ip A.B.C.D of that subnet and get its counterpart";
    }

    private uint? LastReserved(NetworkId network) => context.Allocators.Find(network)?.States
        .Where(entry => entry.Value.Phase == AddressPhase.Reserved)
        .OrderByDescending(entry => entry.Value.Until)
        .Select(entry => (uint?)entry.Key)
        .FirstOrDefault();
}
