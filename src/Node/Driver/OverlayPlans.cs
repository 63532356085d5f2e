using MeshNet.Actors.Driver;
using MeshNet.Linux.Direct;
using MeshNet.Linux.Overlay;

namespace MeshNet.Node.Driver;

/// <summary>Converts the driver's plans to the types of src/Linux.</summary>
internal static class OverlayPlans
{
    /// <param name="ports">Ports to keep on the bridge: only the driver adds and removes veths. Only their names are used.</param>
    /// <param name="settings">Settings shared by all overlays on this host.</param>
    public static OverlayPlan From(NetworkPlan plan, ImmutableArray<OverlayPort> ports, OverlaySettings settings) => new()
    {
        Vni = plan.Vni,
        UdpPort = settings.UdpPort,
        CountsOnly = settings.IsPolicyDryRun,
        // Inside the tunnel a host has its advertised address. Otherwise, behind NAT, the routing table chooses the source address.
        LocalVtep = plan.IsEncrypted || !plan.Vtep.Equals(settings.External) ? plan.Vtep : IPAddress.Any,
        Mtu = plan.Mtu,
        Gateway = plan.Gateways.IsEmpty ? null : new(plan.GatewayMac, [.. plan.Gateways.SelectMany(gateway => Addresses(plan, gateway))]),
        IsRouted = plan.IsRouted,
        IsEncrypted = plan.IsEncrypted,
        Veths = [.. ports.Select(port => new EndpointVeth { LinkName = port.Name, Mac = MacAddress.Zero })],
        AllowsSpoofing = plan.AllowsSpoofing,
        HasFastPath = FastPathError(plan, settings) is null,
        EndpointPorts = [.. plan.EndpointPorts.Values.Select(link => Veth(plan, link))],
        Remotes = [.. From(plan, plan.Remotes)],
        FloodVteps = plan.FloodVteps,
        Direct = plan.Direct is { } direct ? From(direct) : null,
        Snoops = plan.Snoops,
        Groups = plan.Groups,
        KeepUnknownLinks = true,
        KeepUnknownEntries = plan.KeepsUnknownRemotes,
    };

    /// <summary>Why the eBPF fast path is disabled for a network regardless of kernel support; null if it is allowed.</summary>
    public static string? FastPathError(NetworkPlan plan, OverlaySettings settings) =>
        !settings.HasFastPath ? "meshnet.driver.fast-path disables it"
        : plan.AllowsSpoofing ? "address spoofing is allowed"
        : null;

    public static IReadOnlyCollection<RemotePort> From(NetworkPlan plan, IEnumerable<KeyValuePair<uint, RemoteEndpoint>> endpoints) =>
        [.. endpoints.Select(pair => new RemotePort(pair.Value.Mac, pair.Value.Vtep, [.. Addresses(plan, pair.Key).Select(own => own.Address)]))];

    private static DirectPlan From(DirectMode direct) => new(
        direct.LinkName,
        direct.Mac,
        [.. direct.Peers.Where(peer => peer.Mac is not null).Select(peer => new DirectHost(peer.Vtep, peer.Mac!.Value, peer.IsReached))]);

    public static EndpointVeth Veth(NetworkPlan plan, OverlayLink link) => new()
    {
        LinkName = OverlayLinks.NameOf(link.Endpoint),
        Mac = link.Mac,
        Addresses = [.. Addresses(plan, link.Address)],
        OtherSubnets = [.. plan.SubnetsBeside(link.Address).Select(subnet => subnet.ToNetwork())],
        AllowEntries = plan.AllowEntries.TryGetValue(link.Endpoint, out ImmutableArray<AllowEntry> allowEntries) ? allowEntries : null,
    };

    private static IEnumerable<SubnetAddress> Addresses(NetworkPlan plan, uint address)
    {
        if (plan.HasIpv4)
        {
            yield return new(Ipv4.ToAddress(address), (plan.Subnets.Holding(address) ?? plan.Subnet).PrefixLength);
        }

        if (plan.Ipv6 is { } ipv6)
        {
            yield return new(ipv6.Counterpart(address, plan.Subnets), ipv6.PrefixLength);
        }
    }
}
