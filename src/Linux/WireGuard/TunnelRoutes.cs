using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.WireGuard;

/// <summary>The addresses and routes of the tunnel's WireGuard device.</summary>
internal static class TunnelRoutes
{
    /// <summary>Both ranges of <see cref="TunnelAddresses"/>.</summary>
    private static readonly IPNetwork s_tunnelled =
        new(TunnelAddresses.Sources.BaseAddress, TunnelAddresses.Sources.PrefixLength - 1);

    /// <param name="keepsDefault">The device has a default route, and the host's address has not changed.</param>
    public static PlannedLink Plan(string device, TunnelPlan plan, bool keepsDefault)
    {
        IPAddress[] own = plan.Addresses is { } tunnel ? [plan.Own, tunnel.Source, tunnel.Destination] : [plan.Own];
        List<Route> routes = [.. plan.Narrow.Select(path => To(TunnelEnd.Whole(path.Destination), path.Mtu))];
        if (plan.Addresses is not null)
        {
            routes.Add(To(s_tunnelled, mtu: null));
        }

        // Of several IPv4 addresses the kernel would choose the oldest, and plain peers accept only the underlay's.
        bool needsSource = plan.Addresses is not null && plan.Own.AddressFamily == AddressFamily.InterNetwork;
        if (needsSource || !keepsDefault)
        {
            IPNetwork everywhere = new(OverlayPlan.AnyAddressLike(plan.Own), 0);
            routes.Add(new(everywhere) { PreferredSource = needsSource ? plan.Own : null });
        }

        bool keepsTunnel = plan is { KeepsUnknown: true, Addresses: null };
        return new(device)
        {
            Mtu = plan.Mtu,
            Addresses = [.. own.Select(PlannedLink.Alone)],
            PrunesAddress = address => !(keepsTunnel && TunnelAddresses.Contains(address)),
            Routes = [.. routes],
            PrunesRoute = route => !plan.KeepsUnknown && IsOfPath(route),
        };

        Route To(IPNetwork destination, int? mtu) => new(destination)
        {
            PreferredSource = s_tunnelled.Contains(destination.BaseAddress) ? plan.Addresses!.Source : plan.Own,
            Mtu = mtu,
        };
    }

    private static bool IsOfPath(Route route) =>
        route.Table is null && (route.Mtu is not null || s_tunnelled.Contains(route.Destination.BaseAddress));
}
