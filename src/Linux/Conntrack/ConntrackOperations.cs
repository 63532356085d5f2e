using System.Diagnostics.CodeAnalysis;
using MeshNet.Linux.Namespaces;
using Tmds.Linux;
using static MeshNet.Linux.Interop.ConntrackConstants;

namespace MeshNet.Linux.Conntrack;

/// <summary>
/// Lists and deletes conntrack entries, so that a flow's next packet is matched against the current rules. This matters for UDP: a sender that never pauses
/// keeps its entry, whatever happens to the port.
/// </summary>
public sealed class ConntrackOperations : IDisposable
{
    private readonly NetlinkSocket _socket;

    private ConntrackOperations(NetlinkSocket socket) => _socket = socket;

    /// <summary>Opens the conntrack table of a network namespace.</summary>
    public static ConntrackOperations Open(NetworkNamespace networkNamespace)
    {
        ArgumentNullException.ThrowIfNull(networkNamespace);
        return new(networkNamespace.Run(() => NetlinkSocket.OpenNetfilter()));
    }

    public void Dispose() => _socket.Dispose();

    /// <summary>The connections of one address family that match a protocol and port. The table may hold hundreds of thousands; the rest cost no memory.</summary>
    /// <param name="isWanted">Receives the protocol number, and the port or 0 if the protocol has none.</param>
    /// <param name="family">Unspecified for both.</param>
    /// <param name="ports">Which of a flow's ports may match.</param>
    /// <exception cref="NetlinkException">The kernel refused, or does not track connections.</exception>
    public IReadOnlyList<ConntrackEntry> List(
        Func<byte, ushort, bool> isWanted,
        AddressFamily family = AddressFamily.InterNetwork,
        FlowPorts ports = FlowPorts.Destination)
    {
        ArgumentNullException.ThrowIfNull(isWanted);
        return Dump(family, (asked, _) =>
            (ports.HasFlag(FlowPorts.Destination) && isWanted(asked.Protocol, asked.Port))
            || (ports.HasFlag(FlowPorts.Source) && isWanted(asked.Protocol, asked.SourcePort)));
    }

    /// <summary>The IPv4 flows that these addresses have opened.</summary>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public IReadOnlyList<ConntrackEntry> ListFrom(ImmutableArray<IPAddress> sources) =>
        Dump(AddressFamily.InterNetwork, (asked, _) => sources.Contains(new(asked.Source)));

