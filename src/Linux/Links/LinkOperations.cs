using static MeshNet.Linux.Interop.LinkConstants;
using static MeshNet.Linux.Interop.NetlinkConstants;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Links;

/// <summary>Lists, creates, changes and deletes links in a socket's namespace.</summary>
/// <exception cref="NetlinkException">From every operation, when the kernel refuses.</exception>
public sealed class LinkOperations(NetlinkSocket socket)
{
    /// <summary>The link group used for batch deletion: the kernel deletes a group at the cost of one link.</summary>
    private const uint DeletionGroup = LinkMark.DeletionGroup;

    public IReadOnlyList<Link> List() => List(_ => { });

    /// <summary>The kernel filters, so the veths of hundreds of containers cost next to nothing.</summary>
    public IEnumerable<Link> ListOfKind(string kind)
    {
        // It ignores the filter while the kind's module is not loaded.
        return List(WriteFilter).Where(link => link.Kind == kind);

        void WriteFilter(NetlinkWriter request)
        {
            using (request.Nested(IFLA_LINKINFO))
            {
                request.Attribute(IFLA_INFO_KIND, kind);
            }
        }
    }

    public IReadOnlyList<Link> ListPorts(int master) => List(request => request.Attribute(IFLA_MASTER, master));

    private List<Link> List(Action<NetlinkWriter> writeFilter)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETLINK, 0))
        {
            request.Structure(new LinkHeader());
            request.Attribute(IFLA_EXT_MASK, RTEXT_FILTER_SKIP_STATS);
            writeFilter(request);
        }

        return socket.Dump<Link>(request, "list links", LinkCodec.TryRead);
    }

    /// <summary>Null when there is no link of that name.</summary>
    public Link? Find(string name)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETLINK, 0))
        {
            request.Structure(new LinkHeader());
            request.Attribute(IFLA_IFNAME, CheckName(name));
        }
        return Find(request, $"get link {name}");
    }

    /// <summary>Null when there is no link of that index.</summary>
    public Link? Find(int index)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_GETLINK, 0))
        {
            request.Structure(new LinkHeader { Index = index });
        }

        return Find(request, $"get link {index}");
    }

    public Link Get(string name) => Find(name) ?? throw new NetlinkException($"get link {name}", ENODEV);

    /// <summary>Makes a bridge without multicast snooping, which without a querier only delays what an overlay floods on purpose.</summary>
    public void CreateBridge(NewLink bridge)
    {
        ArgumentNullException.ThrowIfNull(bridge);
        Create(bridge, "bridge", masterIndex: null, request => request.Attribute(IFLA_BR_MCAST_SNOOPING, false));
    }

    /// <summary>Enables IGMP/MLD snooping and the querier on a bridge, and makes one port a multicast router port, which gets all groups.</summary>
    public void Snoop(int bridgeIndex, int portIndex)
    {
        NetlinkWriter bridge = new();
        using (bridge.Message(RTM_NEWLINK, 0))
        {
            bridge.Structure(new LinkHeader { Index = bridgeIndex });
            using (bridge.Nested(IFLA_LINKINFO))
            {
                bridge.Attribute(IFLA_INFO_KIND, "bridge");
                using (bridge.Nested(IFLA_INFO_DATA))
                {
                    bridge.Attribute(IFLA_BR_MCAST_SNOOPING, true);
                    bridge.Attribute(IFLA_BR_MCAST_QUERIER, true);
                }
            }
        }

        socket.Execute(bridge, $"set link {bridgeIndex} mcast_snooping on, mcast_querier on");
        NetlinkWriter port = new();
        using (port.Message(RTM_NEWLINK, 0))
        {
            port.Structure(new LinkHeader { Index = portIndex });
            using (port.Nested(IFLA_LINKINFO))
            {
                port.Attribute(IFLA_INFO_SLAVE_KIND, "bridge");
                using (port.Nested(IFLA_INFO_SLAVE_DATA))
                {
                    port.Attribute(IFLA_BRPORT_MULTICAST_ROUTER, MDB_RTR_TYPE_PERM);
                }
            }
        }

        socket.Execute(port, $"set port {portIndex} mcast_router {MDB_RTR_TYPE_PERM}");
    }

    /// <summary>Makes a VXLAN. Its VNI must be free on the UDP port in the socket's namespace, wherever the device itself is.</summary>
    public void CreateVxlan(NewLink vxlan, VxlanSettings settings)
    {
        ArgumentNullException.ThrowIfNull(vxlan);
        ArgumentNullException.ThrowIfNull(settings);
        Create(vxlan, "vxlan", masterIndex: null, request => VxlanCodec.Write(request, settings));
    }

    /// <summary>Makes a WireGuard device, without a key and down. Its UDP socket stays in the socket's namespace, wherever the device itself is.</summary>
    public void CreateWireGuard(NewLink device)
    {
        ArgumentNullException.ThrowIfNull(device);
        Create(device, "wireguard", masterIndex: null, _ => { });
    }

    /// <summary>Changes a VXLAN's local address within the same family. Everything else is kept, including its FDB and neighbours.</summary>
    public void MoveVxlan(int index, uint vni, IPAddress local)
    {
        ArgumentNullException.ThrowIfNull(local);
        NetlinkWriter request = new();
        using (request.Message(RTM_NEWLINK, 0))
        {
            request.Structure(new LinkHeader { Index = index });
            using (request.Nested(IFLA_LINKINFO))
            {
                request.Attribute(IFLA_INFO_KIND, "vxlan");
                using (request.Nested(IFLA_INFO_DATA))
                {
                    request.Attribute(IFLA_VXLAN_ID, vni);
                    request.Attribute(local.AddressFamily == AddressFamily.InterNetworkV6 ? IFLA_VXLAN_LOCAL6 : IFLA_VXLAN_LOCAL, local);
                }
            }
        }

        socket.Execute(request, $"set link {index} local {local}");
    }

    /// <summary>Makes both ends of a veth, each in its own namespace, with one message.</summary>
    public void CreateVeth(NewVeth veth)
    {
        ArgumentNullException.ThrowIfNull(veth);
        Create(veth, "veth", veth.MasterIndex, request =>
        {
            using (request.Nested(VETH_INFO_PEER))
            {
                WriteTemplate(request, veth.Peer, up: false);
            }
        });
        GC.KeepAlive(veth.Peer.Namespace);
    }

    public void Set(int index, LinkChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        NetlinkWriter request = new();
        WriteChange(request, index, change);
        socket.Execute(request, $"set link {index} {change}");
        GC.KeepAlive(change.Namespace);
    }

    /// <summary>Gives a link an additional name, by which it can also be found. It may be up to 127 bytes long. Since Linux 5.5.</summary>
    public void AddAlternativeName(int index, string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        NetlinkWriter request = new();
        using (request.Message(RTM_NEWLINKPROP, NLM_F_CREATE | NLM_F_EXCL))
        {
            request.Structure(new LinkHeader { Index = index });
            using (request.Nested(IFLA_PROP_LIST))
            {
                request.Attribute(IFLA_ALT_IFNAME, name);
            }
        }
        socket.Execute(request, $"add the alternative name {name} to link {index}");
    }

    /// <summary>Deletes a link; false if there was none. A veth takes 16 ms: the kernel waits for an RCU grace period.</summary>
    public bool Delete(int index)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_DELLINK, 0))
        {
            request.Structure(new LinkHeader { Index = index });
        }

        return Delete(request, $"delete link {index}");
    }

    /// <inheritdoc cref="Delete(int)"/>
    public bool Delete(string name)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_DELLINK, 0))
        {
            request.Structure(new LinkHeader());
            request.Attribute(IFLA_IFNAME, CheckName(name));
        }
        return Delete(request, $"delete link {name}");
    }

    /// <summary>Deletes any number of links in the time of one. Links that are already gone are skipped.</summary>
    public void DeleteAll(IEnumerable<int> indices)
    {
        List<BatchFailure<int>> failures = socket.ExecuteBatch(
            indices,
            (request, index) => WriteChange(request, index, new LinkChange { Group = DeletionGroup }),
            index => $"mark link {index} for deletion");
        BatchFailure<int>? failure = failures.Find(failure => failure.Error.Errno != ENODEV);
        if (failure is not null)
        {
            throw failure.Error;
        }

        NetlinkWriter request = new();
        using (request.Message(RTM_DELLINK, 0))
        {
            request.Structure(new LinkHeader());
            request.Attribute(IFLA_GROUP, DeletionGroup);
        }
        Delete(request, "delete marked links");
    }

    private void Create(NewLink link, string kind, int? masterIndex, Action<NetlinkWriter> writeData)
    {
        NetlinkWriter request = new();
        using (request.Message(RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL))
        {
            WriteTemplate(request, link, link.Up);
            if (masterIndex is { } master)
            {
                request.Attribute(IFLA_MASTER, master);
            }

            using (request.Nested(IFLA_LINKINFO))
            {
                request.Attribute(IFLA_INFO_KIND, kind);
                using (request.Nested(IFLA_INFO_DATA))
                {
                    writeData(request);
                }
            }
        }
        socket.Execute(request, $"create {kind} {link.Name}");
        GC.KeepAlive(link.Namespace);
    }

    private static void WriteTemplate(NetlinkWriter request, LinkTemplate link, bool up)
    {
        request.Structure(new LinkHeader { Flags = up ? IFF_UP : 0, Change = up ? IFF_UP : 0 });
        request.Attribute(IFLA_IFNAME, CheckName(link.Name));
        if (link.Mtu is { } mtu)
        {
            request.Attribute(IFLA_MTU, mtu);
        }

        if (link.Mac is { } mac)
        {
            request.Attribute(IFLA_ADDRESS, mac);
        }

        if (link.Group != 0)
        {
            request.Attribute(IFLA_GROUP, link.Group);
        }

        if (link.Namespace is { } target)
        {
            request.Attribute(IFLA_NET_NS_FD, target.DescriptorNumber);
        }
    }

    private static void WriteChange(NetlinkWriter request, int index, LinkChange change)
    {
        // RTM_NEWLINK without NLM_F_CREATE is what ip-link sends; RTM_SETLINK is for bridge ports only on some drivers.
        using (request.Message(RTM_NEWLINK, 0))
        {
            request.Structure(new LinkHeader
            {
                Index = index,
                Flags = change.Up == true ? IFF_UP : 0,
                Change = change.Up is null ? 0 : IFF_UP,
            });
            if (change.Mtu is { } mtu)
            {
                request.Attribute(IFLA_MTU, mtu);
            }

            if (change.Mac is { } mac)
            {
                request.Attribute(IFLA_ADDRESS, mac);
            }

            if (change.MasterIndex is { } master)
            {
                request.Attribute(IFLA_MASTER, master);
            }

            if (change.Alias is { } alias)
            {
                request.Attribute(IFLA_IFALIAS, alias);
            }

            if (change.Group is { } group)
            {
                request.Attribute(IFLA_GROUP, group);
            }

            if (change.Namespace is { } target)
            {
                request.Attribute(IFLA_NET_NS_FD, target.DescriptorNumber);
            }

            if (change.Isolated is not null || change.Hairpin is not null)
            {
                WritePortFlags(request, change);
            }
        }
    }

    private static void WritePortFlags(NetlinkWriter request, LinkChange change)
    {
        using (request.Nested(IFLA_LINKINFO))
        {
            request.Attribute(IFLA_INFO_SLAVE_KIND, "bridge");
            using (request.Nested(IFLA_INFO_SLAVE_DATA))
            {
                if (change.Isolated is { } isIsolated)
                {
                    request.Attribute(IFLA_BRPORT_ISOLATED, isIsolated);
                }

                if (change.Hairpin is { } isHairpin)
                {
                    request.Attribute(IFLA_BRPORT_MODE, isHairpin);
                }
            }
        }
    }

    private Link? Find(NetlinkWriter request, string operation)
    {
        try
        {
            return socket.Get<Link>(request, operation, LinkCodec.TryRead);
        }
        catch (NetlinkException exception) when (exception.Errno == ENODEV)
        {
            return null;
        }
    }

    private bool Delete(NetlinkWriter request, string operation)
    {
        try
        {
            socket.Execute(request, operation);
            return true;
        }
        catch (NetlinkException exception) when (exception.Errno == ENODEV)
        {
            return false;
        }
    }

    /// <summary>The kernel would truncate a longer name in some messages and return ERANGE in others.</summary>
    private static string CheckName(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        if (System.Text.Encoding.UTF8.GetByteCount(name) > LinkTemplate.NameLengthMax)
        {
            throw new ArgumentException($"'{name}' is too long for a link name: the limit is {LinkTemplate.NameLengthMax} bytes.", nameof(name));
        }

        return name;
    }
}
