using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Ingress;

/// <summary>Reads where the servers of a network namespace listen.</summary>
public static class ListeningSockets
{
    /// <summary>In /proc/net, the state of a listening TCP socket.</summary>
    private const string Listening = "0A";

    /// <summary>In /proc/net, the state of an established TCP connection.</summary>
    private const string Open = "01";

    /// <summary>In /proc/net, the state of a UDP socket that is not connected.</summary>
    private const string Unconnected = "07";

    /// <param name="protocol">"tcp" or "udp".</param>
    /// <exception cref="IOException">The process has ended meanwhile.</exception>
    public static ImmutableArray<IPEndPoint> Of(int processId, string protocol)
    {
        if (!File.Exists($"/proc/{processId}/net/{protocol}"))
        {
            return [];
        }

        using NetworkNamespace inside = NetworkNamespace.OpenOfProcess(processId);
        return Of(inside, protocol);
    }

    /// <summary>A socket at <c>::</c> that takes IPv4 too is also listed at 0.0.0.0.</summary>
    public static ImmutableArray<IPEndPoint> Of(NetworkNamespace inside, string protocol) =>
        inside.Run<ImmutableArray<IPEndPoint>>(() => [.. ListServers(protocol).SelectMany(AddressesOf)]);

    /// <summary>The servers that a process's namespace has opened TCP connections to, or had a moment ago.</summary>
    /// <exception cref="IOException">The process has ended meanwhile.</exception>
    public static IPEndPoint[] CalledBy(int processId) =>
        [.. ConnectionsOf(processId)[false].Select(one => one.Peer).Distinct()];

    /// <summary>How many TCP connections from other machines the servers of a process's namespace have open.</summary>
    /// <exception cref="IOException">The process has ended meanwhile.</exception>
    public static int CountClients(int processId) =>
        ConnectionsOf(processId)[true].Count(one => one.IsOpen && !IPAddress.IsLoopback(one.Peer.Address));

    /// <summary>Says why clients cannot reach any of some ports, and where the container listens instead.</summary>
    /// <param name="sockets">The container's sockets of the ports' protocol.</param>
    /// <param name="addresses">The addresses that clients connect to.</param>
    /// <returns>The rest of a sentence that begins with the container; null if a server listens there.</returns>
    public static string? FindMismatch(IEnumerable<IPEndPoint> sockets, PortRange ports, params IPAddress[] addresses)
    {
        IPEndPoint[] servers = [.. sockets.Where(IsServer)];
        IPEndPoint[] atPort = [.. servers.Where(socket => ports.Contains(ports.Protocol, (ushort)socket.Port))];
        if (atPort.Any(socket => addresses.Any(address => Serves(socket, address))))
        {
            return null;
        }

        if (atPort.Length > 0)
        {
            bool needsIpv6 = addresses.All(address => address.AddressFamily == AddressFamily.InterNetworkV6);
            return $"listens on {ports} only at {atPort[0].Address}, not at {(needsIpv6 ? "::" : "0.0.0.0")}";
        }

        string[] others =
        [
            .. servers.OrderBy(socket => socket.Port)
                .Select(socket => IsWildcard(socket) ? $"{socket.Port}/{ports.Protocol}" : $"{socket}")
                .Distinct(),
        ];
        return others.Length == 0
            ? $"does not listen on {ports}, or on any other {ports.Protocol.ToUpperInvariant()} port"
            : $"does not listen on {ports}, but on {Printable.List(others)}";
    }

    public static bool IsWildcard(IPEndPoint socket) =>
        socket.Address.Equals(IPAddress.Any) || socket.Address.Equals(IPAddress.IPv6Any);

    /// <summary>False for the sockets that Docker and MeshNet open in a container for DNS.</summary>
    public static bool IsServer(IPEndPoint socket) => socket.Address.GetAddressBytes() is not [127, 0, 0, 11 or 12];

    private static bool Serves(IPEndPoint socket, IPAddress address) =>
        socket.Address.Equals(address) || (IsWildcard(socket) && socket.AddressFamily == address.AddressFamily);

    private static ImmutableArray<ListedSocket> ListServers(string protocol)
    {
        ProtocolType type = protocol == "tcp" ? ProtocolType.Tcp : ProtocolType.Udp;
        bool isListed = protocol is "tcp" or "udp";
        if (isListed && SocketDiagnostics.TryList(type, onlyListeners: true) is { } servers)
        {
            return servers;
        }

        IEnumerable<IPEndPoint> read = TablesOf(protocol).SelectMany(file => Parse(File.ReadLines(file), protocol));
        return [.. read.Select(own => new ListedSocket(own, own, IsListening: true))];
    }

    private static IPEndPoint[] AddressesOf(ListedSocket server) =>
        server.Own.Address.Equals(IPAddress.IPv6Any) && !server.IsIpv6Only
            ? [server.Own, new(IPAddress.Any, server.Own.Port)]
            : [server.Own];

    /// <summary>A namespace's TCP connections, by whether one of its servers has accepted them.</summary>
    private static ILookup<bool, ListedSocket> ConnectionsOf(int processId)
    {
        using NetworkNamespace inside = NetworkNamespace.OpenOfProcess(processId);
        ImmutableArray<ListedSocket> all =
            inside.Run(() => SocketDiagnostics.TryList(ProtocolType.Tcp, onlyListeners: false) ?? ReadTcpTables());
        HashSet<int> served = [.. all.Where(one => one.IsListening).Select(one => one.Own.Port)];
        return all.Where(one => !one.IsListening).ToLookup(one => served.Contains(one.Own.Port));
    }

    private static IEnumerable<string> TablesOf(string protocol) =>
        new[] { $"/proc/thread-self/net/{protocol}", $"/proc/thread-self/net/{protocol}6" }.Where(File.Exists);

    private static ImmutableArray<ListedSocket> ReadTcpTables() =>
    [
        .. TablesOf("tcp").SelectMany(file => ParseRows(File.ReadLines(file)))
            .Select(row => new ListedSocket(row.Own, row.Peer, row.State == Listening) { IsOpen = row.State == Open }),
    ];

    /// <summary>The kernel lists TCP's listeners before the connections, which may be many.</summary>
    internal static IEnumerable<IPEndPoint> Parse(IEnumerable<string> lines, string protocol)
    {
        IEnumerable<Row> servers = protocol == "tcp"
            ? ParseRows(lines).TakeWhile(row => row.State == Listening)
            : ParseRows(lines).Where(row => row.State == Unconnected);
        return servers.Select(row => row.Own);
    }

    private static IEnumerable<Row> ParseRows(IEnumerable<string> lines) =>
        from line in lines.Skip(1)
        let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        where fields.Length > 3
        let own = EndPointOf(fields[1])
        let peer = EndPointOf(fields[2])
        where own is not null && peer is not null
        select new Row(own, peer, fields[3]);

    /// <summary>The kernel writes an address as 32-bit words in its own byte order.</summary>
    private static IPEndPoint? EndPointOf(string text)
    {
        if (text.Split(':') is not [{ Length: 8 or 32 } words, { Length: 4 } port]
            || !(words + port).All(char.IsAsciiHexDigit))
        {
            return null;
        }

        IEnumerable<uint> numbers = words.Chunk(8).Select(word => Convert.ToUInt32(new string(word), 16));
        IPAddress address = new([.. numbers.SelectMany(BitConverter.GetBytes)]);
        return new(address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address, Convert.ToUInt16(port, 16));
    }

    private sealed record Row(IPEndPoint Own, IPEndPoint Peer, string State);
}
