using System.Diagnostics.CodeAnalysis;
using static MeshNet.Linux.Interop.NeighbourConstants;
using static MeshNet.Linux.Interop.NetlinkConstants;

namespace MeshNet.Linux.Neighbours;

/// <summary>Reads and edits the forwarding database of a VXLAN device itself (not of the bridge that it is a port of).</summary>
public sealed class FdbOperations(NetlinkSocket socket)
{
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public IReadOnlyList<FdbEntry> List(int linkIndex)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETNEIGH, 0))
        {
            request.Structure(new NeighbourHeader { Family = RoutingFamily.Bridge, LinkIndex = linkIndex });
        }

        return socket.Dump(
            request,
            $"list fdb of link {linkIndex}",
            (in NetlinkMessage message, [MaybeNullWhen(false)] out FdbEntry entry) => TryRead(message, linkIndex, out entry));
    }

    /// <summary>Applies all edits, hundreds per system call, and returns those that the kernel refused.</summary>
    public IReadOnlyList<BatchFailure<FdbEdit>> Apply(int linkIndex, IEnumerable<FdbEdit> edits)
    {
        ArgumentNullException.ThrowIfNull(edits);
        return socket.ExecuteBatch(edits, (request, edit) => Write(request, linkIndex, edit), edit => edit.ToString());
    }

    /// <summary>
    /// Adds a static bridge FDB entry for each MAC, which lasts as long as its port. Learning is not enough: a container that moved from another host may stay
    /// silent for long. Idempotent.
    /// </summary>
    public IReadOnlyList<BatchFailure<PortMac>> Pin(IEnumerable<PortMac> portMacs)
    {
        ArgumentNullException.ThrowIfNull(portMacs);
        return socket.ExecuteBatch(portMacs, Write, portMac => portMac.ToString());
    }

    /// <summary>Removes the entries of <see cref="Pin"/>, unless the MAC has moved to another port.</summary>
    public IReadOnlyList<BatchFailure<PortMac>> Unpin(IEnumerable<PortMac> portMacs)
    {
        ArgumentNullException.ThrowIfNull(portMacs);
        return [.. socket.ExecuteBatch(portMacs, (request, portMac) => Write(request, EditKind.Delete, portMac), portMac => $"un{portMac}")
            .Where(failure => failure.Error.Errno != Tmds.Linux.LibC.ENOENT)];
    }

    /// <summary>The static bridge FDB entries of a port, without learned ones.</summary>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public IReadOnlyList<PortMac> ListPinned(int portIndex)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETNEIGH, 0))
        {
            request.Structure(new NeighbourHeader { Family = RoutingFamily.Bridge, LinkIndex = portIndex });
        }

        return socket.Dump(
            request,
            $"list static fdb entries of port {portIndex}",
            (in NetlinkMessage message, out PortMac portMac) => TryReadPinned(message, portIndex, out portMac));
    }

    private static bool TryReadPinned(in NetlinkMessage message, int portIndex, out PortMac portMac)
    {
        portMac = default;
        NeighbourHeader header = message.Structure<NeighbourHeader>();
        if (message.Type != RTM_NEWNEIGH || header.LinkIndex != portIndex || (header.Flags & NTF_SELF) != 0 || (header.State & NUD_NOARP) == 0)
        {
            return false;
        }

        foreach (NetlinkAttribute attribute in message.AttributesAfter<NeighbourHeader>())
        {
            if (attribute.Type == NDA_LLADDR)
            {
                portMac = new(portIndex, attribute.AsMacAddress()!.Value);
                return true;
            }
        }

        return false;
    }

    private static void Write(NetlinkWriter request, PortMac portMac) => Write(request, EditKind.Replace, portMac);

    private static void Write(NetlinkWriter request, EditKind kind, PortMac portMac)
    {
        using (request.Message(kind.ToMessageType(), kind.ToFlags()))
        {
            request.Structure(new NeighbourHeader
            {
                Family = RoutingFamily.Bridge,
                LinkIndex = portMac.PortIndex,
                State = NUD_NOARP,
                // Sticky, so that frames still in flight from the MAC's former host do not move the entry.
                Flags = NTF_MASTER | NTF_STICKY,
            });
            request.Attribute(NDA_LLADDR, portMac.Mac);
        }
    }

    internal static void Write(NetlinkWriter request, int linkIndex, in FdbEdit edit)
    {
        using (request.Message(edit.Kind.ToMessageType(), edit.Kind.ToFlags()))
        {
            request.Structure(new NeighbourHeader
            {
                Family = RoutingFamily.Bridge,
                LinkIndex = linkIndex,
                State = NUD_PERMANENT | NUD_NOARP,
                Flags = NTF_SELF,
            });
            request.Attribute(NDA_LLADDR, edit.Mac);
            if (edit.Vtep is { } vtep)
            {
                request.Attribute(NDA_DST, vtep);
            }
        }
    }

    internal static bool TryRead(in NetlinkMessage message, int linkIndex, [MaybeNullWhen(false)] out FdbEntry entry)
    {
        entry = null;
        if (message.Type != RTM_NEWNEIGH)
        {
            return false;
        }

        NeighbourHeader header = message.Structure<NeighbourHeader>();
        // The dump also has the bridge's own entries for this port: those without NTF_SELF.
        if (header.LinkIndex != linkIndex || header.Family != RoutingFamily.Bridge || (header.Flags & NTF_SELF) == 0)
        {
            return false;
        }

        IPAddress? vtep = null;
        MacAddress? mac = null;
        bool isPlain = true;
        foreach (NetlinkAttribute attribute in message.AttributesAfter<NeighbourHeader>())
        {
            switch (attribute.Type)
            {
                case NDA_DST: vtep = attribute.AsIPAddress(); break;
                case NDA_LLADDR: mac = attribute.AsMacAddress(); break;
                case NDA_PORT or NDA_VNI or NDA_IFINDEX or NDA_NH_ID: isPlain = false; break;
            }
        }
        if (mac is null)
        {
            return false;
        }

        entry = new FdbEntry(mac.Value, vtep, (header.State & NUD_PERMANENT) != 0, isPlain);
        return true;
    }
}
