using MeshNet.Linux.Addresses;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Names;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;
using MeshNet.Linux.Transit;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>The links of our gateway bridge in the host's namespace: the bridge with its address, and its end of each container's veth.</summary>
public sealed class GatewayDevices(GatewayHost host)
{
    /// <inheritdoc cref="GatewayHost.Warn"/>
    public Action<Problem> Warn => host.Warn;

    private LinkOperations Links => host.Netlink.Links;

    /// <summary>The bridge's subnet in the kernel; null if there is no bridge or it has no IPv4 address.</summary>
    public Block? Subnet()
    {
        if (Links.Find(GatewayLinks.Bridge) is not { } bridge)
        {
            return null;
        }

        InterfaceAddress? address = host.Netlink.Addresses.ListOf(bridge.Index)
            .FirstOrDefault(candidate => candidate.Address.AddressFamily == AddressFamily.InterNetwork);
        return address is null ? null : Block.Containing(Ipv4.ToUnit(address.Address), (byte)address.PrefixLength);
    }

    /// <summary>Creates or repairs the bridge.</summary>
    /// <returns>Its index.</returns>
    public int EnsureBridge(GatewayPlan plan, KernelResult result)
    {
        SubnetAddress ipv4 = new(Ipv4.ToAddress(plan.Gateway), plan.Subnet.PrefixLength);
        PlannedLink bridge = new(GatewayLinks.Bridge)
        {
            Create = () => CreateBridge(plan),
            Addresses = plan.Ipv6 is { } ipv6 ? [ipv4, new(plan.Ipv6Gateway!, ipv6.PrefixLength)] : [ipv4],
        };
        PlanDiffer.Apply(host.Netlink, result, new()
        {
            Links = [bridge.WithSubnetRoutes()],
            Sysctls = plan.Ipv6 is null ? [InterfaceIpv6.Off(bridge.Name)] : InterfaceIpv6.OnWithLoopback(bridge.Name),
        });
        int index = Links.Get(bridge.Name).Index;

        // The proxy of a published port sends from this address for public clients. The route ends with the bridge.
        Route source = TransitRoutes.To(TransitAddresses.V4.Gateway, index) with { IsLocal = true };
        PlanDiffer.Apply(host.Netlink, result, new() { Routes = [source] });
        return index;
    }

    private void CreateBridge(GatewayPlan plan)
    {
        // Without a fixed MAC, a bridge adopts a port's MAC and changes it when that port is removed.
        MacAddress mac = MacOf(plan.Gateway);
        Links.CreateBridge(new() { Name = GatewayLinks.Bridge, Mac = mac, Group = OverlayNames.LinkGroup, Up = true });
        Links.AddAlternativeName(Links.Get(GatewayLinks.Bridge).Index, GatewayLinks.FullName);
    }

    /// <summary>The host ends of the veths, by name.</summary>
    /// <param name="leases">Only those of these leases; null for all.</param>
    public IReadOnlyDictionary<string, Link> Ports(IEnumerable<EndpointId>? leases = null) =>
        (leases?.Select(GatewayLinks.NameOf).Select(Links.Find).OfType<Link>() ?? Links.List())
            .Where(link => link.Kind == "veth" && GatewayLinks.IsName(link.Name))
            .ToDictionary(link => link.Name);

    /// <summary>Reports the name of the bridge or of a veth when it is deleted, by this daemon too.</summary>
    public IDisposable WatchDeletions(Action<string> deleted)
    {
        NetworkMonitor monitor = NetworkMonitor.Open(host.Namespace);
        ListenAsync().ObserveLoop("the monitor of the gateway bridge");
        return monitor;

        async Task ListenAsync()
        {
            await foreach (NetworkEvent happened in monitor.Events.ReadAllAsync())
            {
                if (happened is NetworkEvent.LinkDeleted { Link.Name: var name }
                    && (name == GatewayLinks.Bridge || GatewayLinks.IsName(name)))
                {
                    deleted(name);
                }
            }
        }
    }

