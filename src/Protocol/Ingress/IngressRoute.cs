namespace MeshNet.Protocol.Ingress;

/// <summary>Where a host sends new connections to a service's port.</summary>
/// <param name="Targets">Empty if no backend is reachable.</param>
public sealed record IngressRoute(string Protocol, ushort Port, ImmutableArray<IngressTarget> Targets)
{
    /// <summary>
    /// Prefers local containers: they see the client's address and save a hop. Unhealthy containers and those on unresponsive or, worst, dead hosts are used only if
    /// there are no others; a host whose daemon is down may still serve (I2, I3).
    /// </summary>
    /// <param name="silent">Hosts that membership calls dead, or that have left.</param>
    /// <param name="places">The addresses at which this host reaches its own containers, by id.</param>
    public static IngressRoute Of(
        IngressService service, MeshView view, IReadOnlySet<NodeId> silent, IReadOnlyDictionary<string, uint> places)
    {
        IngressMember[] usable =
        [
            .. service.Members
                .Where(member => member.Host == view.Self ? places.ContainsKey(member.Container.Id) : IsOpen(service, member.Host, view))
                .GroupBy(member => (member.Endpoint.IsOnDeadHost, IsSick: !member.IsHealthy, IsSilent: silent.Contains(member.Host)))
                .MinBy(group => group.Key) ?? Enumerable.Empty<IngressMember>(),
        ];
        IngressTarget[] here =
        [
            .. usable.Where(member => member.Host == view.Self)
                .Select(member => new IngressTarget(Ipv4.ToAddress(places[member.Container.Id]), member.Port.ContainerPort, 1, IsHere: true)),
        ];
        return new(service.Protocol, service.Port, here.Length > 0 ? [.. here] :
        [
            .. usable.GroupBy(member => member.Host)
                .Select(host => new IngressTarget(view.Nodes[host.Key].Vtep, service.Port, host.Count(), IsHere: false)),
        ]);
    }

    public bool Equals(IngressRoute? other) =>
        other is not null && (Protocol, Port) == (other.Protocol, other.Port) && Targets.AsSpan().SequenceEqual(other.Targets.AsSpan());

    public override int GetHashCode() => Port;

    private static bool IsOpen(IngressService service, NodeId host, MeshView view) =>
        view.Nodes.ContainsKey(host)
        && view.Ingress.TryGetValue(host, out ImmutableArray<PortRange> open)
        && open.Any(port => port.Contains(service.Protocol, service.Port));
}

/// <summary>A local container, or another host that has backends.</summary>
/// <param name="Members">The number of containers behind it, which is its load-balancing weight.</param>
public readonly record struct IngressTarget(IPAddress Address, ushort Port, int Members, bool IsHere);
