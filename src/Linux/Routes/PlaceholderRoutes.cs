using static MeshNet.Linux.Interop.NetlinkConstants;
using static MeshNet.Linux.Interop.RouteConstants;

namespace MeshNet.Linux.Routes;

/// <summary>
/// Routes that only keep Docker from giving a subnet to a new bridge: it avoids every on-link route of the main table.
/// They must not change where a packet goes (I11), so they have a type of service that no lookup asks for.
/// </summary>
public sealed class PlaceholderRoutes(NetlinkSocket socket)
{
    /// <summary>The kernel compares a route's whole byte with only the bits 0x1c of a packet's.</summary>
    private const byte UnmatchedTos = 0xfc;

    /// <exception cref="NetlinkException">The kernel refuses.</exception>
    public void Ensure(IReadOnlyCollection<IPNetwork> subnets, KernelResult result)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETROUTE, 0))
        {
            request.Structure(new RouteHeader { Family = RoutingFamily.IPv4 });
        }

        List<IPNetwork> present = socket.Dump<IPNetwork>(request, "list routes", TryRead);
        foreach (IPNetwork subnet in subnets.Except(present))
        {
            Execute(RTM_NEWROUTE, NLM_F_CREATE | NLM_F_EXCL, subnet, "add");
            result.Edited($"set the placeholder route {subnet}");
        }

        foreach (IPNetwork subnet in present.Except(subnets))
        {
            Execute(RTM_DELROUTE, 0, subnet, "delete");
            result.Edited($"removed the placeholder route {subnet}");
        }
    }

    private static bool TryRead(in NetlinkMessage message, out IPNetwork subnet)
    {
        subnet = default;
        RouteHeader header = message.Structure<RouteHeader>();
        if (header is not { Type: RTN_THROW, TypeOfService: UnmatchedTos, Protocol: RTPROT_MESHNET }
            || !RouteEcho.TryRead(message, out RouteEcho? route))
        {
            return false;
        }

        subnet = new(route.Destination, header.DestinationLength);
        return true;
    }

    private void Execute(ushort type, int flags, IPNetwork subnet, string verb)
    {
        NetlinkWriter request = new();
        using (request.Message(type, flags))
        {
            request.Structure(new RouteHeader
            {
                Family = RoutingFamily.IPv4,
                DestinationLength = (byte)subnet.PrefixLength,
                TypeOfService = UnmatchedTos,
                Table = (byte)RT_TABLE_MAIN,
                Protocol = RTPROT_MESHNET,
                Scope = RT_SCOPE_LINK,
                Type = RTN_THROW,
            });
            request.Attribute(RTA_DST, subnet.BaseAddress);
        }

        socket.Execute(request, $"{verb} the placeholder route {subnet}");
    }
}
