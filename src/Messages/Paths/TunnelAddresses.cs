namespace MeshNet.Messages;

/// <summary>
/// A host's two addresses on its WireGuard device. WireGuard ties an address to one peer, for sending and for receiving. With separate addresses for the two, a host can
/// hand its packets for another to a relay, or stop doing so, while it accepts that host's packets on both paths.
/// </summary>
/// <param name="Source">What it sends from. It always belongs to its own peer entry.</param>
/// <param name="Destination">What others send to. It belongs to the peer entry of the next hop.</param>
public sealed record TunnelAddresses(IPAddress Source, IPAddress Destination)
{
    /// <summary>Reserved (RFC 1112), so no host has an underlay address in it. It exists only in the tunnel's namespace.</summary>
    public static readonly IPNetwork Sources = ReservedRange.Hosts;

    /// <inheritdoc cref="Sources"/>
    public static readonly IPNetwork Destinations = ReservedRange.TunnelDestinations;

    /// <summary>Leaves out the last address, which is the broadcast address.</summary>
    private const uint Numbers = (1U << 27) - 1;

    public static bool Contains(IPAddress address) => Sources.Contains(address) || Destinations.Contains(address);

    /// <summary>Derives them from the ids. Of two hosts with the same number, the later takes the next, which all hosts work out alike.</summary>
    /// <param name="hosts">In order.</param>
    public static SortedDictionary<NodeId, TunnelAddresses> Assign(IEnumerable<NodeId> hosts) => Number(hosts, Numbers, number =>
        new TunnelAddresses(Ipv4.ToAddress(Ipv4.ToUnit(Sources.BaseAddress) + number), Ipv4.ToAddress(Ipv4.ToUnit(Destinations.BaseAddress) + number)));

    /// <summary>Gives each host a number below <paramref name="numbers"/>, which must exceed the count of hosts.</summary>
    internal static SortedDictionary<NodeId, T> Number<T>(IEnumerable<NodeId> hosts, uint numbers, Func<uint, T> make)
    {
        SortedDictionary<NodeId, T> assigned = [];
        HashSet<uint> taken = [];
        foreach (NodeId host in hosts)
        {
            uint number = (uint)(host.Value % numbers);
            while (!taken.Add(number))
            {
                number = (number + 1) % numbers;
            }

            assigned[host] = make(number);
        }

        return assigned;
    }
}
