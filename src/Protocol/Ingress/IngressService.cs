using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Ingress;

/// <summary>An ingress port or range, and its backend containers.</summary>
/// <param name="Members">Healthy or not, in the order in which they claimed the port.</param>
/// <param name="Losers">Containers that claimed the port later under other names, or an overlapping range.</param>
public sealed record IngressService(string Protocol, ushort Port, ImmutableArray<IngressMember> Members, ImmutableArray<IngressMember> Losers)
{
    public PortRange Ports => Members[0].Port.Ports;

    /// <summary>"80/tcp".</summary>
    public string Place => Ports.ToString();

    /// <summary>The service name, taken from the first member.</summary>
    public string Name => Members[0].ServiceName;

    /// <summary>The names of the hosts that any member asks for; null if one asks for every host.</summary>
    public IEnumerable<string>? Hosts => Members.Any(member => member.Port.Hosts is null) ? null : Members.SelectMany(member => member.Port.Hosts!.Split('+')).Distinct();

    /// <summary>A label may leave out a host's domain.</summary>
    public static bool IsNamed(NodeRecord host, string name) => HostNames.Matches(host.Name, name);

    /// <summary>Which of some members this host's clients may use, and why.</summary>
    public static ServiceAnswer Answer(IngressMember[] asking, MeshView view) =>
        asking is [var first, ..] && view.Networks.GetValueOrDefault(first.Network) is { } network
            ? ServiceRule.Among(network, view.Self, asking.Select(member => member.Endpoint))
            : ServiceAnswer.None;

    /// <summary>The members in the <see cref="Answer"/>.</summary>
    public static IngressMember[] Eligible(IngressMember[] asking, MeshView view) =>
        Answer(asking, view) is { Host: not null } kept
            ? [.. asking.Where(member => kept.Eligible.Contains(member.Endpoint.Id))]
            : asking;

    /// <summary>The containers to which this host may lead the visitors from its own tunnel to an edge.</summary>
    public IEnumerable<IngressMember> MembersFor(EdgeRecord edge, MeshView view) =>
        Members.Where(member => member.AsksFor(edge) && (member.Host == view.Self || TakesSecondHops(member, view)));

    /// <summary>
    /// A host cannot tell from which edge another host has a visitor. So it gives those visitors only to a container
    /// that names every edge that its containers of the service name.
    /// </summary>
    public bool TakesSecondHops(IngressMember member, MeshView view) => view.Edges.Any(member.AsksFor)
        && view.Edges.All(edge =>
            member.AsksFor(edge) || !Members.Any(other => other.Host == member.Host && other.AsksFor(edge)));

    /// <summary>
    /// All ingress services of the mesh: a pure function of the replica (R10). <see cref="ServiceRule"/> says which containers are one service, and the first to claim a
    /// port wins it.
    /// </summary>
    /// <param name="claimants">All endpoints that ask for ports; others may be among them.</param>
    internal static ImmutableArray<IngressService> AllOf(
        IEnumerable<(NetworkId Network, EndpointView Endpoint)> claimants,
        HostSites sites) => WithoutOverlaps(
    [
        .. from claimant in claimants
           where !claimant.Endpoint.HasExited
           from port in claimant.Endpoint.Record.Ingress
           group new IngressMember(claimant.Network, claimant.Endpoint, port)
           {
               ClosedOn = port.Hosts is null ? sites.ClosedFor(claimant.Endpoint.Owner) : [],
           }
               by (port.Port, port.Protocol, port.Further) into asked
           orderby asked.Key
           select Of(asked.Key.Protocol, asked.Key.Port, [.. asked.OrderBy(member => member.Port.Since).ThenBy(member => member.Endpoint.Id)]),
    ]);

    /// <summary>Stamps a container's ports, reusing the stamps of its service's other members if there are any.</summary>
    /// <param name="described">The container's record on that network, with its names.</param>
    public static ImmutableArray<IngressPort> Claim(
        NetworkView? network, EndpointId id, EndpointRecord described, ImmutableArray<IngressPort> wanted, Func<ulong> next)
    {
        if (wanted.IsEmpty)
        {
            return [];
        }

        IEnumerable<EndpointView> others = (network?.Endpoints.Values ?? []).Where(one => !one.Record.Ingress.IsEmpty);
        IngressPort[] known =
        [
            .. described.Ingress,
            .. ServiceRule.PeersOf(new(id, default, described), others).SelectMany(other => other.Record.Ingress),
        ];
        return [.. wanted.Select(port => port with
        {
            Since = known.Where(other => other.Place == port.Place).Select(other => (ulong?)other.Since).Min() ?? next(),
        })];
    }

