using System.Diagnostics.CodeAnalysis;
using Tmds.Linux;
using static MeshNet.Linux.Interop.NetlinkConstants;
using static MeshNet.Linux.Interop.RouteConstants;

namespace MeshNet.Linux.Addresses;

/// <summary>Lists, adds and deletes the IP addresses of links.</summary>
/// <exception cref="NetlinkException">From every operation, when the kernel refuses.</exception>
public sealed class AddressOperations(NetlinkSocket socket)
{
    /// <summary>All addresses of the namespace, both families.</summary>
    public IReadOnlyList<InterfaceAddress> List() => List(new AddressHeader());

    /// <summary>Leaves out IPv6, in which every container's veth has an address.</summary>
    public IReadOnlyList<InterfaceAddress> ListIpv4() => List(new AddressHeader { Family = RoutingFamily.IPv4 });

    /// <summary>The kernel filters, so other links cost nothing. Empty if there is no such link.</summary>
    public IReadOnlyList<InterfaceAddress> ListOf(int link)
    {
        try
        {
            return List(new AddressHeader { LinkIndex = link });
        }
        catch (NetlinkException refusal) when (refusal.Errno == LibC.ENODEV)
        {
            return [];
        }
    }

    /// <summary>Adds an address that is usable at once: IPv6 duplicate address detection is skipped, since the mesh has allocated it.</summary>
    public void Add(InterfaceAddress address) =>
        Execute(RTM_NEWADDR, NLM_F_CREATE | NLM_F_EXCL, address, $"add address {address} to link {address?.LinkIndex}");

    public void Delete(InterfaceAddress address) =>
        Execute(RTM_DELADDR, 0, address, $"delete address {address} of link {address?.LinkIndex}");

    internal static void Write(NetlinkWriter request, ushort type, int flags, InterfaceAddress address)
    {
        bool isIPv6 = address.Address.AddressFamily == AddressFamily.InterNetworkV6;
        using (request.Message(type, flags))
        {
            request.Structure(new AddressHeader
            {
                Family = RoutingFamily.Of(address.Address),
                PrefixLength = (byte)address.PrefixLength,
                LinkIndex = address.LinkIndex,
            });
            request.Attribute(IFA_LOCAL, address.Address);
            request.Attribute(IFA_ADDRESS, address.Address);
            if (isIPv6)
            {
                request.Attribute(IFA_FLAGS, IFA_F_NODAD);
            }
            else if (address.PrefixLength < 31)
            {
                request.Attribute(IFA_BROADCAST, Broadcast(address));
            }
        }
    }

    internal static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out InterfaceAddress address)
    {
        address = null;
        if (message.Type != RTM_NEWADDR)
        {
            return false;
        }

        AddressHeader header = message.Structure<AddressHeader>();
        IPAddress? own = null, other = null;
        foreach (NetlinkAttribute attribute in message.AttributesAfter<AddressHeader>())
        {
            // On a point-to-point link IFA_ADDRESS is the peer's address; on other links IPv6 has no IFA_LOCAL.
            if (attribute.Type == IFA_LOCAL)
            {
                own = attribute.AsIPAddress();
            }
            else if (attribute.Type == IFA_ADDRESS)
            {
                other = attribute.AsIPAddress();
            }
        }
        if ((own ?? other) is not { } found)
        {
            return false;
        }

        address = new InterfaceAddress(header.LinkIndex, found, header.PrefixLength) { IsDynamic = (header.Flags & IFA_F_PERMANENT) == 0 };
        return true;
    }

    private List<InterfaceAddress> List(AddressHeader filter)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETADDR, 0))
        {
            request.Structure(filter);
        }

        return socket.Dump<InterfaceAddress>(request, "list addresses", TryRead);
    }

    private void Execute(ushort type, int flags, InterfaceAddress? address, string operation)
    {
        ArgumentNullException.ThrowIfNull(address);
        NetlinkWriter request = new();
        Write(request, type, flags, address);
        socket.Execute(request, operation);
    }

    private static IPAddress Broadcast(InterfaceAddress address)
    {
        byte[] bytes = address.Address.GetAddressBytes();
        for (int bit = address.PrefixLength; bit < 32; bit++)
        {
            bytes[bit / 8] |= (byte)(0x80 >> (bit % 8));
        }

        return new IPAddress(bytes);
    }
}
