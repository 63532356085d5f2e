namespace MeshNet.Protocol.Ingress;

/// <summary>Decides where the kernel forwards IPv6 clients: only to targets that are known to answer them. The proxy, which speaks IPv4 to the others, keeps the rest.</summary>
public static class Ipv6Ingress
{
    /// <summary>Adds <see cref="IngressRoute.Ipv6Targets"/> and <see cref="IngressRoute.ProxiedClients"/>.</summary>
    /// <param name="listeners">Those of this host's containers.</param>
    public static IngressRoute Extend(IngressRoute route, MeshView view, IReadOnlyCollection<Ipv6Listener> listeners)
    {
        HostPaths paths = new(view);
        (IngressTarget Target, IngressRecord Host)[] hops =
        [
            .. from host in view.Ingress
               where view.Nodes.ContainsKey(host.Key) && host.Value.Ipv6Ports.Any(port => port.Contains(route.Ports))
               let address = paths.AddressesOf(host.Key).Source
               from target in route.Targets
               where target.Address.Equals(address)
               select (target with { Address = TransitPlan.Ipv6Of(address) }, host.Value),
        ];
        ImmutableArray<IngressTarget> targets =
        [
            .. from target in route.Targets
               from listener in listeners.Distinct()
               where target.IsHere && target.Address.Equals(listener.Ipv4) && (listener.Protocol, listener.Port) == (route.Protocol, target.Port)
               select target with { Address = listener.Ipv6 },
            .. hops.Select(hop => hop.Target),
        ];
        if (targets.IsEmpty)
        {
            return route;
        }

        // A container answers one of its own routed network directly, and a host delivers replies to its own addresses to itself.
        IEnumerable<IPNetwork> routed =
            from network in view.Networks.Values where network.Record is { DriverOptions.IsRouted: true, Ipv6: not null } select network.Record.Ipv6!.Value.ToNetwork();
        IEnumerable<IPNetwork> hosts = hops.SelectMany(hop => hop.Host.Ipv6Addresses).Select(address => new IPNetwork(address, 128));
        return route with { Ipv6Targets = targets, ProxiedClients = [.. routed.Concat(hosts).Distinct()] };
    }
}

/// <summary>A socket of a local container that accepts IPv6.</summary>
/// <param name="Ipv4">The address at which this host reaches the container.</param>
/// <param name="Ipv6">The same for IPv6.</param>
public sealed record Ipv6Listener(IPAddress Ipv4, IPAddress Ipv6, string Protocol, ushort Port);
