using System.Threading.Channels;
using MeshNet.Linux.Addresses;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Neighbours;
using MeshNet.Linux.Routes;
using static MeshNet.Linux.Interop.NeighbourConstants;
using static MeshNet.Linux.Interop.NetlinkConstants;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Monitoring;

/// <summary>
/// Reports netlink events of a network namespace, such as a deleted link. Events queue in a bounded channel, then in the socket's buffer; when that overflows,
/// <see cref="NetworkEvent.EventsLost"/> is reported.
/// </summary>
public sealed class NetworkMonitor : IDisposable
{
    private const int ChannelCapacity = 256;

    private readonly Socket _socket;
    private readonly CancellationTokenSource _stop = new();
    private readonly Channel<NetworkEvent> _events = Channel.CreateBounded<NetworkEvent>(ChannelCapacity);

    private NetworkMonitor(Socket socket)
    {
        _socket = socket;
        ListenAsync(_stop.Token).ObserveLoop("the netlink monitor");
    }

    /// <summary>Completes when the monitor is disposed of, with an <see cref="IOException"/> if it could not go on.</summary>
    public ChannelReader<NetworkEvent> Events => _events.Reader;

    /// <param name="networkNamespace">The namespace to watch.</param>
    /// <param name="watchTables">Also report removed neighbour and FDB entries, and changes to bridges' multicast groups.</param>
    /// <param name="watchAddresses">Also report address changes, except for IPv6 link-local addresses.</param>
    public static NetworkMonitor Open(NetworkNamespace networkNamespace, bool watchTables = false, bool watchAddresses = false)
    {
        ArgumentNullException.ThrowIfNull(networkNamespace);
        using SafeDescriptor descriptor = networkNamespace.Run(() => NetlinkTransport.OpenDescriptor());
        NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, RTNLGRP_LINK);
        if (watchTables)
        {
            RemovalFilter.Attach(descriptor);
            NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, RTNLGRP_NEIGH);
            NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, RTNLGRP_MDB);
        }

        if (watchAddresses)
        {
            NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, RTNLGRP_IPV4_IFADDR);
            NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, RTNLGRP_IPV6_IFADDR);
        }

        return new NetworkMonitor(new Socket(new SafeSocketHandle(descriptor.Release(), ownsHandle: true)));
    }

    /// <summary>Reports routes, and links: the kernel does not report the routes that vanish with a link.</summary>
    /// <param name="networkNamespace">The namespace to watch.</param>
    /// <param name="watchIPv6">Also report IPv6 routes.</param>
    public static NetworkMonitor OpenForRoutes(NetworkNamespace networkNamespace, bool watchIPv6 = false)
    {
        ArgumentNullException.ThrowIfNull(networkNamespace);
        using SafeDescriptor descriptor = networkNamespace.Run(NetlinkTransport.OpenDescriptor);
        NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, RTNLGRP_IPV4_ROUTE);
        NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, RTNLGRP_IPV4_RULE);
        if (watchIPv6)
        {
            NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, RTNLGRP_IPV6_ROUTE);
        }

        NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, RTNLGRP_LINK);
        return new NetworkMonitor(new Socket(new SafeSocketHandle(descriptor.Release(), ownsHandle: true)));
    }

    /// <summary>Calls back, from any thread, when an IPv4 sysctl of a link has changed.</summary>
    /// <param name="isWatched">Selects links by their index, which is -1 for the settings of "all".</param>
    public static IDisposable WatchSettings(NetworkNamespace inside, Predicate<int> isWatched, Action changed)
    {
        NetworkMonitor monitor = OpenForSettings(inside);
        ListenAsync().ObserveLoop("the monitor of the links' settings");
        return monitor;

        async Task ListenAsync()
        {
            await foreach (NetworkEvent happened in monitor.Events.ReadAllAsync())
            {
                if (happened is not NetworkEvent.SettingChanged setting || isWatched(setting.LinkIndex))
                {
                    changed();
                }
            }
        }
    }

    private static NetworkMonitor OpenForSettings(NetworkNamespace networkNamespace)
    {
        using SafeDescriptor descriptor = networkNamespace.Run(NetlinkTransport.OpenDescriptor);
        NetlinkTransport.SetOption(descriptor, SOL_NETLINK, NETLINK_ADD_MEMBERSHIP, RTNLGRP_IPV4_NETCONF);
        return new NetworkMonitor(new Socket(new SafeSocketHandle(descriptor.Release(), ownsHandle: true)));
    }

    public void Dispose()
    {
        if (_stop.IsCancellationRequested)
        {
            return;
        }

        _stop.Cancel();
        _socket.Dispose();
        _stop.Dispose();
    }

    private async Task ListenAsync(CancellationToken stop)
    {
        Exception? failure = null;
        try
        {
            while (true)
            {
                foreach (NetworkEvent happened in await ReceiveAsync(stop))
                {
                    await _events.Writer.WriteAsync(happened, stop);
                }
            }
        }
        catch (Exception) when (stop.IsCancellationRequested)
        {
            // Whatever error the closed socket gives: we were asked to stop.
        }
        catch (Exception exception)
        {
            failure = new IOException($"the kernel's events can no longer be read: {exception.Message}", exception);
        }
        _events.Writer.Complete(failure);
    }

    private async Task<List<NetworkEvent>> ReceiveAsync(CancellationToken stop)
    {
        try
        {
            await NetlinkBuffer.WaitAsync(_socket, stop);
            return Parse(NetlinkBuffer.Read(_socket));
        }
        catch (SocketException exception) when (exception.SocketErrorCode == SocketError.NoBufferSpaceAvailable)
        {
            Drain();
            return [new NetworkEvent.EventsLost()];
        }
    }

    /// <summary>Empties the socket: after an overflow the kernel silently drops events until then, and a resync would miss them.</summary>
    private void Drain()
    {
        while (_socket.Poll(TimeSpan.Zero, SelectMode.SelectRead))
        {
            _ = NetlinkBuffer.Read(_socket);
        }
    }

    private static List<NetworkEvent> Parse(ReadOnlySpan<byte> datagram)
    {
        List<NetworkEvent> events = [];
        NetlinkReader reader = new(datagram);
        while (reader.TryRead(out NetlinkMessage message))
        {
            switch (message.Type)
            {
                // A bridge reports its ports with messages of its own family, which do not describe the link.
                case RTM_NEWLINK or RTM_DELLINK when message.Structure<LinkHeader>().Family == AF_UNSPEC:
                    LinkCodec.TryRead(message, out Link? link);
                    events.Add(message.Type == RTM_NEWLINK ? new NetworkEvent.LinkChanged(link!) : new NetworkEvent.LinkDeleted(link!));
                    break;
                case RTM_NEWRULE or RTM_DELRULE:
                case RTM_NEWROUTE or RTM_DELROUTE when !RouteCodec.IsOfEveryLink(message):
                    events.Add(new NetworkEvent.RoutesChanged());
                    break;
                case RTM_NEWADDR or RTM_DELADDR when !IsLinkLocal(message.Structure<AddressHeader>()):
                    events.Add(new NetworkEvent.AddressChanged());
                    break;
                case RTM_NEWMDB or RTM_DELMDB when GroupOperations.TryRead(message, out List<MulticastGroup>? groups) && groups.Count > 0:
                    events.Add(new NetworkEvent.GroupsChanged());
                    break;
                case RTM_NEWNETCONF:
                    events.Add(new NetworkEvent.SettingChanged(LinkOfSetting(message)));
                    break;
                case RTM_DELNEIGH when Removed(message) is { } removed:
                    events.Add(removed);
                    break;
            }
        }
        return events;
    }

    /// <summary>The message's header is an address family, padded to four bytes.</summary>
    private static int LinkOfSetting(in NetlinkMessage message)
    {
        foreach (NetlinkAttribute attribute in message.AttributesAfter<uint>())
        {
            if (attribute.Type == NETCONFA_IFINDEX)
            {
                return (int)attribute.AsUInt32();
            }
        }

        return 0;
    }

    /// <summary>Every container's link has such an address, fe80::…, for its whole lifetime.</summary>
    private static bool IsLinkLocal(AddressHeader header) => header.Family == AF_INET6 && header.Scope == RouteConstants.RT_SCOPE_LINK;

    /// <summary>Null for entries that a bridge learned and aged out.</summary>
    private static NetworkEvent? Removed(in NetlinkMessage message)
    {
        NeighbourHeader header = message.Structure<NeighbourHeader>();
        IPAddress? address = null;
        MacAddress? mac = null;
        foreach (NetlinkAttribute attribute in message.AttributesAfter<NeighbourHeader>())
        {
            switch (attribute.Type)
            {
                case NDA_DST: address = attribute.AsIPAddress(); break;
                case NDA_LLADDR: mac = attribute.AsMacAddress(); break;
            }
        }
        bool isFdb = header.Family == AF_BRIDGE;
        if (isFdb)
        {
            return mac is { } known && (header.Flags & NTF_SELF) != 0 ? new NetworkEvent.FdbEntryRemoved(header.LinkIndex, known) : null;
        }

        return address is null ? null : new NetworkEvent.NeighbourRemoved(header.LinkIndex, address);
    }
}