    /// <summary>Removes the veths that belong to no lease.</summary>
    public void RemoveUnknown(GatewayPlan plan, IReadOnlyDictionary<string, Link> ports, KernelResult result)
    {
        HashSet<string> known = [.. plan.Leases.Keys.Select(GatewayLinks.NameOf)];
        Link[] unknown = [.. ports.Values.Where(link => !known.Contains(link.Name)).OrderBy(link => link.Name, StringComparer.Ordinal)];
        if (unknown.Length == 0)
        {
            return;
        }

        Links.DeleteAll(unknown.Select(link => link.Index));
        foreach (Link link in unknown)
        {
            result.Edited($"removed {link.Name}");
        }
    }

    /// <summary>Creates or repairs a lease's veth.</summary>
    /// <param name="port">Our end of it, if there is one.</param>
    /// <param name="side">The namespace of the other end.</param>
    /// <param name="chooseName">Names the other end of a new veth.</param>
    public Link EnsureVeth(
        GatewayLease lease, int bridge, Link? port, RoutingNetlink side, Func<string> chooseName, KernelResult result)
    {
        Link? end = port?.PeerIndex is { } peer ? side.Links.Find(peer) : null;
        if (end is not null && end.Mac == MacOf(lease.Address) && end.PeerIndex == port!.Index)
        {
            RepairPort(port, bridge, result);
            return end;
        }

        // An existing port belongs to a previous sandbox of the container.
        if (port is not null)
        {
            Delete(port.Name);
        }

        string name = chooseName();
        CreateVeth(lease, bridge, name, side.Namespace);
        result.Edited($"created {GatewayLinks.NameOf(lease.Endpoint)}");
        return side.Links.Get(name);
    }

    internal GivenGateways GivenTo(EndpointId endpoint, ProcessLease lease) => new(Links, endpoint, lease);

    /// <summary>Creates a lease's veth, with the container's end down and without an address.</summary>
    private void CreateVeth(GatewayLease lease, int bridge, string interfaceName, Linux.Namespaces.NetworkNamespace container)
    {
        string name = GatewayLinks.NameOf(lease.Endpoint);
        Links.CreateVeth(new NewVeth
        {
            Name = name,
            Up = true,
            MasterIndex = bridge,
            Group = OverlayNames.LinkGroup,
            Peer = new VethPeer
            {
                Name = interfaceName,
                Mac = MacOf(lease.Address),
                Group = OverlayNames.LinkGroup,
                Namespace = container,
            },
        });
        Links.Set(Links.Get(name).Index, new LinkChange { Isolated = true });
    }

    /// <summary>Repairs drift on the host end of a veth.</summary>
    private void RepairPort(Link port, int bridge, KernelResult result)
    {
        LinkChange change = new()
        {
            Up = port.IsUp ? null : true,
            MasterIndex = port.MasterIndex == bridge ? null : bridge,
        };
        if (change != new LinkChange())
        {
            Links.Set(port.Index, change);
            result.Edited($"set {port.Name} {change}");
        }

        // A port that is added to the bridge starts without isolation.
        if (change.MasterIndex is not null)
        {
            Links.Set(port.Index, new LinkChange { Isolated = true });
        }
    }

    /// <summary>
    /// Isolates a port from the other isolated ones, which holds even after a firewall flush. Hairpin NAT cannot pass between such ports, so one with published
    /// ports is open, and only <see cref="HairpinRules.Isolation"/> guards it.
    /// </summary>
    public void SetIsolation(Link port, bool isOpen, KernelResult result)
    {
        if (port.IsIsolated != !isOpen || port.IsHairpin != isOpen)
        {
            Links.Set(port.Index, new LinkChange { Isolated = !isOpen, Hairpin = isOpen });
            result.Edited(isOpen ? $"set {port.Name} hairpin on" : $"isolated {port.Name}");
        }
    }

    /// <returns>True if the link existed.</returns>
    public bool Delete(string name) => Links.Delete(name);

    /// <summary>Derived from the address, so a reused address has the same MAC and no neighbour entry on this host goes stale.</summary>
    public static MacAddress MacOf(uint address) => MacAddress.LocallyAdministered(0x42_0000_0000UL | address);
}
