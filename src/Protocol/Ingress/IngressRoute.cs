namespace MeshNet.Protocol.Ingress;

/// <summary>Where a host sends new connections to a service's port.</summary>
/// <param name="Targets">Empty: nobody can be reached now.</param>
public sealed record IngressRoute(string Protocol, ushort Port, ImmutableArray<IngressTarget> Targets)
{
    /// <summary>
    /// Containers here come first: they see the client's address, and no packet takes a detour. Those that are not well, and those on hosts
    /// that do not answer, are left out while there are others, a dead host's before any; a host whose daemon is away may still serve (I2, I3).
    /// </summary>
    /// <param name="silent">Hosts that do not answer.</param>
    /// <param name="places">Where this host reaches its own containers, by their ids.</param>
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

/// <summary>A container here, or another host that has some.</summary>
/// <param name="Members">How many containers it stands for: it gets as many shares of the connections.</param>
public readonly record struct IngressTarget(IPAddress Address, ushort Port, int Members, bool IsHere);
