using System.Diagnostics.CodeAnalysis;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using static MeshNet.Linux.Interop.WireGuardConstants;

namespace MeshNet.Linux.WireGuard;

/// <summary>The kernel's own WireGuard, in Linux since 5.6. Its devices outlive the daemon.</summary>
/// <param name="moduleIndex">The running kernel's modules.dep; null for the usual place.</param>
public sealed class KernelWireGuard(string? moduleIndex = null) : IWireGuard
{
    /// <summary>An attribute holds 64 KiB; a peer with its own three addresses takes 200 bytes, and a relay 28 more for each host behind it.</summary>
    private const int PeersInMessage = 128;

    private volatile bool _wasNeeded;
    private volatile bool _hasModule;

    public string Kind => WG_GENL_NAME;

    /// <summary>Asking the kernel loads the module. So until the first device is needed, it is enough that the module is installed.</summary>
    public string? FindError()
    {
        try
        {
            if (!_wasNeeded && (_hasModule = _hasModule || HasModule()))
            {
                return null;
            }

            using NetlinkSocket socket = NetlinkSocket.OpenGeneric();
            GenericFamily.Find(socket, WG_GENL_NAME);
            return null;
        }
        catch (IOException refusal)
        {
            return "this host's kernel has no WireGuard. Boot one that has it, as Linux has since 5.6 (try 'modprobe wireguard'), or install the program "
                + "wireguard-go, set meshnet.overlay.wireguard = go in /etc/meshnet/meshnet.conf, and restart the "
                + $"daemon ({refusal.Message})";
        }
    }

    public void Create(NetworkNamespace host, NewLink device)
    {
        _wasNeeded = true;
        using RoutingNetlink netlink = RoutingNetlink.Open(host);
        netlink.Links.CreateWireGuard(device);
    }

    public WireGuardDevice Read(NetworkNamespace place, string name)
    {
        using NetlinkSocket socket = place.Run(NetlinkSocket.OpenGeneric);
        NetlinkWriter request = new();
        using (request.Message(GenericFamily.Find(socket, WG_GENL_NAME), 0))
        {
            request.Structure(new GenericHeader { Command = WG_CMD_GET_DEVICE, Version = 1 });
            request.Attribute(WGDEVICE_A_IFNAME, name);
        }

        List<WireGuardDevice> parts = socket.Dump<WireGuardDevice>(request, $"read WireGuard device {name}", TryRead);
        // Only the first message has the device's attributes, and a peer with many allowed IPs may continue in the next.
        return parts[0] with
        {
            Peers =
            [
                .. parts.SelectMany(part => part.Peers).GroupBy(peer => peer.Key)
                    .Select(peer => peer.First() with { Allowed = [.. peer.SelectMany(part => part.Allowed)] }),
            ],
        };
    }

    public void Apply(NetworkNamespace place, string name, WireGuardChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        using NetlinkSocket socket = place.Run(NetlinkSocket.OpenGeneric);
        ushort family = GenericFamily.Find(socket, WG_GENL_NAME);
        (WireGuardPeer Peer, uint Flags)[] peers =
        [
            .. change.Set.Select(peer => (peer, change.Replaced.Contains(peer.Key) ? WGPEER_F_REPLACE_ALLOWEDIPS : 0)),
            .. change.Removed.Select(key => (new WireGuardPeer(key), WGPEER_F_REMOVE_ME)),
        ];
        if (change.Private is not null || change.Port is not null)
        {
            Set(socket, family, name, change, []);
        }

        foreach ((WireGuardPeer Peer, uint Flags)[] some in peers.Chunk(PeersInMessage))
        {
            Set(socket, family, name, null, some);
        }
    }

    /// <summary>A line of the index begins with a module's path, such as kernel/drivers/net/wireguard/wireguard.ko.xz, and a colon.</summary>
    private bool HasModule()
    {
        string index = moduleIndex ?? $"/lib/modules/{File.ReadAllText("/proc/sys/kernel/osrelease").Trim()}/modules.dep";
        return File.Exists(index) && File.ReadLines(index).Any(line => line.Split(':')[0].Contains("/wireguard.ko", StringComparison.Ordinal));
    }

    private static void Set(NetlinkSocket socket, ushort family, string name, WireGuardChange? change, (WireGuardPeer Peer, uint Flags)[] peers)
    {
        NetlinkWriter request = new();
        using (request.Message(family, 0))
        {
            request.Structure(new GenericHeader { Command = WG_CMD_SET_DEVICE, Version = 1 });
            request.Attribute(WGDEVICE_A_IFNAME, name);
            if (change?.Private is { } own)
            {
                request.Attribute(WGDEVICE_A_PRIVATE_KEY, own.Bytes);
            }

            if (change?.Port is { } port)
            {
                request.AttributeUInt16(WGDEVICE_A_LISTEN_PORT, port);
            }

            using (request.Nested(WGDEVICE_A_PEERS))
            {
                foreach ((WireGuardPeer peer, uint flags) in peers)
                {
                    WireGuardCodec.Write(request, peer, flags);
                }
            }
        }

        socket.Execute(request, $"change WireGuard device {name}");
    }

    private static bool TryRead(in NetlinkMessage message, [MaybeNullWhen(false)] out WireGuardDevice part)
    {
        part = new WireGuardDevice(null, 0, []);
        foreach (NetlinkAttribute attribute in message.AttributesAfter<GenericHeader>())
        {
            part = attribute.Type switch
            {
                WGDEVICE_A_PRIVATE_KEY => part with { Private = new WireGuardSecret(attribute.Data) is { IsNone: false } own ? own : null },
                WGDEVICE_A_LISTEN_PORT => part with { Port = attribute.As<ushort>() },
                WGDEVICE_A_PEERS => part with { Peers = ReadPeers(attribute.Nested) },
                _ => part,
            };
        }

        return true;
    }

    private static ImmutableArray<WireGuardPeer> ReadPeers(AttributeReader attributes)
    {
        ImmutableArray<WireGuardPeer>.Builder peers = ImmutableArray.CreateBuilder<WireGuardPeer>();
        foreach (NetlinkAttribute peer in attributes)
        {
            peers.Add(WireGuardCodec.ReadPeer(peer.Nested));
        }

        return peers.ToImmutable();
    }
}
