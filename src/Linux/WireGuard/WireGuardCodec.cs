using System.Buffers.Binary;
using Tmds.Linux;
using static MeshNet.Linux.Interop.WireGuardConstants;

namespace MeshNet.Linux.WireGuard;

/// <summary>The attributes of WireGuard's netlink family (linux/wireguard.h).</summary>
internal static class WireGuardCodec
{
    private const int PortOffset = 2;
    private const int Ipv4Offset = 4;
    private const int Ipv6Offset = 8;

    /// <param name="flags">WGPEER_F_*. A removal has none of the peer's settings.</param>
    public static void Write(NetlinkWriter request, WireGuardPeer peer, uint flags)
    {
        // The kernel ignores the numbers of attributes in an array.
        using (request.Nested(0))
        {
            request.Attribute(WGPEER_A_PUBLIC_KEY, peer.Key.Bytes);
            request.Attribute(WGPEER_A_FLAGS, flags);
            if (flags == WGPEER_F_REMOVE_ME)
            {
                return;
            }

            request.Attribute(WGPEER_A_PRESHARED_KEY, (peer.Shared ?? WireGuardSecret.None).Bytes);
            if (peer.Endpoint is { } endpoint)
            {
                SocketAddress address = endpoint.Serialize();
                request.Attribute(WGPEER_A_ENDPOINT, address.Buffer.Span[..address.Size]);
            }

            request.AttributeUInt16(WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL, (ushort)peer.Keepalive.TotalSeconds);
            using (request.Nested(WGPEER_A_ALLOWEDIPS))
            {
                foreach (IPNetwork network in peer.Allowed)
                {
                    Write(request, network);
                }
            }
        }
    }

    public static WireGuardPeer ReadPeer(AttributeReader attributes)
    {
        WireGuardPeer? peer = null;
        foreach (NetlinkAttribute attribute in attributes)
        {
            // The kernel sends the key first.
            if (attribute.Type == WGPEER_A_PUBLIC_KEY)
            {
                peer = new WireGuardPeer(new WireGuardKey(attribute.Data));
            }

            peer = peer is null ? null : attribute.Type switch
            {
                WGPEER_A_PRESHARED_KEY => peer with { Shared = new WireGuardSecret(attribute.Data) is { IsNone: false } shared ? shared : null },
                WGPEER_A_ENDPOINT => peer with { Endpoint = ReadEndpoint(attribute.Data) },
                WGPEER_A_PERSISTENT_KEEPALIVE_INTERVAL => peer with { Keepalive = TimeSpan.FromSeconds(attribute.As<ushort>()) },
                WGPEER_A_LAST_HANDSHAKE_TIME => peer with { LastHandshake = ToTime(attribute.As<long>()) },
                WGPEER_A_RX_BYTES => peer with { Received = attribute.As<long>() },
                WGPEER_A_TX_BYTES => peer with { Sent = attribute.As<long>() },
                WGPEER_A_ALLOWEDIPS => peer with { Allowed = ReadAllowed(attribute.Nested) },
                _ => peer,
            };
        }

        return peer ?? throw new InvalidDataException("The kernel described a WireGuard peer without its key.");
    }

    /// <param name="seconds">Since 1970; 0: never.</param>
    public static DateTimeOffset? ToTime(long seconds) => seconds == 0 ? null : DateTimeOffset.FromUnixTimeSeconds(seconds);

    private static void Write(NetlinkWriter request, IPNetwork network)
    {
        using (request.Nested(0))
        {
            request.AttributeUInt16(WGALLOWEDIP_A_FAMILY, RoutingFamily.Of(network.BaseAddress));
            request.Attribute(WGALLOWEDIP_A_IPADDR, network.BaseAddress);
            request.Attribute(WGALLOWEDIP_A_CIDR_MASK, (byte)network.PrefixLength);
        }
    }

    private static ImmutableArray<IPNetwork> ReadAllowed(AttributeReader attributes)
    {
        ImmutableArray<IPNetwork>.Builder allowed = ImmutableArray.CreateBuilder<IPNetwork>();
        foreach (NetlinkAttribute one in attributes)
        {
            IPAddress? address = null;
            byte length = 0;
            foreach (NetlinkAttribute field in one.Nested)
            {
                if (field.Type == WGALLOWEDIP_A_IPADDR)
                {
                    address = field.AsIPAddress();
                }
                else if (field.Type == WGALLOWEDIP_A_CIDR_MASK)
                {
                    length = field.As<byte>();
                }
            }

            allowed.Add(new IPNetwork(address ?? throw new InvalidDataException("The kernel described an allowed network without its address."), length));
        }

        return allowed.ToImmutable();
    }

    /// <summary>struct sockaddr_in or sockaddr_in6.</summary>
    private static IPEndPoint ReadEndpoint(ReadOnlySpan<byte> data)
    {
        bool isIPv6 = data.Length > Ipv6Offset + 16 && MemoryMarshal.Read<ushort>(data) == LibC.AF_INET6;
        ReadOnlySpan<byte> address = isIPv6 ? data.Slice(Ipv6Offset, 16) : data.Slice(Ipv4Offset, 4);
        return new IPEndPoint(new IPAddress(address), BinaryPrimitives.ReadUInt16BigEndian(data[PortOffset..]));
    }
}
