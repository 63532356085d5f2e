using MeshNet.Linux.Host;
using MeshNet.Linux.Netlink;
using MeshNet.Linux.Routes;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Node.Ingress;

/// <summary>Finds the ports at which a container accepts IPv6. An address is not enough: many servers listen only on 0.0.0.0, and need the proxy.</summary>
internal static class Ipv6Listeners
{
    /// <summary>In /proc/net, the states of a listening TCP socket and of a UDP socket that is not connected.</summary>
    private const string Listening = "0A", Unconnected = "07";

    /// <returns>None unless the container's IPv6 replies pass through this host.</returns>
    /// <exception cref="IOException">The process has ended.</exception>
    public static ImmutableArray<Ipv6Listener> Find(RoutingNetlink host, RoutingNetlink container, int processId, IPAddress ipv4)
    {
        // On a routed network, the plugin gives a container routes to wide prefixes instead of a default route.
        Route? path = container.Routes.ListTo(HostNetwork.Anywhere(AddressFamily.InterNetworkV6)).FirstOrDefault(route => route.Gateway is not null);
        IPAddress? own = path is null || !host.Addresses.List().Any(address => address.Address.Equals(path.Gateway)) ? null
            : container.Addresses.List().Where(address => address.LinkIndex == path.LinkIndex).Select(address => address.Address)
                .FirstOrDefault(address => address is { AddressFamily: AddressFamily.InterNetworkV6, IsIPv6LinkLocal: false });
        if (own is null)
        {
            return [];
        }

        // The kernel writes an address as four words in its own byte order, and lists TCP's listeners before the connections, which may be many.
        string[] bound = [new('0', 32), string.Concat(own.GetAddressBytes().Chunk(4).Select(word => BitConverter.ToUInt32(word).ToString("X8", CultureInfo.InvariantCulture)))];
        return [.. At("tcp", Rows("tcp").TakeWhile(row => row[3] == Listening)), .. At("udp", Rows("udp").Where(row => row[3] == Unconnected))];

        IEnumerable<string[]> Rows(string protocol) => File.ReadLines(string.Create(CultureInfo.InvariantCulture, $"/proc/{processId}/net/{protocol}6"))
            .Skip(1).Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries));

        IEnumerable<Ipv6Listener> At(string protocol, IEnumerable<string[]> rows) => rows.Select(row => row[1].Split(':')).Where(local => bound.Contains(local[0]))
            .Select(local => ushort.Parse(local[1], NumberStyles.HexNumber, CultureInfo.InvariantCulture)).Distinct().Order()
            .Select(port => new Ipv6Listener(ipv4, own, protocol, port));
    }
}
