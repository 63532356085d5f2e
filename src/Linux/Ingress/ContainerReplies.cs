using MeshNet.Linux.Host;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Plans;
using MeshNet.Linux.Routes;
using Tmds.Linux;

namespace MeshNet.Linux.Ingress;

/// <summary>Keeps the <see cref="ReplyRules"/> of one container, and the routes that they select.</summary>
/// <exception cref="IOException">From every operation, when the kernel refuses.</exception>
public sealed class ContainerReplies(RoutingNetlink inside)
{
    private const uint Replies = RoutingTable.IngressReplies;

    private static readonly AddressFamily[] s_families = [AddressFamily.InterNetwork, AddressFamily.InterNetworkV6];

    /// <param name="entries">That of IPv4 comes first.</param>
    /// <param name="mtuMax">The largest reply that reaches every other host.</param>
    /// <param name="mayLoosen">Whether a strict <c>rp_filter</c> is only inherited from its host.</param>
    /// <returns>False if the kernel does not let the rules change the replies' TTL.</returns>
    public bool Ensure(ContainerEntry[] entries, int mtuMax, Func<bool> mayLoosen)
    {
        // The reverse path of a request is the container's ordinary route, which a strict filter must not insist on.
        (string, string) loose = ($"ipv4/conf/{entries[0].Interface.Name}/rp_filter", "2");
        PlanDiffer.Apply(inside, new(), new()
        {
            Routes = [.. entries.Select(entry => RouteOf(entry, mtuMax))],
            PrunesRoute = route => route.Table == Replies,
            Sysctls = FiltersRequests(entries[0]) && mayLoosen() ? [loose] : [],
        });
        foreach (LeadingRules rules in entries.Select(entry => new LeadingRules(inside, entry.Family.Family, Replies)))
        {
            rules.Ensure(rules.Template with { Mark = Replies });
        }

        try
        {
            EnsureTable(entries, mtuMax, mayRewrite: true);
            return true;
        }
        catch (NftablesException refusal) when (refusal.Errno == LibC.EPERM)
        {
            EnsureTable(entries, mtuMax, mayRewrite: false);
            return false;
        }
    }

    /// <summary>Whether another program's routing rules may take the replies to clients on the internet.</summary>
    public bool MayBeDiverted(ContainerEntry entry) =>
        !IsOrdinaryRoute(entry) && new LeadingRules(inside, entry.Family.Family, Replies).Earlier().Length > 0;

    /// <summary>Whether <c>rp_filter</c> drops requests from the internet. The higher of two values applies.</summary>
    public bool FiltersRequests(ContainerEntry entry) => !IsOrdinaryRoute(entry)
        && new[] { "all", entry.Interface.Name }
            .Max(link => Sysctl.Read(inside.Namespace, $"ipv4/conf/{link}/rp_filter")) == "1";

    public void Remove()
    {
        NftablesTable.Delete(ReplyRules.Table, inside.Namespace);
        NftablesTable.Delete(ContainerFirewallProbe.Table, inside.Namespace);
        RemoveRouting();
    }

    internal void RemoveRouting()
    {
        foreach (AddressFamily family in s_families)
        {
            new LeadingRules(inside, family, Replies).Ensure();
        }

        PlanDiffer.Apply(inside, new(), new() { PrunesRoute = route => route.Table == Replies });
    }

    private static Route RouteOf(ContainerEntry entry, int mtuMax) =>
        new(new(OverlayPlan.AnyAddressLike(entry.Gateway), 0))
        {
            Table = Replies,
            Gateway = entry.Gateway,
            LinkIndex = entry.Interface.Index,
            OnLink = !entry.Own.Subnet.Contains(entry.Gateway),
            IsOurs = true,
            Mtu = mtuMax < entry.Interface.Mtu ? mtuMax : null,
        };

    private void EnsureTable(ContainerEntry[] entries, int mtuMax, bool mayRewrite)
    {
        IEnumerable<string> parts =
            entries.Select(entry => new ReplyRules(entry, mayRewrite, isNarrow: mtuMax < entry.Interface.Mtu).Body);
        PlanDiffer.Apply(inside, new(), new() { Tables = [(ReplyRules.Table, string.Concat(parts))] });
    }

    /// <summary>Whether IPv4 replies to the internet would take the entry's interface without our rules.</summary>
    private bool IsOrdinaryRoute(ContainerEntry entry)
    {
        try
        {
            IPAddress client = HostNetwork.Anywhere(AddressFamily.InterNetwork);
            return inside.Routes.Match(entry.Own.Address, client, udpPort: 0).LinkIndex == entry.Interface.Index;
        }
        catch (NetlinkException)
        {
            // The kernel answers with an error where a route or rule rejects the packet.
            return false;
        }
    }
}
