using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Neighbours;

namespace MeshNet.Linux.Overlay;

/// <summary>Makes and repairs the links of one overlay: its bridge, its VXLAN, and our ends of the containers' veths.</summary>
internal sealed class OverlayDevices(OverlayHost host, OverlayNamespace hidden)
{
    private readonly ImmutableArray<string>.Builder _repairs = ImmutableArray.CreateBuilder<string>();
    private readonly ImmutableArray<string>.Builder _missing = ImmutableArray.CreateBuilder<string>();
    private readonly ImmutableArray<string>.Builder _errors = ImmutableArray.CreateBuilder<string>();

    public int VxlanIndex { get; private set; }

    public int BridgeIndex { get; private set; }

    public OverlayOutcome Report => new()
    {
        Repairs = _repairs.ToImmutable(),
        MissingVeths = _missing.ToImmutable(),
        Errors = _errors.ToImmutable(),
    };

    private LinkOperations Links => hidden.Netlink.Links;

    /// <summary>Afterwards bridge and VXLAN are as planned, or it throws; links are as planned, or their failure is reported.</summary>
    public void Ensure(OverlayPlan plan)
    {
        MacAddress? gatewayMac = plan.IsRouted ? null : plan.Gateway?.Mac;
        Dictionary<string, Link> links = Links.List().ToDictionary(link => link.Name);
        int bridge = EnsureBridge(links.GetValueOrDefault(OverlayNames.Bridge), plan.Mtu, gatewayMac);
        BridgeIndex = bridge;
        VxlanIndex = EnsureVxlan(links.GetValueOrDefault(OverlayNames.Vxlan), plan, bridge);
        if (plan is { Gateway: { } gateway, IsRouted: false })
        {
            Try(() =>
            {
                hidden.Namespace.Run(OverlayGateway.StopForwarding);
                _repairs.AddRange(gateway.Ensure(hidden.Netlink, hidden.Namespace, Links.Get(OverlayNames.Bridge)));
            });
        }

        if (plan.Snoops)
        {
            hidden.Multicast.Begin(BridgeIndex, VxlanIndex);
        }

        foreach (EndpointVeth endpoint in plan.Veths)
        {
            // Only our end is checked: the other is Docker's concern. Both ends have the same MTU and change it together.
            if (links.TryGetValue(endpoint.LinkName, out Link? link))
            {
                Try(() => Repair(link, mtu: 0, bridge));
            }
            else
            {
                _missing.Add(endpoint.LinkName);
            }
        }

        // Last, because a bridge FDB entry needs its port to be on the bridge.
        Pin(plan.EndpointPorts.Where(veth => links.ContainsKey(veth.LinkName))
            .Select(veth => new PortMac(links[veth.LinkName].Index, veth.Mac)));
    }

    /// <summary>Rewrites the bridge's static FDB entries without comparing them first.</summary>
    private void Pin(IEnumerable<PortMac> portMacs) =>
        _errors.AddRange(hidden.Netlink.Fdb.Pin(portMacs).Select(failure => failure.Error.Message));

    /// <summary>Removes the links of ours that belong to no endpoint of the plan.</summary>
    public void RemoveUnknown(OverlayPlan plan)
    {
        HashSet<string> known = plan.Veths.Select(endpoint => endpoint.LinkName).ToHashSet();
        List<Link> unknown = Links.List()
            .Where(link => link.Kind == "veth" && OverlayNames.IsOurs(link, OverlayNames.LinkPrefix) && !known.Contains(link.Name)
                && link.Name is not (OverlayNames.DirectPort or OverlayNames.GatewayPort or OverlayNames.FlowCachePort))
            .OrderBy(link => link.Name, StringComparer.Ordinal)
            .ToList();
        if (unknown.Count == 0)
        {
            return;
        }

        Try(() =>
        {
            Links.DeleteAll(unknown.Select(link => link.Index));
            _repairs.AddRange(unknown.Select(link => $"removed {link.Name}: it belongs to no endpoint"));
        });
    }

    private int EnsureBridge(Link? link, int mtu, MacAddress? mac)
    {
        if (link is { Kind: not "bridge" })
        {
            Links.Delete(link.Index);
            _repairs.Add($"removed {link.Name}: it was a {link.Kind ?? "link without a kind"}, not a bridge");
            link = null;
        }
        if (link is not null)
        {
            Repair(link, mtu, masterIndex: null, mac);
            return link.Index;
        }
        Links.CreateBridge(new NewLink { Name = OverlayNames.Bridge, Mtu = mtu, Mac = mac, Up = true, Group = OverlayNames.LinkGroup });
        _repairs.Add($"created {OverlayNames.Bridge}");
        return Links.Get(OverlayNames.Bridge).Index;
    }

    private int EnsureVxlan(Link? link, OverlayPlan plan, int bridge)
    {
        // The ARP proxy knows only the containers' own addresses, and drops requests for any other.
        VxlanSettings wanted = VxlanSettings.Create(plan.Vni, plan.LocalVtep, plan.UdpPort) with { Proxy = !plan.AllowsSpoofing };
        // The device's UDP socket stays in the namespace that created it: the host's, or the WireGuard tunnel's.
        (NetworkNamespace outside, RoutingNetlink underlay) =
            plan.IsEncrypted && host.Tunnel.Open() is var tunnel ? (tunnel.Namespace, tunnel.Netlink) : (host.Namespace, host.Netlink);
        string? reason = link?.Vxlan is not null && link.PeerNamespaceId != hidden.Netlink.Namespaces.Find(outside)
            ? $"its packets {(plan.IsEncrypted ? "were not encrypted" : "were encrypted")}"
            : null;
        if (reason is null && link?.Vxlan is { } actual && VxlanComparison.DiffersInLocalOnly(actual, wanted))
        {
            Links.MoveVxlan(link.Index, plan.Vni, plan.LocalVtep);
            _repairs.Add($"moved {link.Name} from {actual.Local} to {plan.LocalVtep}");
            link = link with { Vxlan = wanted };
        }

        reason ??= link is null ? null : VxlanComparison.Incompatibility(link, wanted);
        if (link is not null && reason is null)
        {
            Repair(link, plan.VxlanMtu, bridge);
            return link.Index;
        }
        if (link is not null)
        {
            Links.Delete(link.Index);
        }

        NewLink vxlan = new()
        {
            Name = OverlayNames.Vxlan,
            Mtu = plan.VxlanMtu,
            Up = true,
            Group = OverlayNames.LinkGroup,
            Namespace = hidden.Namespace,
        };
        underlay.Links.CreateVxlan(vxlan, wanted);
        int index = Links.Get(OverlayNames.Vxlan).Index;
        Links.Set(index, new LinkChange { MasterIndex = bridge });
        _repairs.Add(reason is null ? $"created {vxlan.Name}" : $"recreated {vxlan.Name}: {reason}");
        return index;
    }

    private void Repair(Link link, int mtu, int? masterIndex, MacAddress? mac = null)
    {
        if (LinkDrift.Repair(Links, link, mtu, masterIndex, mac) is { } edit)
        {
            _repairs.Add(edit);
        }
    }

    private void Try(Action action)
    {
        try
        {
            action();
        }
        catch (IOException exception)
        {
            _errors.Add(exception.Message);
        }
    }
}