    /// <summary>Removes the flows of every protocol that these addresses have opened or answer.</summary>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public void DeleteOf(IReadOnlySet<IPAddress> addresses) => Delete(Dump(
        AddressFamily.Unspecified,
        (asked, reply) => addresses.Contains(new(asked.Source)) || addresses.Contains(new(reply.Source))));

    private List<ConntrackEntry> Dump(AddressFamily family, Func<Tuple, Tuple, bool> isWanted)
    {
        NetlinkWriter request = new();
        using (request.Message(IPCTNL_MSG_CT_GET, 0))
        {
            byte one = family == AddressFamily.InterNetworkV6 ? RoutingFamily.IPv6 : RoutingFamily.IPv4;
            request.Structure(new NetfilterHeader { Family = family == AddressFamily.Unspecified ? default : one });
        }

        return _socket.Dump(
            request,
            "list tracked connections",
            (in NetlinkMessage message, [MaybeNullWhen(false)] out ConntrackEntry entry) => TryRead(message, isWanted, out entry));
    }

    /// <summary>The port that a local socket's client sent to, before DNAT.</summary>
    /// <returns>Null if the connection is not tracked.</returns>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public ushort? FindOriginalPort(ProtocolType protocol, IPEndPoint client, IPEndPoint local)
    {
        IPAddress from = local.Address.IsIPv4MappedToIPv6 ? local.Address.MapToIPv4() : local.Address;
        IPAddress to = client.Address.IsIPv4MappedToIPv6 ? client.Address.MapToIPv4() : client.Address;
        NetlinkWriter request = new();
        using (request.Message(IPCTNL_MSG_CT_GET, 0))
        {
            request.Structure(new NetfilterHeader { Family = RoutingFamily.Of(from) });
            ConntrackWriter.Tuple(
                request, CTA_TUPLE_REPLY, (byte)protocol, new(from, local.Port), new(to, client.Port));
        }

        try
        {
            return _socket.Get<ushort>(request, $"find the connection from {client}", ReadPort);
        }
        catch (NetlinkException missing) when (missing.Errno == LibC.ENOENT)
        {
            return null;
        }

        // The kernel also finds a flow whose first packet came from the socket.
        bool ReadPort(in NetlinkMessage message, out ushort port)
        {
            bool isFound = TryReadTuple(message, CTA_TUPLE_ORIG, out Tuple first);
            bool isFromSocket = first.SourcePort == local.Port && first.Source.SequenceEqual(from.GetAddressBytes());
            port = isFromSocket ? first.SourcePort : first.Port;
            return isFound;
        }
    }

    /// <summary>Removes entries; those that have ended meanwhile are skipped.</summary>
    /// <returns>How many were removed.</returns>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public int Delete(IEnumerable<ConntrackEntry> entries)
    {
        ArgumentNullException.ThrowIfNull(entries);
        ConntrackEntry[] wanted = [.. entries];
        List<BatchFailure<ConntrackEntry>> failures =
            _socket.ExecuteBatch(wanted, ConntrackWriter.Delete, entry => $"delete the conntrack entry {entry}");
        return failures.FirstOrDefault(failure => failure.Error.Errno != LibC.ENOENT) is { } failure
            ? throw failure.Error
            : wanted.Length - failures.Count;
    }

    /// <summary>Puts an IPv4 flow of TCP or UDP in another's place, in one system call.</summary>
    /// <param name="former">Null to add the flow.</param>
    /// <exception cref="NetlinkException">The kernel refused.</exception>
    public void Replace(ConntrackEntry? former, ConntrackEntry flow)
    {
        ConntrackEntry[] steps = former is null ? [flow] : [former, flow];
        List<BatchFailure<ConntrackEntry>> failures =
            _socket.ExecuteBatch(steps, Write, entry => $"replace the conntrack entry {entry}");

        // The former flow may have ended, and a newer one with the same addresses and ports stays.
        if (failures.Find(one => one.Error.Errno != LibC.ENOENT && one.Error.Errno != LibC.EEXIST) is { } failure)
        {
            throw failure.Error;
        }

        void Write(NetlinkWriter request, ConntrackEntry entry)
        {
            Action<NetlinkWriter, ConntrackEntry> write =
                ReferenceEquals(entry, flow) ? ConntrackWriter.Add : ConntrackWriter.Delete;
            write(request, entry);
        }
    }

    private static bool TryRead(
        in NetlinkMessage message, Func<Tuple, Tuple, bool> isWanted, [MaybeNullWhen(false)] out ConntrackEntry entry)
    {
        entry = null;
        if (message.Type != IPCTNL_MSG_CT_NEW || !TryReadTuple(message, CTA_TUPLE_ORIG, out Tuple asked)
            || !TryReadTuple(message, CTA_TUPLE_REPLY, out Tuple reply) || !isWanted(asked, reply))
        {
            return false;
        }

        ImmutableArray<byte> tuple = [];
        ImmutableArray<byte> replyTuple = [];
        ImmutableArray<byte> id = [];
        ImmutableArray<byte> zone = [];
        ImmutableArray<byte> timeout = [];
        ImmutableArray<byte> mark = [];
        bool isAnswered = false;
        bool isEstablished = false;
        foreach (NetlinkAttribute attribute in message.AttributesAfter<NetfilterHeader>())
        {
            switch (attribute.Type)
            {
                case CTA_TUPLE_ORIG: tuple = [.. attribute.Data]; break;
                case CTA_TUPLE_REPLY: replyTuple = [.. attribute.Data]; break;
                case CTA_ID: id = [.. attribute.Data]; break;
                case CTA_ZONE: zone = [.. attribute.Data]; break;
                case CTA_TIMEOUT: timeout = [.. attribute.Data]; break;
                case CTA_MARK: mark = [.. attribute.Data]; break;
                case CTA_PROTOINFO: isEstablished = IsEstablished(attribute); break;
                case CTA_STATUS: isAnswered = attribute.Data is [.., byte low] && (low & IPS_SEEN_REPLY) != 0; break;
            }
        }

        if (id.IsEmpty)
        {
            return false;
        }

        entry = new(asked.Protocol, new(asked.Destination), asked.Port, tuple, id, zone)
        {
            Source = new(asked.Source),
            SourcePort = asked.SourcePort,
            TranslatedSource = new(reply.Destination),
            TranslatedSourcePort = reply.Port,
            Responder = new(reply.Source),
            ResponderPort = reply.SourcePort,
            IsAnswered = isAnswered,
            IsEstablished = isEstablished,
            Timeout = timeout,
            Mark = mark,
            ReplyTuple = replyTuple,
        };
        return true;
    }

    private static bool IsEstablished(NetlinkAttribute protocols)
    {
        foreach (NetlinkAttribute protocol in protocols.Nested)
        {
            foreach (NetlinkAttribute field in protocol.Nested)
            {
                if ((protocol.Type, field.Type) == (CTA_PROTOINFO_TCP, CTA_PROTOINFO_TCP_STATE))
                {
                    return field.Data is [TCP_CONNTRACK_ESTABLISHED];
                }
            }
        }

        return false;
    }

    /// <returns>False if the message has no such tuple.</returns>
    private static bool TryReadTuple(NetlinkMessage message, ushort type, out Tuple tuple)
    {
        tuple = default;
        bool hasAddress = false;
        foreach (NetlinkAttribute attribute in message.AttributesAfter<NetfilterHeader>())
        {
            if (attribute.Type != type)
            {
                continue;
            }

            foreach (NetlinkAttribute part in attribute.Nested)
            {
                foreach (NetlinkAttribute field in part.Nested)
                {
                    switch (part.Type, field.Type)
                    {
                        case (CTA_TUPLE_IP, CTA_IP_V4_SRC or CTA_IP_V6_SRC):
                            tuple.Source = field.Data;
                            break;
                        case (CTA_TUPLE_IP, CTA_IP_V4_DST or CTA_IP_V6_DST):
                            tuple.Destination = field.Data;
                            hasAddress = true;
                            break;
                        case (CTA_TUPLE_PROTO, CTA_PROTO_NUM):
                            tuple.Protocol = field.As<byte>();
                            break;
                        case (CTA_TUPLE_PROTO, CTA_PROTO_SRC_PORT):
                            tuple.SourcePort = field.AsUInt16BigEndian();
                            break;
                        case (CTA_TUPLE_PROTO, CTA_PROTO_DST_PORT):
                            tuple.Port = field.AsUInt16BigEndian();
                            break;
                    }
                }
            }
        }

        return hasAddress;
    }

    /// <summary>One direction of a connection.</summary>
    private ref struct Tuple
    {
        public ReadOnlySpan<byte> Source;
        public ReadOnlySpan<byte> Destination;
        public byte Protocol;
        public ushort SourcePort;
        public ushort Port;
    }
}

