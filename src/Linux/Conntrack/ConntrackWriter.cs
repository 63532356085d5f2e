using static MeshNet.Linux.Interop.ConntrackConstants;

namespace MeshNet.Linux.Conntrack;

/// <summary>Writes the netlink requests for conntrack entries.</summary>
internal static class ConntrackWriter
{
    public static void Delete(NetlinkWriter request, ConntrackEntry entry)
    {
        using NetlinkWriter.LengthScope message = request.Message(IPCTNL_MSG_CT_DELETE, 0);
        request.Structure(new NetfilterHeader { Family = RoutingFamily.Of(entry.Destination) });
        request.Attribute((ushort)(CTA_TUPLE_ORIG | NetlinkConstants.NLA_F_NESTED), entry.Tuple.AsSpan());

        // The id restricts the deletion to the listed entry, sparing a newer one with the same tuple.
        request.Attribute(CTA_ID, entry.Id.AsSpan());
        Optional(request, CTA_ZONE, entry.Zone);
    }

    public static void Add(NetlinkWriter request, ConntrackEntry entry)
    {
        const int Flags = NetlinkConstants.NLM_F_CREATE | NetlinkConstants.NLM_F_EXCL;
        IPEndPoint source = new(entry.Source, entry.SourcePort);
        IPEndPoint destination = new(entry.Destination, entry.Port);
        int status = IPS_CONFIRMED | (entry.IsAnswered ? IPS_SEEN_REPLY | IPS_ASSURED : 0);
        using NetlinkWriter.LengthScope message = request.Message(IPCTNL_MSG_CT_NEW, Flags);
        request.Structure(new NetfilterHeader { Family = RoutingFamily.IPv4 });
        Tuple(request, CTA_TUPLE_ORIG, entry.Protocol, source, destination);
        Tuple(request, CTA_TUPLE_REPLY, entry.Protocol, destination, source);
        Nat(request, CTA_NAT_SRC, entry.TranslatedSource, entry.TranslatedSourcePort);
        Nat(request, CTA_NAT_DST, entry.Responder, entry.ResponderPort);
        request.Attribute(CTA_STATUS, [0, 0, 0, (byte)status]);
        request.Attribute(CTA_TIMEOUT, entry.Timeout.AsSpan());
        Optional(request, CTA_MARK, entry.Mark);
        Optional(request, CTA_ZONE, entry.Zone);
        if (entry.Protocol == (byte)ProtocolType.Tcp)
        {
            // The new entry has not seen the handshake, so it cannot check sequence numbers.
            ReadOnlySpan<byte> liberal = [IP_CT_TCP_FLAG_BE_LIBERAL, IP_CT_TCP_FLAG_BE_LIBERAL];
            using NetlinkWriter.LengthScope info = request.Nested(CTA_PROTOINFO);
            using NetlinkWriter.LengthScope tcp = request.Nested(CTA_PROTOINFO_TCP);
            request.Attribute(CTA_PROTOINFO_TCP_STATE, TCP_CONNTRACK_ESTABLISHED);
            request.Attribute(CTA_PROTOINFO_TCP_FLAGS_ORIGINAL, liberal);
            request.Attribute(CTA_PROTOINFO_TCP_FLAGS_REPLY, liberal);
        }
    }

    public static void Tuple(NetlinkWriter request, ushort type, byte protocol, IPEndPoint from, IPEndPoint to)
    {
        bool isIpv4 = from.AddressFamily == AddressFamily.InterNetwork;
        using NetlinkWriter.LengthScope tuple = request.Nested(type);
        using (request.Nested(CTA_TUPLE_IP))
        {
            request.Attribute(isIpv4 ? CTA_IP_V4_SRC : CTA_IP_V6_SRC, from.Address);
            request.Attribute(isIpv4 ? CTA_IP_V4_DST : CTA_IP_V6_DST, to.Address);
        }

        using (request.Nested(CTA_TUPLE_PROTO))
        {
            request.Attribute(CTA_PROTO_NUM, protocol);
            request.AttributeBigEndian(CTA_PROTO_SRC_PORT, (ushort)from.Port);
            request.AttributeBigEndian(CTA_PROTO_DST_PORT, (ushort)to.Port);
        }
    }

    private static void Nat(NetlinkWriter request, ushort type, IPAddress address, ushort port)
    {
        using NetlinkWriter.LengthScope nat = request.Nested(type);
        request.Attribute(CTA_NAT_V4_MINIP, address);
        using NetlinkWriter.LengthScope ports = request.Nested(CTA_NAT_PROTO);
        request.AttributeBigEndian(CTA_PROTONAT_PORT_MIN, port);
    }

    private static void Optional(NetlinkWriter request, ushort type, ImmutableArray<byte> value)
    {
        if (!value.IsEmpty)
        {
            request.Attribute(type, value.AsSpan());
        }
    }
}
