using MeshNet.Linux.Containers;
using MeshNet.Linux.Egress;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Monitoring;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Plans;
using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Ipam;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// Limits what a container sends through a gateway bridge, and the TCP segments that it asks for. The limit is on its
/// routes: all networks share the bridge, and a veth with a smaller MTU would drop larger packets in silence.
/// </summary>
public sealed class EgressMtu(NetworkNamespace host)
{
    /// <summary>More changes than a start makes. Later ones are paced, as a container can cause any number.</summary>
    private const int UnpacedChanges = 64;

    private static readonly TimeSpan s_pace = TimeSpan.FromMilliseconds(250);

    /// <summary>Runs until cancelled, because Docker writes the routes anew whenever a network is connected.</summary>
    /// <exception cref="IOException">The container has exited, or the kernel refused.</exception>
    public async Task KeepAsync(int processId, int mtu, CancellationToken cancellation)
    {
        using ContainerSide container = ContainerSide.Open(processId);
        using NetworkMonitor monitor = NetworkMonitor.OpenForRoutes(container.Namespace, watchIPv6: true);
        for (long changes = 0; ; changes++)
        {
            for (int queued = monitor.Events.Count; queued > 0; queued--)
            {
                monitor.Events.TryRead(out _);
            }

            Limit(container, mtu);
            await monitor.Events.ReadAsync(cancellation);
            if (changes > UnpacedChanges)
            {
                await Task.Delay(s_pace, cancellation);
            }
        }
    }

    private void Limit(ContainerSide container, int mtu)
    {
        using RoutingNetlink outside = RoutingNetlink.Open(host);
        foreach (ContainerLink port in EgressLinks.Read(outside, container.Namespace).Links)
        {
            if (outside.Links.Find(port.Index) is { MasterIndex: not null, PeerIndex: { } peer }
                && container.Netlink.Links.Find(peer) is { IsUp: true } end
                && end.Mtu > mtu)
            {
                container.Netlink.Routes.Fit(end.Index, present => Math.Min(present ?? mtu, mtu));
                LimitIpv6(container, end, Math.Max(mtu, Ipv6Subnets.MtuMin));
            }
        }
    }

    private static void LimitIpv6(ContainerSide container, Link end, int mtu)
    {
        string name = $"ipv6/conf/{end.Name}/mtu";
        if (int.TryParse(Sysctl.Read(container.Namespace, name), out int present) && present > mtu)
        {
            PlanDiffer.Apply(container.Netlink, new(), new() { Sysctls = [new(name, $"{mtu}")] });
        }
    }
}
