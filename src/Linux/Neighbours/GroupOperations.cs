using System.Diagnostics.CodeAnalysis;
using static MeshNet.Linux.Interop.GroupConstants;
using static MeshNet.Linux.Interop.NetlinkConstants;

namespace MeshNet.Linux.Neighbours;

/// <summary>Reads the multicast groups that a bridge has learned by IGMP and MLD snooping.</summary>
public sealed class GroupOperations(NetlinkSocket socket)
{
    /// <summary>The MACs of the groups that have a listener behind a port. Link-local groups are left out.</summary>
    /// <param name="bridgeIndex">The bridge. Its own memberships do not count.</param>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public ImmutableSortedSet<MacAddress> List(int bridgeIndex)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETMDB, 0))
        {
            request.Structure(new PortHeader { Family = RoutingFamily.Bridge });
        }

        return
        [
            .. socket.Dump<List<MulticastGroup>>(request, $"list multicast groups of link {bridgeIndex}", TryRead)
                .SelectMany(groups => groups)
                .Where(group => group.PortIndex != bridgeIndex)
                .Select(group => group.Mac),
        ];
    }

    internal static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out List<MulticastGroup> groups)
    {
        groups = [];
        foreach (NetlinkAttribute table in message.AttributesAfter<PortHeader>())
        {
            if (table.Type != MDBA_MDB)
            {
                continue;
            }

            foreach (NetlinkAttribute entry in table.Nested)
            {
                foreach (NetlinkAttribute information in entry.Nested)
                {
                    if (information.Type == MDBA_MDB_ENTRY_INFO && Read(information.As<GroupEntry>()) is { } group)
                    {
                        groups.Add(group);
                    }
                }
            }
        }

        return true;
    }

    /// <summary>Null for link-local groups, which are flooded anyway: 224.0.0.0/24 and ff02::/16.</summary>
    private static unsafe MulticastGroup? Read(GroupEntry entry)
    {
        byte* address = entry.Address;
        return (entry.Protocol == EtherTypeIPv4, entry.Protocol == EtherTypeIPv6) switch
        {
            (true, _) when (address[0], address[1], address[2]) != (224, 0, 0) =>
                new(entry.PortIndex, new MacAddress([0x01, 0x00, 0x5e, (byte)(address[1] & 0x7f), address[2], address[3]])),
            (_, true) when (address[1] & 0x0f) > 2 =>
                new(entry.PortIndex, new MacAddress([0x33, 0x33, address[12], address[13], address[14], address[15]])),
            _ => null,
        };
    }
}

/// <summary>A multicast group with a listener behind a bridge port.</summary>
/// <param name="Mac">The group's MAC (RFC 1112, 6.4; RFC 2464, 7).</param>
internal readonly record struct MulticastGroup(int PortIndex, MacAddress Mac);

/// <summary>struct br_port_msg.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct PortHeader
{
    public byte Family;
    public int LinkIndex;
}

/// <summary>struct br_mdb_entry.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct GroupEntry
{
    public int PortIndex;
    public byte State;
    public byte Flags;
    public ushort Vlan;
    public fixed byte Address[16];

    /// <summary>In network byte order.</summary>
    public ushort Protocol;
    public ushort Padding;
}