/// <summary>The ports of a flow's first packet, before NAT.</summary>
[Flags]
public enum FlowPorts
{
    Destination = 1,
    Source = 2,
}

/// <summary>A conntrack entry, described by its original direction.</summary>
/// <param name="Protocol">Its IP protocol number: 6 is TCP, 17 UDP.</param>
/// <param name="Destination">The first packet's destination, before NAT.</param>
/// <param name="Port">0 where the protocol has none.</param>
public sealed record ConntrackEntry(
    byte Protocol, IPAddress Destination, ushort Port, ImmutableArray<byte> Tuple, ImmutableArray<byte> Id, ImmutableArray<byte> Zone)
{
    /// <summary>The first packet's source, before NAT.</summary>
    public IPAddress Source { get; init; } = IPAddress.None;

    public ushort SourcePort { get; init; }

    /// <summary>The address to which replies go, which differs from the source after a masquerade.</summary>
    public IPAddress TranslatedSource { get; init; } = IPAddress.None;

    /// <summary>The port to which replies go, which differs from the source port if NAT found that taken.</summary>
    public ushort TranslatedSourcePort { get; init; }

    /// <summary>The source of replies, which differs from the destination after DNAT.</summary>
    public IPAddress Responder { get; init; } = Destination;

    public ushort ResponderPort { get; init; }

    /// <summary>A reply has passed, so firewalls take the flow for established.</summary>
    public bool IsAnswered { get; init; }

    /// <summary>It is a TCP connection that neither end has begun to close.</summary>
    public bool IsEstablished { get; init; }

    internal ImmutableArray<byte> Timeout { get; init; } = [];

    internal ImmutableArray<byte> Mark { get; init; } = [];

    /// <summary>In place of <see cref="Tuple"/>, it finds an entry whose first direction another one hides.</summary>
    public ImmutableArray<byte> ReplyTuple { get; init; } = [];

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"to {Destination}:{Port}, protocol {Protocol}");
}
