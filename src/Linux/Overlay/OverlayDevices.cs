using MeshNet.Linux.Devices;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Neighbours;

namespace MeshNet.Linux.Overlay;

/// <summary>Makes and repairs the links of one overlay: its bridge, its VXLAN devices, and our ends of the containers' veths.</summary>
internal sealed class OverlayDevices(OverlayHost host, OverlayNamespace hidden, KernelResult result)
{
    private LinkOperations Links => hidden.Netlink.Links;

    /// <summary>Afterwards bridge and VXLAN are as planned, or it throws; ports are as planned, or their failure is reported.</summary>
    /// <returns>The devices, and whether any container has a veth.</returns>
    public (int Bridge, VxlanPorts Vxlans, bool HasPorts) Ensure(OverlayPlan plan)
    {
        bool isGateway = plan is { Gateways.IsEmpty: false, IsRouted: false };
        Dictionary<string, Link> links = Links.List().ToDictionary(link => link.Name);
        int bridge = EnsureBridge(links.GetValueOrDefault(OverlayNames.Bridge), plan.Mtu, isGateway ? plan.GatewayMac : null);
        int vxlan = EnsureVxlan(links.GetValueOrDefault(OverlayNames.Vxlan), OverlayNames.Vxlan, VxlanSettings.Create(plan.Vni, plan.Source, plan.UdpPort), plan, bridge);
        int? tunnel = EnsureTunnelVxlan(links.GetValueOrDefault(OverlayNames.TunnelVxlan), plan, bridge, vxlan);
        if (isGateway)
        {
            result.Try(KernelObject.Link, OverlayNames.Bridge, () => OverlayGateway.EnsureOnBridge(hidden, plan, result));
        }

        if (plan.Snoops)
        {
            hidden.Multicast.Begin(bridge, vxlan);
            if (tunnel is { } second)
            {
                result.Try(KernelObject.Link, OverlayNames.TunnelVxlan, () => Links.Snoop(bridge, second));
            }
        }

        // Only our end is checked: the other is Docker's concern. Both ends have the same MTU and change it together.
        Link[] ports = [.. links.Values.Where(OverlayNames.IsPort)];
        foreach (Link port in ports)
        {
            result.TryEdit(KernelObject.Link, port.Name, () => LinkDrift.Repair(Links, port, mtu: 0, bridge));
        }

        // Last, because a bridge FDB entry needs its port to be on the bridge. They are rewritten without being compared.
        IEnumerable<PortMac> pinned = plan.Locals.Where(local => links.ContainsKey(local.Name)).Select(local => new PortMac(links[local.Name].Index, local.Mac));
        result.Faults.AddRange(hidden.Netlink.Fdb.Pin(pinned).Select(failure => failure.ToFault()));
        return (bridge, new(hidden.Netlink, vxlan, tunnel), ports.Length > 0);
    }

    private int EnsureBridge(Link? link, int mtu, MacAddress? mac)
    {
        if (link is { Kind: not "bridge" })
        {
            Links.Delete(link.Index);
            result.Edited($"removed {link.Name}: it was a {link.Kind ?? "link without a kind"}, not a bridge");
            link = null;
        }
        if (link is not null)
        {
            result.Edited(LinkDrift.Repair(Links, link, mtu, masterIndex: null, mac));
            return link.Index;
        }
        Links.CreateBridge(new NewLink { Name = OverlayNames.Bridge, Mtu = mtu, Mac = mac, Up = true, Group = OverlayNames.LinkGroup });
        result.Edited($"created {OverlayNames.Bridge}");
        return Links.Get(OverlayNames.Bridge).Index;
    }

    /// <summary>The two VXLAN ports are isolated, so that nothing is forwarded from one host to another. A failure leaves the first as it is.</summary>
    /// <returns>Null if there is no second VXLAN. One that is no longer planned is returned too, because it carries packets until its entries have moved.</returns>
    private int? EnsureTunnelVxlan(Link? link, OverlayPlan plan, int bridge, int vxlan)
    {
        int? index = null;
        if (plan.TunnelSource is not null || link is not null)
        {
            result.Try(KernelObject.Link, OverlayNames.TunnelVxlan, () =>
            {
                Isolate(vxlan);
                int port = plan.TunnelSource is { } source
                    ? EnsureVxlan(link, OverlayNames.TunnelVxlan, VxlanSettings.Create(plan.Vni, source, plan.TunnelUdpPort), plan, bridge)
                    : link!.Index;
                Isolate(port);
                index = port;
            });
        }

        return index;

        void Isolate(int port)
        {
            if (Links.Find(port) is { } found)
            {
                result.Edited(LinkDrift.Repair(Links, found, mtu: 0, bridge, isIsolated: found.MasterIndex == bridge));
            }
        }
    }

