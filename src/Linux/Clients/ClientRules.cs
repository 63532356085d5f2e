namespace MeshNet.Linux.Clients;

/// <summary>
/// The nftables rules in the clients' namespace. They mark each packet with its client's number for <see cref="ClientRouting"/>. WireGuard has checked the source
/// address of what a client sends.
/// </summary>
internal static class ClientRules
{
    public const string Table = "inet meshnet_clients";

    private const string Tunnel = $"\"{ClientGateway.Device}\"";

    /// <summary>
    /// The kernel enforces expiry, so that it does not depend on the daemon. Some systems send from their first address whatever the destination, so the source
    /// is translated to the client's address in the destination's network.
    /// </summary>
    public static string Body(ClientsPlan plan)
    {
        (PlannedClient Client, ClientLink Link, IPAddress Address)[] all =
            [.. from client in plan.Clients from link in client.Links from address in link.Addresses select (client, link, address)];
        (PlannedClient Client, IPAddress Address)[] sources =
            [.. from client in plan.Clients from address in client.Addresses select (client, address)];
        string[] gateways = [.. plan.Clients.SelectMany(GatewaysOf).Where(IsIpv4).Distinct().Select(ip => $"{ip}")];
        IEnumerable<string> expiries = plan.Clients.Select(client => client.Record).Where(client => client.Expires is not null)
            .Select(client => string.Create(CultureInfo.InvariantCulture, $"meta mark {client.Number} meta time >= {client.Expires!.Value.ToUnixTimeSeconds()} drop"));
        string resolvers = string.Join(
            ", ",
            sources.Where(own => IsIpv4(own.Address))
                .Select(own => $"{own.Address} : {ClientGateway.ResolverAddress(own.Client.Resolver)}"));
        string query = $"iifname {Tunnel} ip daddr {{ {string.Join(", ", gateways)} }} "
            + "meta l4proto { tcp, udp } th dport 53";
        return $$"""
            chain prerouting {
                type filter hook prerouting priority mangle; policy accept;
                iifname != {{Tunnel}} icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept
                {{ByFamily(sources, own => own.Address, own => $"{own.Address} : {own.Client.Record.Number}",
                    (ip, map) => $"iifname {Tunnel} meta mark set {ip} saddr map {map}")}}
                {{ByFamily(all, own => own.Address, own => $"\"{own.Link.Name}\" . {own.Address} : {own.Client.Record.Number}",
                    (ip, map) => $"iifname != {Tunnel} meta mark set iifname . {ip} daddr map {map}")}}
                meta mark 0 drop
                {{string.Join('\n', expiries)}}
                {{(gateways.Length == 0 ? "" : $"{query} meta mark set 0")}}
            }
            chain queries {
                type nat hook prerouting priority dstnat; policy accept;
                {{(gateways.Length == 0 ? "" : $"{query} dnat ip to ip saddr map {{ {resolvers} }}")}}
            }
            chain forward {
                type filter hook forward priority filter; policy accept;
                iifname {{Tunnel}} oifname {{Tunnel}} drop
                {{ByFamily(plan.Denied, address => address, address => $"{address}",
                    (ip, set) => $"iifname {Tunnel} {ip} daddr {set} drop\niifname != {Tunnel} {ip} saddr {set} drop")}}
                {{string.Join('\n', plan.Clients.SelectMany(Limits))}}
            }
            chain sources {
                type nat hook postrouting priority srcnat; policy accept;
                {{ByFamily(all, own => own.Address, own => $"\"{own.Link.Name}\" : {own.Address}", (ip, map) => $"iifname {Tunnel} snat {ip} to oifname map {map}")}}
            }

            """;
    }

    /// <summary>
    /// A virtual IP has been translated by now. Every packet is checked, so a connection ends when its address passes
    /// to another container.
    /// </summary>
    private static IEnumerable<string> Limits(PlannedClient client)
    {
        if (client.Record.Destinations.IsEmpty)
        {
            yield break;
        }

        string sent = $"iifname {Tunnel} meta mark {client.Record.Number}";
        yield return $"{sent} ct direction reply accept";
        yield return $"{sent} ct state related meta l4proto {{ icmp, ipv6-icmp }} accept";
        foreach (IGrouping<PortRange?, ClientDestination> same in client.Destinations.GroupBy(one => one.Ports))
        {
            string ports = same.Key is { } range ? $"meta l4proto {range.Protocol} th dport {range.Numbers} " : "";
            yield return ByFamily(
                same,
                one => one.Address,
                one => $"{one.Address}",
                (ip, set) => $"{sent} {ip} daddr {set} {ports}accept");
        }

        yield return $"{sent} drop";
    }

    private static IEnumerable<IPAddress> GatewaysOf(PlannedClient client) => client.Links
        .SelectMany(link => link.Network.AddressesOf(link.Network.Gateway))
        .Concat(client.Former.Select(former => former.Gateway));

    private static bool IsIpv4(IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;

    /// <summary>One rule for each address family that has elements.</summary>
    /// <param name="rule">Gets "ip" or "ip6", and the elements in braces.</param>
    private static string ByFamily<T>(IEnumerable<T> items, Func<T, IPAddress> address, Func<T, string> element, Func<string, string, string> rule) =>
        string.Join('\n', items.GroupBy(item => IsIpv4(address(item)) ? "ip" : "ip6", element).Select(family => rule(family.Key, $"{{ {string.Join(", ", family)} }}")));
}
