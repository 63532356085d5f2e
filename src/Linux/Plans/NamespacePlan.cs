using MeshNet.Linux.Links;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Plans;

/// <summary>
/// What one feature wants in one network namespace. <see cref="PlanDiffer"/> makes it so. Several features share the
/// host's namespace with other programs, so nothing is removed unless the plan's predicates claim it.
/// </summary>
public sealed record NamespacePlan
{
    /// <summary>The nftables tables, by family and name. A table whose body is null is removed.</summary>
    public ImmutableArray<(string Name, string? Body)> Tables { get; init; } = [];

    public ImmutableArray<PlannedLink> Links { get; init; } = [];

    /// <summary>The settings, by their path under /proc/sys/net.</summary>
    public ImmutableArray<(string Name, string Value)> Sysctls { get; init; } = [];

    /// <summary>The routes over links that the plan does not manage.</summary>
    public ImmutableArray<Route> Routes { get; init; } = [];

    /// <summary>
    /// Selects the routes that are removed unless the plan has them. If neither the plan nor any of its links has such
    /// a predicate, routes are only added where missing, and not listed: a host may have a million.
    /// </summary>
    public Predicate<Route>? PrunesRoute { get; init; }

    /// <summary>Receives each route that the kernel refuses. Without it, a refusal fails the plan.</summary>
    public Action<Route, IOException>? OnRouteRefused { get; init; }

    /// <summary>The policy routing rules. Beside other programs' rules, use <see cref="LeadingRules"/>.</summary>
    public ImmutableArray<PolicyRule> Rules { get; init; } = [];

    /// <summary>Selects the routing rules that are removed unless the plan has them.</summary>
    public Predicate<PolicyRule>? PrunesRule { get; init; }
}

/// <summary>A link that must be up, with its addresses and the routes over it.</summary>
public sealed record PlannedLink(string Name)
{
    /// <summary>The metric of the kernel's route to an IPv6 address's subnet.</summary>
    private const uint Ipv6SubnetMetric = 256;

    /// <summary>Creates the link; null for a link that something else creates.</summary>
    public Action? Create { get; init; }

    /// <summary>Selects an existing link of this name that must be deleted and created again.</summary>
    public Predicate<Link>? IsOutdated { get; init; }

    /// <summary>Null leaves the MTU as it is.</summary>
    public int? Mtu { get; init; }

    public ImmutableArray<SubnetAddress> Addresses { get; init; } = [];

    /// <summary>Selects the addresses that are removed unless the plan has them. IPv6 link-local ones stay.</summary>
    public Predicate<IPAddress>? PrunesAddress { get; init; }

    /// <summary>The differ fills in each route's <see cref="Route.LinkIndex"/>.</summary>
    public ImmutableArray<Route> Routes { get; init; } = [];

    /// <summary>Selects the routes over this link that are removed unless the plan has them.</summary>
    public Predicate<Route>? PrunesRoute { get; init; }

    /// <summary>The kernel adds the route to an address's subnet only once, so this restores a deleted one.</summary>
    public PlannedLink WithSubnetRoutes() =>
        this with { Routes = [.. Routes, .. Addresses.Where(own => own != Alone(own.Address)).Select(SubnetRouteOf)] };

    /// <summary>An address without a subnet around it.</summary>
    public static SubnetAddress Alone(IPAddress address) =>
        new(address, address.AddressFamily == AddressFamily.InterNetworkV6 ? 128 : 32);

    private static Route SubnetRouteOf(SubnetAddress own) =>
        own.IsIpv6 ? new(own.Subnet) { Metric = Ipv6SubnetMetric } : new(own.Subnet) { PreferredSource = own.Address };
}
