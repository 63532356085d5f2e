using System.Runtime.ExceptionServices;
using MeshNet.Linux.Addresses;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Routes;

namespace MeshNet.Linux.Plans;

/// <summary>
/// Compares a <see cref="NamespacePlan"/> with the kernel and changes what differs. Tables are written first and
/// removed last, so that no traffic is unfiltered. Everything else is added before its predecessor is removed, so that
/// no packet is lost.
/// </summary>
public sealed class PlanDiffer
{
    /// <summary>The metric that the kernel gives an IPv6 route without one.</summary>
    private const uint Ipv6Metric = 1024;

    private readonly RoutingNetlink _netlink;
    private readonly NamespacePlan _plan;
    private readonly KernelResult _result;
    private readonly Dictionary<int, PlannedLink> _links = [];
    private ExceptionDispatchInfo? _firstRefusal;

    private PlanDiffer(RoutingNetlink netlink, NamespacePlan plan, KernelResult result)
    {
        _netlink = netlink;
        _plan = plan;
        _result = result;
    }

    /// <param name="result">Receives a description of each change.</param>
    /// <exception cref="IOException">
    /// The kernel refused. A refused address, route or rule does not keep the others from being applied.
    /// </exception>
    public static void Apply(RoutingNetlink netlink, KernelResult result, NamespacePlan plan) =>
        new PlanDiffer(netlink, plan, result).Run();

    private static (uint? Table, IPNetwork Destination, uint? Metric) KeyOf(Route route) =>
        (route.Table, route.Destination, route.Metric);

    private static Route AsListed(Route route)
    {
        bool isIpv6 = route.Destination.BaseAddress.AddressFamily == AddressFamily.InterNetworkV6;
        return isIpv6 && route.Metric is null ? route with { Metric = Ipv6Metric } : route;
    }

    private void Run()
    {
        foreach ((string name, string? body) in _plan.Tables.Where(table => table.Body is not null))
        {
            _result.Edited(new NftablesTable(name, [], body!, _netlink.Namespace).Ensure());
        }

        // A link is set up after its sysctls, or it would first get an IPv6 link-local address.
        Link[] links = [.. _plan.Links.Select(EnsureLink)];
        if (!_plan.Sysctls.IsEmpty)
        {
            _result.Edits.AddRange(Sysctl.Ensure(_netlink.Namespace, _plan.Sysctls));
        }

        EnsureAddresses();
        foreach (Link down in links.Where(link => !link.IsUp))
        {
            Change(down, new LinkChange { Up = true });
        }

        EnsureRoutes();
        EnsureRules(AddressFamily.InterNetwork);
        EnsureRules(AddressFamily.InterNetworkV6);
        _firstRefusal?.Throw();
        foreach ((string name, _) in _plan.Tables.Where(table => table.Body is null))
        {
            _result.Edited(new NftablesTable(name, [], "", _netlink.Namespace).Delete());
        }
    }

    private Link EnsureLink(PlannedLink wanted)
    {
        Link? link = _netlink.Links.Find(wanted.Name);
        if (link is not null && wanted.IsOutdated?.Invoke(link) == true)
        {
            _netlink.Links.Delete(link.Index);
            link = null;
        }

        // Creating fails where another program's link has the name, which must stay as it is (I11).
        if (link?.Group != OverlayNames.LinkGroup && wanted.Create is { } create)
        {
            create();
            _result.Edited($"created {wanted.Name}");
        }

        link ??= _netlink.Links.Get(wanted.Name);
        if (wanted.Mtu is { } mtu && mtu != link.Mtu)
        {
            Change(link, new LinkChange { Mtu = mtu });
        }

        _links[link.Index] = wanted;
        return link;
    }

    private void Change(Link link, LinkChange change)
    {
        _netlink.Links.Set(link.Index, change);
        _result.Edited($"set {link.Name} {change}");
    }

