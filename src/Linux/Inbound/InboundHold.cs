using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Inbound;

/// <summary>
/// Drops the packets for a link that may need a container's rules, and does not have them yet: a new port of a gateway
/// bridge while such a container starts, or a link that the daemon creates again under a known name.
/// </summary>
/// <exception cref="NftablesException">From every operation, when the kernel refuses.</exception>
internal sealed class InboundHold(NetworkNamespace host)
{
    public const string PortsTable = "bridge meshnet_inbound";

    public const string RoutesTable = "inet meshnet_inbound";

    private const string Sets = """
        set known {
            type ifname
        }
        set named {
            type ifname
        }
        set guarded {
            type iface_index
        }
        """;

    private const string IsRestored = "oifname @named oif != @guarded";

    private static string IsIngress => $"ct label {IngressMark.Label} ct direction original oifname \"veth*\"";

    /// <summary>Hairpin NAT bridges its packets, and they pass the IP hooks on their way, so this comes last.</summary>
    public static string PortsBody => $$"""
        {{Sets}}
        chain postrouting {
            type filter hook postrouting priority filter; policy accept;
            meta priority {{InboundTag.Held}} oifname != @known drop
            {{IsRestored}} meta protocol != arp drop
        }

        """;

    /// <summary>Not every kernel can match a port's bridge, so a tag tells. Ingress bypasses the bridge.</summary>
    public static string RoutesBody(bool holdsNewLinks) => $$"""
        {{Sets}}
        chain hold {
            oifname { "{{EngineGateway.NetworkName}}", "{{GatewayLinks.Bridge}}" } meta priority set {{InboundTag.Held}}
        }
        chain forward {
            type filter hook forward priority {{HookPriority.AfterFilter}}; policy accept;
            {{IsRestored}} drop
            {{(holdsNewLinks ? "jump hold" : "")}}
            {{(holdsNewLinks ? $"{IsIngress} oifname != @known drop" : "")}}
        }
        chain output {
            type filter hook output priority {{HookPriority.AfterFilter}}; policy accept;
            {{(holdsNewLinks ? "jump hold" : "")}}
        }

        """;

    /// <param name="known">The links that are not held; null if none is.</param>
    /// <param name="named">MeshNet's own links that need rules, whether they exist or not.</param>
    /// <param name="guarded">The indexes of the links that have rules.</param>
    public void Ensure(ImmutableSortedSet<string>? known, IEnumerable<string> named, IEnumerable<int> guarded)
    {
        Dictionary<string, ImmutableSortedSet<string>> sets = new()
        {
            ["known"] = known ?? NftablesTable.Elements<string>([]),
            ["named"] = NftablesTable.Elements(named),
            ["guarded"] = NftablesTable.Elements(guarded),
        };
        NftablesTable ports = new(PortsTable, [], PortsBody, host);
        NftablesTable routes = new(RoutesTable, [], RoutesBody(known is not null), host);

        // No packet may be tagged while the bridge's table lacks the known links.
        NftablesTable[] inOrder = known is null ? [routes, ports] : [ports, routes];
        Array.ForEach(inOrder, table => table.Ensure(sets));
    }

    public void Remove()
    {
        foreach (string table in new[] { RoutesTable, PortsTable }.Where(one => NftablesTable.Exists(one, host)))
        {
            NftablesTable.Delete(table, host);
        }
    }
}