    /// <summary>A claim that overlaps an earlier one loses all of its ports, as with Docker's <c>-p</c>.</summary>
    private static ImmutableArray<IngressService> WithoutOverlaps(ImmutableArray<IngressService> claims)
    {
        if (claims.All(claim => claim.Ports.Count == 1))
        {
            return claims;
        }

        List<IngressService> winners = [];
        foreach (IngressService claim in claims.OrderBy(claim => claim.Members[0].Port.Since))
        {
            int rival = winners.FindIndex(winner => winner.Ports.Overlaps(claim.Ports));
            if (rival < 0)
            {
                winners.Add(claim);
                continue;
            }

            IngressService first = winners[rival];
            winners[rival] = first with { Losers = [.. first.Losers, .. claim.Members, .. claim.Losers] };
        }

        return [.. winners.OrderBy(winner => winner.Port).ThenBy(winner => winner.Protocol, StringComparer.Ordinal)];
    }

    private static IngressService Of(string protocol, ushort port, IngressMember[] asked)
    {
        SortedSet<EndpointId> service =
        [
            .. from first in asked.Where(asked[0].IsSameContainer)
               let others = asked.Where(one => one.Network == first.Network).Select(one => one.Endpoint)
               from peer in ServiceRule.PeersOf(first.Endpoint, others)
               select peer.Id,
        ];
        IngressMember[] members =
            [.. asked.Where(member => service.Contains(member.Endpoint.Id)).DistinctBy(member => member.Container)];
        return new(
            protocol, port, [.. members], [.. asked.Where(one => !members.Any(one.IsSameContainer)).DistinctBy(one => one.Container)]);
    }
}

/// <summary>A container that claims an ingress port.</summary>
/// <param name="Endpoint">One of its endpoints: a container may be on several networks.</param>
public sealed record IngressMember(NetworkId Network, EndpointView Endpoint, IngressPort Port)
{
    public (NodeId Host, string Id) Container { get; } = (Endpoint.Owner, Endpoint.Record.ContainerId);

    public NodeId Host => Endpoint.Owner;

    public bool IsHealthy { get; } = Endpoint.Record.Health is EndpointHealth.None or EndpointHealth.Healthy;

    /// <summary>Its label names no place: the port opens on all hosts but <see cref="ClosedOn"/>, on no edge.</summary>
    public bool IsEverywhere => Port.Hosts is null;

    /// <summary>
    /// The public hosts and those at other sites, if its own host is not public and its label names no place. A server
    /// that joins must not publish what was meant for the LAN (I19).
    /// </summary>
    public ValueArray<NodeRecord> ClosedOn { get; init; } = [];

    /// <summary>The entry of a label that opens the port on its own host and on those of <see cref="ClosedOn"/>.</summary>
    public string EntryForPublicHosts(MeshView view)
    {
        IEnumerable<NodeRecord?> hosts = ClosedOn.Prepend(view.Nodes.GetValueOrDefault(Host));
        string names = string.Join('+', hosts.OfType<NodeRecord>().Select(host => host.Name));
        return $"{Port.Ports.Numbers}:{Port.ContainerPorts}@{names}";
    }

    internal string ServiceName =>
        Endpoint.Record.Aliases.FirstOrDefault(alias => alias != EndpointRecord.ShortId(Endpoint.Record.ContainerId)) ?? Endpoint.Name;

    public bool AsksFor(NodeRecord? host) => Port.Hosts is { } places
        ? host is not null && places.Split('+').Any(name => IngressService.IsNamed(host, name))
        : !ClosedOn.Any(closed => closed == host);

    public bool AsksFor(EdgeRecord edge) => Port.Hosts?.Split('+').Contains(edge.Name) == true;

    internal bool IsSameContainer(IngressMember other) => Container == other.Container;
}
