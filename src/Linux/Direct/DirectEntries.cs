using MeshNet.Linux.FastPath;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Direct;

/// <summary>What the maps of a <see cref="DirectProgram"/> should hold.</summary>
internal static class DirectEntries
{
    /// <summary>The MACs of this host's containers, by their addresses.</summary>
    public static Dictionary<MappedAddress, FrameMac> Own(OverlayPlan plan)
    {
        Dictionary<MappedAddress, FrameMac> entries = [];
        foreach (EndpointVeth station in plan.Stations)
        {
            foreach (SubnetAddress own in station.Addresses)
            {
                entries[MappedAddress.Of(own.Address)] = FrameMac.Of(station.Mac);
            }
        }

        return entries;
    }

    /// <summary>The containers of those hosts whose MACs are known.</summary>
    public static Dictionary<MappedAddress, DirectMacs> Peers(OverlayPlan plan)
    {
        Dictionary<IPAddress, MacAddress> hosts = plan.Direct!.Hosts.ToDictionary(host => host.Vtep, host => host.Mac);
        Dictionary<MappedAddress, DirectMacs> entries = [];
        foreach (RemotePort remote in plan.Remotes.Where(remote => hosts.ContainsKey(remote.Vtep)))
        {
            foreach (IPAddress address in remote.Addresses)
            {
                entries[MappedAddress.Of(address)] = new(FrameMac.Of(hosts[remote.Vtep]), FrameMac.Of(plan.Direct.Mac), FrameMac.Of(remote.Mac));
            }
        }

        return entries;
    }
}

/// <summary>An IP address as <see cref="DirectProgram"/> looks for it: IPv4's are in ::ffff:0:0/96.</summary>
internal readonly record struct MappedAddress(ulong High, ulong Low)
{
    public static MappedAddress Of(IPAddress address) => MemoryMarshal.Read<MappedAddress>(address.MapToIPv6().GetAddressBytes());
}

/// <summary>A container of another host. The first two are what its packets have on the cable.</summary>
/// <param name="Host">The MAC of its host.</param>
/// <param name="Self">That of this host.</param>
/// <param name="Container">Its own.</param>
internal readonly record struct DirectMacs(FrameMac Host, FrameMac Self, FrameMac Container);
