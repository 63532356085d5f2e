using MeshNet.Protocol.Ingress;

namespace MeshNet.Protocol.Ports;

/// <summary>All ports that MeshNet serves on a host. The first claim that covers an address and port owns it.</summary>
public sealed class PortTable
{
    public static readonly PortTable Empty = new([]);

    private PortTable(IEnumerable<PortClaim> claims) => Claims = [.. claims.OrderBy(claim => claim.Use)];

    public ImmutableArray<PortClaim> Claims { get; }

    /// <param name="address">As in <see cref="PortClaim.Address"/>.</param>
    public PortClaim? OwnerOf(string protocol, IPAddress? address, ushort port) =>
        Claims.FirstOrDefault(claim => claim.Covers(protocol, address, port));

    public bool IsServedBy(IPAddress responder, string protocol, ushort port) =>
        Claims.Any(claim => claim.Ports.Contains(protocol, port) && claim.Responders.Contains(responder));

    public PortTable WithPublished(GatewayPlan plan)
    {
        IEnumerable<PortClaim> published =
            from lease in plan.Leases.Values
            from port in lease.Ports
            select new PortClaim(PortUse.Published, port.OnHost, port.HostAddress, plan.AddressesOf(lease))
            {
                ContainerId = lease.ContainerId,
            };
        return new(Claims.Where(claim => claim.Use != PortUse.Published).Concat(published));
    }

    /// <param name="addresses">The addresses at which ingress ports open; none for all.</param>
    public PortTable WithIngress(ImmutableArray<IngressRoute> routes, ImmutableArray<IPAddress> addresses)
    {
        IEnumerable<PortClaim> forwarded =
            from route in routes
            let targets = route.Entries.SelectMany(entry => entry.Targets.Concat(entry.Ipv6Targets))
            select new PortClaim(PortUse.Forwarded, route.Ports, null, RespondersOf(targets));
        IEnumerable<PortClaim> open =
            from route in routes
            where route.Exclusion is null
            let responders = RespondersOf(route.Targets.Concat(route.Ipv6Targets))
            from address in addresses.DefaultIfEmpty()
            select new PortClaim(PortUse.Ingress, route.Ports, address, responders) { Except = route.Taken };
        return new([.. Claims.Where(claim => claim.Use == PortUse.Published), .. forwarded, .. open]);
    }

    /// <summary>The claims of either table whose flows may be stale. Ingress lets TCP connections finish.</summary>
    public PortClaim[] ChangedSince(PortTable former) =>
    [
        .. Claims.Except(former.Claims).Concat(former.Claims.Except(Claims))
            .Where(claim => claim.Use == PortUse.Published || claim.Ports.Protocol == "udp"),
    ];

    /// <summary>The TCP claims of ingress in a former table, with only the responders that they have lost.</summary>
    public PortClaim[] AbandonedSince(PortTable former) =>
    [
        .. from claim in former.Claims.Except(Claims)
           where claim.Use != PortUse.Published && claim.Ports.Protocol == "tcp"
           let kept = Claims.Where(one => one.Ports == claim.Ports).SelectMany(one => one.Responders)
           let lost = claim with { Responders = [.. claim.Responders.Except(kept)] }
           where !lost.Responders.IsEmpty
           select lost,
    ];

    /// <summary>Whether the owner of a flow's port has changed, and the flow does not lead to the new one.</summary>
    public bool IsStale(PortTable former, string protocol, IPAddress address, ushort port, IPAddress responder)
    {
        PortClaim? owner = OwnerOf(protocol, address, port);
        return owner != former.OwnerOf(protocol, address, port) && owner?.Responders.Contains(responder) != true;
    }

    /// <summary>A proxied target is left out, so that the claim changes when the kernel takes over.</summary>
    private static ValueArray<IPAddress> RespondersOf(IEnumerable<IngressTarget> targets) =>
        [.. targets.Where(target => !target.IsProxied).Select(target => target.Address).Distinct()];
}
