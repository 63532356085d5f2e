using MeshNet.Protocol.Ingress;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// The rules for an ingress range that is too large for a socket on each port. They leave the host's own programs their
/// ports, and redirect the clients that need the proxy to its one socket (docs/internals/design/ingress.md).
/// </summary>
public static class RangeRules
{
    /// <summary>The table exists only while a large range is open.</summary>
    public const string Table = "inet meshnet_ingress_ranges";

    /// <limit of="Containers" beyond="the range works, but a program on the host can take a port from it">
    /// Ports in an ingress range that a host reserves
    /// </limit>
    public const int ReservedMax = 64;

    public static bool IsLarge(IngressRoute route) => route.Ports.Count > ReservedMax;

    /// <summary>The chains come after Docker's and ingress's own, and see only what those did not translate.</summary>
    /// <param name="routes">The large ranges that are open.</param>
    /// <param name="entry">The rules that jump to the chain "ports" for the addresses at which ports open.</param>
    public static string Body(IngressRoute[] routes, string entry) => $$"""
        chain ports {
        {{string.Concat(routes.Select(route => SkipTaken(route) + Redirect(route)))}}
        }
        chain prerouting {
            type nat hook prerouting priority {{HookPriority.IngressRangeProxy}}; policy accept;
        {{string.Concat(routes.Select(SkipListeners))}}
            {{entry}}
        }
        chain output {
            type nat hook output priority {{HookPriority.IngressRangeProxy}}; policy accept;
            {{entry}}
        }

        """;

    public static string SkipTaken(IngressRoute route) =>
        route.Taken.IsEmpty ? "" : $"{route.Protocol} dport {{ {string.Join(", ", route.Taken)} }} accept\n";

    /// <summary>
    /// Matches if a socket would take the packet, so a new program has its port at once, also while the daemon is down.
    /// The kernel can look that up only for packets that arrive.
    /// </summary>
    public static string SkipListeners(IngressRoute route) => IsLarge(route)
        ? $"{Match(route)} {route.Protocol} dport != {route.ProxyPort} socket transparent 0 accept\n"
        : "";

    public static string Match(IngressRoute route) => $"{route.Protocol} dport {route.Ports.Numbers}";

    /// <summary>The destination stays the same, but libnftables 0.9.8 needs one in a table of both families.</summary>
    private static string Redirect(IngressRoute route) => $"""
        meta nfproto ipv4 {Match(route)} dnat ip to ip daddr : {route.ProxyPort}
        meta nfproto ipv6 {Match(route)} dnat ip6 to ip6 daddr : {route.ProxyPort}

        """;
}
