using MeshNet.Linux.Links;

namespace MeshNet.Linux.Monitoring;

/// <summary>Something happened in a network namespace.</summary>
public closed record NetworkEvent
{
    private NetworkEvent()
    {
    }

    /// <summary>A link was made, or something about it changed.</summary>
    public sealed record LinkChanged(Link Link) : NetworkEvent;

    /// <summary>A link was deleted, or moved to another namespace.</summary>
    public sealed record LinkDeleted(Link Link) : NetworkEvent;

    /// <summary>An entry of a VXLAN's own FDB was removed, perhaps by us. Linux before 6.13 reports it twice.</summary>
    public sealed record FdbEntryRemoved(int LinkIndex, MacAddress Mac) : NetworkEvent;

    /// <summary>An entry of a link's neighbour table was removed, perhaps by ourselves.</summary>
    public sealed record NeighbourRemoved(int LinkIndex, IPAddress Address) : NetworkEvent;

    /// <summary>A listener joined or left a multicast group that is not link-local.</summary>
    public sealed record GroupsChanged : NetworkEvent;

    /// <summary>A route was made or removed, other than those that every link has for IPv6.</summary>
    public sealed record RoutesChanged : NetworkEvent;

    /// <summary>A link was given an address or lost one.</summary>
    public sealed record AddressChanged : NetworkEvent;

    /// <summary>An IPv4 sysctl of a link, such as rp_filter, has a new value.</summary>
    public sealed record SettingChanged(int LinkIndex) : NetworkEvent;

    /// <summary>The socket overflowed and events were lost: resync everything.</summary>
    public sealed record EventsLost : NetworkEvent;
}
