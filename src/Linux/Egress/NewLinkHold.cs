using MeshNet.Linux.Links;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Egress;

namespace MeshNet.Linux.Egress;

/// <summary>
/// Drops the packets of the gateway bridges' new ports while a container with a list is starting. The bridges have an
/// <see cref="Interlock"/> meanwhile, so that a flush closes them instead of releasing those ports.
/// </summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
internal sealed class NewLinkHold(RoutingNetlink host)
{
    public const string PortsTable = "bridge meshnet_egress";

    public const string BridgesTable = "netdev meshnet_egress";

    private const string KnownLinks = "known";

    private static readonly string[] s_bridges = [EngineGateway.NetworkName, GatewayLinks.Bridge];

    private readonly NftablesTable _ports = new(PortsTable, [], PortsBody, host.Namespace);
    private readonly Interlock _interlock = new(host);

    /// <summary>The links that are not held; null while none is.</summary>
    private ImmutableSortedSet<string>? _released;

    /// <summary>The indexes of the bridges for which <see cref="BridgesTable"/> was last written.</summary>
    private int[] _written = [];

    /// <summary>Not every kernel can match a port's bridge here, so later hooks do that.</summary>
    public static string PortsBody => $$"""
        {{EgressRules.AnchorSet}}
        set {{KnownLinks}} {
            type ifname
        }
        chain prerouting {
            type filter hook prerouting priority filter; policy accept;
            iifname != @{{KnownLinks}} {{EgressTag.Set(EgressVerdict.NewLink, 0)}}
        }

        """;

    /// <inheritdoc cref="_released"/>
    public ImmutableSortedSet<string>? Released => _released;

    /// <summary>The chain that undoes a bridge's interlock.</summary>
    public static string ChainOf(string bridge) => $$"""
        chain from_{{bridge}} {
            type filter hook ingress device "{{bridge}}" priority filter; policy accept;
            {{EgressTag.Is(EgressVerdict.NewLink)}} meta protocol != arp drop
            ether daddr ff:ff:ff:ff:ff:ff meta pkttype set broadcast accept
            ether daddr & 01:00:00:00:00:00 != 00:00:00:00:00:00 meta pkttype set multicast accept
            meta pkttype set host
        }

        """;

    /// <summary>Takes over a previous daemon's hold. If a flush left only its interlock, no link is known.</summary>
    public bool IsActive()
    {
        _released ??= _ports.Read()?.ElementsOf(KnownLinks);
        if (_released is null && FindBridges().Any(bridge => _interlock.IsAttached(bridge.Index)))
        {
            _released = NftablesTable.Elements<string>([]);
        }

        return _released is not null;
    }

    public void Release(ImmutableArray<ContainerLink> links)
    {
        if (_released is not null && links.Any(link => !_released.Contains(link.Name)))
        {
            WritePorts(_released.Union(links.Select(link => link.Name)));
        }
    }

    public void Ensure()
    {
        WritePorts(_released ?? NftablesTable.Elements(host.Links.List()
            .Where(link => link.MasterIndex is not null && link.Name.All(char.IsAsciiLetterOrDigit))
            .Select(link => link.Name)));
        EnsureBridgesTable();
        Array.ForEach(_written, bridge => _interlock.Attach(bridge, isRouted: true));
    }

    public void Remove()
    {
        Array.ForEach(FindBridges(), bridge => _interlock.Detach(bridge.Index));
        string[] tables = [PortsTable, BridgesTable];
        foreach (string table in tables.Where(table => NftablesTable.Exists(table, host.Namespace)))
        {
            NftablesTable.Delete(table, host.Namespace);
        }

        _released = null;
    }

    private Link[] FindBridges() => [.. s_bridges.Select(host.Links.Find).OfType<Link>()];

    private void WritePorts(ImmutableSortedSet<string> released)
    {
        _released = released;
        _ports.Ensure(new Dictionary<string, ImmutableSortedSet<string>> { [KnownLinks] = released });
    }

    private void EnsureBridgesTable()
    {
        Link[] bridges = FindBridges();
        int[] indexes = [.. bridges.Select(bridge => bridge.Index)];
        if (_written.SequenceEqual(indexes) && NftablesTable.Exists(BridgesTable, host.Namespace))
        {
            return;
        }

        // The anchor fails the transaction if a flush has just removed the ports' table.
        NftablesBatch batch = new();
        batch.FlushSet(TableName.Parse(PortsTable), EgressRules.Anchor);
        batch.DeleteTable(TableName.Parse(BridgesTable));
        batch.AddCommands($"table {BridgesTable} {{\n{string.Concat(bridges.Select(one => ChainOf(one.Name)))}}}\n");
        batch.Commit(host.Namespace, $"write table {BridgesTable}");
        _written = indexes;
    }
}
