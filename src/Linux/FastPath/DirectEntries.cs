namespace MeshNet.Linux.FastPath;

/// <summary>What the maps of a <see cref="DirectProgram"/> should hold.</summary>
internal static class DirectEntries
{
    /// <summary>The MACs of this host's containers, by their addresses.</summary>
    public static Dictionary<MappedAddress, FrameMac> Own(OverlayPlan plan)
    {
        Dictionary<MappedAddress, FrameMac> entries = [];
        foreach (OverlayLink endpoint in plan.Locals)
        {
            foreach (SubnetAddress own in plan.AddressesOf(endpoint.Address))
            {
                entries[MappedAddress.Of(own.Address)] = FrameMac.Of(endpoint.Mac);
            }
        }

        return entries;
    }

    /// <summary>The containers of remote hosts whose MAC is known.</summary>
    public static Dictionary<MappedAddress, DirectMacs> Peers(OverlayPlan plan)
    {
        Dictionary<IPAddress, MacAddress> hosts = plan.Direct!.PeerMacs();
        Dictionary<MappedAddress, DirectMacs> entries = [];
        foreach (RemoteEndpoint remote in plan.Remotes.Values.Where(remote => hosts.ContainsKey(remote.Vtep)))
        {
            foreach (SubnetAddress own in plan.AddressesOf(remote.Address))
            {
                entries[MappedAddress.Of(own.Address)] = new(FrameMac.Of(hosts[remote.Vtep]), FrameMac.Of(plan.Direct.Mac), FrameMac.Of(remote.Mac));
            }
        }

        return entries;
    }
}

/// <summary>An IP address as a map key of <see cref="DirectProgram"/>: IPv4 is mapped into ::ffff:0:0/96.</summary>
internal readonly record struct MappedAddress(ulong High, ulong Low)
{
    public static MappedAddress Of(IPAddress address) => MemoryMarshal.Read<MappedAddress>(address.MapToIPv6().GetAddressBytes());
}

/// <summary>The MACs for a remote container. The first two are used on the wire.</summary>
/// <param name="Host">The MAC of its host.</param>
/// <param name="Self">The MAC of this host.</param>
/// <param name="Container">The container's own MAC.</param>
internal readonly record struct DirectMacs(FrameMac Host, FrameMac Self, FrameMac Container);
