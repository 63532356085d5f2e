using MeshNet.Linux.Namespaces;
using static MeshNet.Linux.Interop.NamespaceConstants;
using static MeshNet.Linux.Interop.NetlinkConstants;

namespace MeshNet.Linux.Links;

/// <summary>Queries the ids (nsids) that one namespace has for others (ip-netns(8), <c>list-id</c>).</summary>
public sealed class NamespaceOperations(NetlinkSocket socket)
{
    /// <summary>The nsid by which links refer to another namespace (<see cref="Links.Link.PeerNamespaceId"/>); null until one does.</summary>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public int? Find(NetworkNamespace other)
    {
        ArgumentNullException.ThrowIfNull(other);
        NetlinkWriter request = new();
        using (request.Message(RTM_GETNSID, 0))
        {
            request.Structure(new NamespaceHeader());
            request.Attribute(NETNSA_FD, other.DescriptorNumber);
        }

        int id = socket.Get<int>(request, $"get the nsid of {other.Description}", TryRead);
        GC.KeepAlive(other);
        return id < 0 ? null : id;
    }

    private static bool TryRead(in NetlinkMessage message, out int id)
    {
        id = -1;
        if (message.Type != RTM_NEWNSID)
        {
            return false;
        }

        foreach (NetlinkAttribute attribute in message.AttributesAfter<NamespaceHeader>())
        {
            id = attribute.Type == NETNSA_NSID ? attribute.AsInt32() : id;
        }

        return true;
    }
}

/// <summary>struct rtgenmsg.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct NamespaceHeader
{
    public byte Family;
}
