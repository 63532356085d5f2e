using MeshNet.Linux.Addresses;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;

namespace MeshNet.Linux.Overlay;

/// <summary>A network's anycast gateway. Every host with containers on the network serves it to them with the same MAC, so any host will do.</summary>
public static class OverlayGateway
{
    /// <summary>The metric of a container's default route via the gateway: any other default route wins.</summary>
    public const uint LastMetric = 4096;

    private const string Settings = "/proc/sys/net";

    internal static void EnsureOnBridge(OverlayNamespace hidden, OverlayPlan plan, KernelResult result)
    {
        hidden.Namespace.Run(StopForwarding);
        EnsureAddresses(plan, hidden.Netlink, hidden.Namespace, hidden.Netlink.Links.Get(OverlayNames.Bridge), result);
    }

    /// <summary>
    /// Makes this host the gateway of a routed network: a veth end in its namespace has the addresses, so the host, and traffic that it forwards, can reach the
    /// local containers. A failure does not affect traffic between containers.
    /// </summary>
    internal static void EnsureOnHost(OverlayHost host, OverlayNamespace hidden, string network, OverlayPlan plan, KernelResult result)
    {
        string name = OverlayNames.GatewayLinkPrefix + OverlayNames.DigitsOf(network);
        try
        {
            // Every host uses the same gateway MAC, so its frames must not reach other hosts.
            LinkOperations links = hidden.Netlink.Links;
            if (links.Get(OverlayNames.Vxlan) is { IsIsolated: not true } vxlan)
            {
                links.Set(vxlan.Index, new LinkChange { Isolated = true });
                result.Edited($"set {vxlan.Name} isolated");
            }

            (_, Link end) = new HostLink(host, links, OverlayNames.GatewayPort, name).Ensure(plan, plan.GatewayMac, result);
            EnsureAddresses(plan, host.Netlink, host.Namespace, end, result);
        }
        catch (IOException refusal)
        {
            result.Failed(KernelObject.Link, name, $"this host cannot reach its containers: {refusal.Message}");
        }
    }

    /// <summary>Gives a link the gateway's addresses and no others.</summary>
    private static void EnsureAddresses(OverlayPlan plan, RoutingNetlink netlink, NetworkNamespace where, Link link, KernelResult result)
    {
        InterfaceAddress[] wanted = [.. plan.Gateways.SelectMany(plan.AddressesOf).Select(own => new InterfaceAddress(link.Index, own.Address, own.PrefixLength))];

        // Skip link-local addresses: the kernel's own and the MLD querier's.
        InterfaceAddress[] present = [.. netlink.Addresses.List().Where(address => address.LinkIndex == link.Index && !address.Address.IsIPv6LinkLocal)];
        foreach (InterfaceAddress unknown in present.Except(wanted))
        {
            netlink.Addresses.Delete(unknown);
            result.Edited($"removed address {unknown} of {link.Name}");
        }

        foreach (InterfaceAddress missing in wanted.Except(present))
        {
            if (missing.Address.AddressFamily == AddressFamily.InterNetworkV6)
            {
                where.Run(() => InterfaceIpv6.Enable(link.Name));
            }

            netlink.Addresses.Add(missing);
            result.Edited($"gave {link.Name} the address {missing}");
        }
    }

    /// <summary>
    /// Disables forwarding in the calling thread's namespace, which inherited the host's settings. Packets routed by an overlay's bridge would bypass the rules
    /// between containers.
    /// </summary>
    private static void StopForwarding()
    {
        foreach (string family in new[] { "ipv4", "ipv6" })
        {
            string path = $"{Settings}/{family}/conf/all/forwarding";
            // Absent where the kernel was booted without IPv6.
            if (File.Exists(path) && File.ReadAllText(path).Trim() != "0")
            {
                File.WriteAllText(path, "0");
            }
        }
    }
}