    private void EnsureAddresses()
    {
        foreach ((int index, PlannedLink link) in _links)
        {
            if (link.Addresses.IsEmpty && link.PrunesAddress is null)
            {
                continue;
            }

            IReadOnlyList<InterfaceAddress> present = _netlink.Addresses.ListOf(index);
            InterfaceAddress[] wanted =
                [.. link.Addresses.Select(own => new InterfaceAddress(index, own.Address, own.PrefixLength))];
            InterfaceAddress[] stale =
            [
                .. present.Except(wanted)
                    .Where(own => !own.Address.IsIPv6LinkLocal && link.PrunesAddress?.Invoke(own.Address) == true),
            ];

            // Deleting a subnet's first address also deletes those that were added after it.
            ILookup<bool, InterfaceAddress> byHasSubnet =
                stale.ToLookup(own => own.PrefixLength < PlannedLink.Alone(own.Address).PrefixLength);
            Edit(byHasSubnet[true], _netlink.Addresses.Delete, $"removed from {link.Name} the address");
            Edit(wanted.Except(present), _netlink.Addresses.Add, $"gave {link.Name} the address");
            Edit(byHasSubnet[false], _netlink.Addresses.Delete, $"removed from {link.Name} the address");
        }
    }

    private void EnsureRoutes()
    {
        IEnumerable<Route> overLinks =
            _links.SelectMany(link => link.Value.Routes, (link, route) => route with { LinkIndex = link.Key });
        Route[] wanted = [.. overLinks.Concat(_plan.Routes).Select(AsListed)];
        if (_plan.PrunesRoute is null && _plan.Links.All(link => link.PrunesRoute is null))
        {
            Array.ForEach(wanted, route => Write(route, _netlink.Routes.AddIfMissing));
            return;
        }

        IReadOnlyList<Route> present =
            _netlink.Routes.ListWhere(route => route.IsOurs || LinkOf(route) is not null || IsPruned(route));
        HashSet<(uint?, IPNetwork, uint?)> replaceable = [.. present.Select(KeyOf)];
        foreach (Route missing in wanted.Except(present))
        {
            // Adding fails where another program has the route, which must stay as it is (I11).
            Action<Route> set = replaceable.Contains(KeyOf(missing)) ? _netlink.Routes.Replace : _netlink.Routes.Add;
            Write(missing, route =>
            {
                set(route);
                return true;
            });
        }

        IEnumerable<Route> stale = present.Where(IsPruned).ExceptBy(wanted.Select(KeyOf), KeyOf);
        Edit(stale, _netlink.Routes.Delete, "removed the route");
    }

    private PlannedLink? LinkOf(Route route) => _links.GetValueOrDefault(route.LinkIndex ?? 0);

    private bool IsPruned(Route route) =>
        _plan.PrunesRoute?.Invoke(route) == true || LinkOf(route)?.PrunesRoute?.Invoke(route) == true;

    /// <param name="write">Returns whether it changed anything.</param>
    private void Write(Route route, Predicate<Route> write) => Attempt(() =>
    {
        try
        {
            _result.Edited(write(route) ? $"set the route {route}" : null);
        }
        catch (IOException refusal) when (_plan.OnRouteRefused is { } report)
        {
            report(route, refusal);
        }
    });

    private void EnsureRules(AddressFamily family)
    {
        PolicyRule[] wanted = [.. _plan.Rules.Where(rule => rule.Family == family)];
        if (wanted.Length == 0 && _plan.PrunesRule is null)
        {
            return;
        }

        IReadOnlyList<PolicyRule> present = _netlink.Rules.List(family);
        if (Edit(wanted.Except(present), _netlink.Rules.Add, "added the routing rule"))
        {
            IEnumerable<PolicyRule> stale =
                present.Except(wanted).Where(rule => _plan.PrunesRule?.Invoke(rule) == true);
            Edit(stale, _netlink.Rules.Delete, "removed the routing rule");
        }
    }

    /// <returns>Whether all edits succeeded.</returns>
    private bool Edit<T>(IEnumerable<T> items, Action<T> edit, string done)
    {
        bool succeeded = true;
        foreach (T item in items)
        {
            succeeded &= Attempt(() =>
            {
                edit(item);
                _result.Edited($"{done} {item}");
            });
        }

        return succeeded;
    }

    private bool Attempt(Action step)
    {
        try
        {
            step();
            return true;
        }
        catch (IOException refusal)
        {
            _firstRefusal ??= ExceptionDispatchInfo.Capture(refusal);
            return false;
        }
    }
}
