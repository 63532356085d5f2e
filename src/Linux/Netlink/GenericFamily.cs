using static MeshNet.Linux.Interop.GenericConstants;

namespace MeshNet.Linux.Netlink;

/// <summary>Resolves a generic netlink family's name to the id that its messages use.</summary>
internal static class GenericFamily
{
    /// <summary>The lookup makes the kernel load the family's module, if it has one.</summary>
    /// <exception cref="NetlinkException">ENOENT: this kernel has no such family.</exception>
    public static ushort Find(NetlinkSocket socket, string name)
    {
        NetlinkWriter request = new();
        using (request.Message(GENL_ID_CTRL, 0))
        {
            request.Structure(new GenericHeader { Command = CTRL_CMD_GETFAMILY, Version = 1 });
            request.Attribute(CTRL_ATTR_FAMILY_NAME, name);
        }

        return socket.Get<ushort>(request, $"find the netlink family {name}", TryRead);
    }

    private static bool TryRead(in NetlinkMessage message, out ushort id)
    {
        id = 0;
        foreach (NetlinkAttribute attribute in message.AttributesAfter<GenericHeader>())
        {
            id = attribute.Type == CTRL_ATTR_FAMILY_ID ? attribute.As<ushort>() : id;
        }

        return id != 0;
    }
}

/// <summary>struct genlmsghdr.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct GenericHeader
{
    public byte Command;
    public byte Version;
    public ushort Reserved;
}