    private int EnsureVxlan(Link? link, string name, VxlanSettings wanted, OverlayPlan plan, int bridge)
    {
        // The ARP proxy knows only the containers' own addresses, and drops requests for any other.
        wanted = wanted with { Proxy = !plan.AllowsSpoofing };
        bool isSecond = name == OverlayNames.TunnelVxlan;
        bool isEncrypted = plan.IsEncrypted || isSecond;
        // The device's UDP socket stays in the namespace that created it: the host's, or the WireGuard tunnel's.
        (NetworkNamespace outside, RoutingNetlink underlay) =
            isEncrypted && host.Tunnel.Open() is var tunnel ? (tunnel.Namespace, tunnel.Netlink) : (host.Namespace, host.Netlink);
        string? reason = link?.Vxlan is not null && link.PeerNamespaceId != hidden.Netlink.Namespaces.Find(outside)
            ? $"its packets {(isEncrypted ? "were not encrypted" : "were encrypted")}"
            : null;
        if (reason is null && link?.Vxlan is { } actual && VxlanComparison.DiffersInLocalOnly(actual, wanted))
        {
            Links.MoveVxlan(link.Index, plan.Vni, wanted.Local);
            result.Edited($"moved {link.Name} from {actual.Local} to {wanted.Local}");
            link = link with { Vxlan = wanted };
        }

        reason ??= link is null ? null : VxlanComparison.Incompatibility(link, wanted);
        if (link is not null && reason is null)
        {
            result.Edited(LinkDrift.Repair(Links, link, plan.VxlanMtu, bridge));
            return link.Index;
        }
        if (link is not null)
        {
            Links.Delete(link.Index);
        }

        NewLink vxlan = new()
        {
            Name = name,
            Mtu = plan.VxlanMtu,

            // The second comes up once it is isolated.
            Up = !isSecond,
            Group = OverlayNames.LinkGroup,
            Namespace = hidden.Namespace,
        };
        underlay.Links.CreateVxlan(vxlan, wanted);
        int index = Links.Get(name).Index;
        Links.Set(index, new LinkChange { MasterIndex = bridge });
        result.Edited(reason is null ? $"created {vxlan.Name}" : $"recreated {vxlan.Name}: {reason}");
        return index;
    }
}

/// <summary>Whether an existing link can serve as an overlay's VXLAN.</summary>
internal static class VxlanComparison
{
    /// <summary>True where the device can be kept and given its new address.</summary>
    public static bool DiffersInLocalOnly(VxlanSettings actual, VxlanSettings wanted) =>
        !actual.Local.Equals(wanted.Local)
        && actual.Local.AddressFamily == wanted.Local.AddressFamily
        && actual with { Local = wanted.Local, L2Miss = wanted.L2Miss, L3Miss = wanted.L3Miss } == wanted;

    /// <summary>Null when it can; else the reason why not, as the rest of a sentence that begins with "because".</summary>
    public static string? Incompatibility(Link link, VxlanSettings wanted)
    {
        if (link.Vxlan is not { } actual)
        {
            return $"it was a {link.Kind ?? "link without a kind"}, not a vxlan";
        }

        return Difference("its VNI", actual.Vni, wanted.Vni)
            ?? Difference("its UDP port", actual.UdpPort, wanted.UdpPort)
            ?? Difference("its range of source ports", actual.SourcePorts, wanted.SourcePorts)
            ?? Difference("its local address", actual.Local, wanted.Local)
            ?? Difference("learning", actual.Learning, wanted.Learning)
            ?? Difference("its ARP proxy", actual.Proxy, wanted.Proxy)
            ?? Difference("its UDP checksum", actual.UdpChecksum, wanted.UdpChecksum);
    }

    private static string? Difference<T>(string what, T actual, T wanted)
        where T : notnull => actual.Equals(wanted) ? null : $"{what} was {Say(actual)}, not {Say(wanted)}";

    private static string Say(object value) => value is bool isOn ? isOn ? "on" : "off" : value.ToString()!;
}
