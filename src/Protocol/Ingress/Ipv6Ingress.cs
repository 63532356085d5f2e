namespace MeshNet.Protocol.Ingress;

/// <summary>Decides where the kernel forwards IPv6 clients: only to targets that are known to answer them. The proxy, which speaks IPv4 to the others, keeps the rest.</summary>
public static class Ipv6Ingress
{
    /// <summary>Adds <see cref="IngressRoute.Ipv6Targets"/> and <see cref="IngressRoute.ProxiedClients"/>.</summary>
    /// <param name="listeners">Those of this host's containers.</param>
    public static IngressRoute Extend(IngressRoute route, MeshView view, IReadOnlyCollection<Ipv6Listener> listeners)
    {
        HostPaths paths = new(view);
        (IPAddress Address, IngressRecord Host)[] hops =
        [
            .. from host in view.Ingress
               where view.Nodes.ContainsKey(host.Key) && host.Value.Ipv6Ports.Any(port => port.Contains(route.Ports))
               let address = paths.AddressesOf(host.Key).Source
               where route.Targets.Any(target => target.Address.Equals(address))
               select (address, host.Value),
        ];
        IngressRoute extended = route with
        {
            Ipv6Targets = Counterparts(route.Targets),
            Entries = [.. route.Entries.Select(WithIpv6)],
        };
        if (extended.Ipv6Targets.IsEmpty)
        {
            return extended;
        }

        // A container answers one of its own routed network directly, and a host delivers replies to its own addresses to itself.
        IEnumerable<IPNetwork> routed =
            from network in view.Networks.Values where network.Record is { DriverOptions.IsRouted: true, Ipv6: not null } select network.Record.Ipv6!.Value.ToNetwork();
        IEnumerable<IPNetwork> hosts = hops.SelectMany(hop => hop.Host.Ipv6Addresses).Select(address => new IPNetwork(address, 128));
        return extended with { ProxiedClients = [.. routed.Concat(hosts).Distinct()] };

        // An edge carries no IPv6.
        IngressEntry WithIpv6(IngressEntry entry) =>
            entry.IsOfEdge ? entry : entry with { Ipv6Targets = Counterparts(entry.Targets) };

        ValueArray<IngressTarget> Counterparts(ValueArray<IngressTarget> targets) =>
        [
            .. from target in targets
               from listener in listeners.Distinct()
               where target.IsHere && target.Address.Equals(listener.Ipv4)
               where (listener.Protocol, listener.Port) == (route.Protocol, target.Port)
               select target with { Address = listener.Ipv6 },
            .. from hop in hops
               join target in targets on hop.Address equals target.Address
               select target with { Address = TransitPlan.Ipv6Of(hop.Address) },
        ];
    }

    /// <summary>Whether a container of this host answers IPv6 for each host that may forward to it.</summary>
    public static bool IsServedHere(IngressRoute route)
    {
        IngressEntry[] ofHosts =
            [.. route.Entries.Where(entry => entry is { IsOfEdge: false, Targets.IsEmpty: false })];
        return ofHosts.Length > 0 && ofHosts.All(entry => entry.Ipv6Targets.Any(target => target.IsHere));
    }
}

/// <summary>A socket of a local container that accepts IPv6.</summary>
/// <param name="Ipv4">The address at which this host reaches the container.</param>
/// <param name="Ipv6">The same for IPv6.</param>
public sealed record Ipv6Listener(IPAddress Ipv4, IPAddress Ipv6, string Protocol, ushort Port);
