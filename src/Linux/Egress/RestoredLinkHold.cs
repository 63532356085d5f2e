using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Egress;

/// <summary>
/// Drops the packets of a link of MeshNet's that needs a list and does not have it yet. The daemon creates such a
/// link, and restores a deleted one, under a name that is known before, but with a new index.
/// </summary>
/// <param name="table"><see cref="PortsTable"/> or <see cref="RoutedTable"/>.</param>
/// <exception cref="NftablesException">From every operation, when the kernel refuses.</exception>
internal sealed class RestoredLinkHold(string table, NetworkNamespace host)
{
    public const string PortsTable = "bridge meshnet_egress_links";

    public const string RoutedTable = "inet meshnet_egress_links";

    public const string Body = $$"""
        set listed {
            type ifname
        }
        set filtered {
            type iface_index
        }
        chain prerouting {
            type filter hook prerouting priority {{HookPriority.RestoredLink}}; policy accept;
            iifname @listed iif != @filtered drop
        }

        """;

    private readonly NftablesTable _table = new(table, [], Body, host);
    private Written? _written;

    /// <param name="names">The links that need a list, whether they exist or not.</param>
    /// <param name="filtered">The indexes of the links that have one.</param>
    /// <param name="compares">False does not list the table while it is as it was last written.</param>
    public void Ensure(ValueArray<string> names, ValueArray<int> filtered, bool compares = true)
    {
        Written? former = compares ? null : _written;
        bool isSame = former is not null && (former.Names, former.Filtered) == (names, filtered);
        Dictionary<string, ImmutableSortedSet<string>> sets = isSame ? former!.Sets : new()
        {
            ["listed"] = NftablesTable.Elements(names),
            ["filtered"] = NftablesTable.Elements(filtered),
        };
        _written = null;
        if (names.IsEmpty && !isSame)
        {
            _table.Delete();
        }
        else if (!names.IsEmpty && (former is null || !_table.TryChange(former.Sets, sets)))
        {
            _table.Ensure(sets);
        }

        _written = new(names, filtered, sets);
    }

    private sealed record Written(
        ValueArray<string> Names, ValueArray<int> Filtered, Dictionary<string, ImmutableSortedSet<string>> Sets);
}
