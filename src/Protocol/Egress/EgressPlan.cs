using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Policy;

namespace MeshNet.Protocol.Egress;

/// <summary>The desired kernel state of this host's egress lists, and of its work as an exit host.</summary>
/// <param name="Open">The links of containers that are known to have no list.</param>
/// <param name="HoldsNewLinks">A container with a list is starting, and its link is not known yet.</param>
/// <param name="Transit">Null if this host neither is an exit host nor uses one.</param>
public sealed record EgressPlan(
    ValueArray<FilteredLink> Filtered,
    ValueArray<ContainerLink> Open,
    bool HoldsNewLinks,
    EgressSettings Settings,
    EgressSite Site,
    TransitPlan? Transit)
{
    /// <summary>Changes with each start of a container with a list, which may have created a bridge to hold.</summary>
    public long Starts { get; init; }

    /// <summary>Allow rules with addresses are on the same links, and share the hold of new ones.</summary>
    public InboundPlan Inbound { get; init; } = InboundPlan.None;

    /// <summary>The containers with a list on routed networks, whose gateway is the host.</summary>
    public ValueArray<RoutedSender> Routed { get; init; }

    /// <summary>Those of the containers with a list. MeshNet's own gateway links are named after them.</summary>
    public ValueArray<EndpointId> Endpoints { get; init; }

    /// <summary>The namespaces in which an interface carries only replies until its link has the list.</summary>
    public ValueArray<SandboxLinks> Gated { get; init; }

    /// <summary>The paths of the namespaces whose containers are known to have no list.</summary>
    public ValueArray<string> Ungated { get; init; }

    /// <summary>The gateway addresses of the containers whose outbound connections are recorded.</summary>
    public ValueArray<IPAddress> Watched { get; init; }

    /// <summary>A watched container's address is not known yet, and may be among a previous daemon's.</summary>
    public bool KeepsWatched { get; init; }
}

/// <param name="ExitFor">The destinations that this host serves as an exit host.</param>
public sealed record EgressSettings(EgressList ExitFor, bool IsDryRun);

/// <summary>The host's end of a container's veth: a port of a bridge, or its ingress link.</summary>
public sealed record ContainerLink(int Index, string Name, bool IsIngress)
{
    /// <summary>Its bridge is no gateway bridge, but one of the container's Docker networks.</summary>
    public bool HasNeighbours { get; init; }
}

/// <summary>A container with a list on a routed network, which identifies it by its MAC address.</summary>
/// <param name="Routes">Null while the list is unknown.</param>
/// <param name="CountedLink">The index of the container's link for which its refusals are counted; 0 for none.</param>
public sealed record RoutedSender(NetworkId Network, MacAddress Mac, ValueArray<EgressRoute>? Routes, int CountedLink);

/// <param name="Routes">Null while the list is unknown: the link keeps its rules, or else carries only replies.</param>
public sealed record FilteredLink(ContainerLink Link, ValueArray<EgressRoute>? Routes)
{
    /// <summary>The container's addresses on routed networks, from which it replies through this link.</summary>
    public ValueArray<IPAddress> RoutedAddresses { get; init; }

    /// <summary>Set only for a routed network's gateway link, which all of its containers share.</summary>
    public ValueArray<RoutedSender> Senders { get; init; }

    /// <summary>The same for all links that a container has until it exits; empty while it is not known.</summary>
    public string Container { get; init; } = "";

    /// <summary>The rules that have a domain name.</summary>
    public IEnumerable<EgressRule> Named => (Routes ?? []).Select(one => one.Rule).Where(rule => rule.Name is not null);
}

/// <summary>What happens to the traffic that a rule matches.</summary>
/// <param name="Exit">Null if the traffic leaves from this host, or is refused.</param>
/// <param name="IsRefused">The rule names exit hosts, and none of them serves the traffic.</param>
public sealed record EgressRoute(EgressRule Rule, ExitHost? Exit = null, bool IsRefused = false);

public sealed record ExitHost(string Name, TransitPeer Peer, bool IsDead)
{
    /// <summary>The host's advertised address, unless it serves that by an entry other than "internet".</summary>
    public IPAddress? Unserved { get; init; }
}

/// <summary>What the lists need to know about this host's surroundings.</summary>
/// <param name="Local">The host's own addresses and its IPv6 LANs, which are not the internet even if public.</param>
/// <param name="Resolvers">The DNS servers that Docker asks from within a container.</param>
public sealed record EgressSite(ValueArray<IPNetwork> Local, ValueArray<IPAddress> Resolvers)
{
    public static readonly EgressSite Empty = new([], []);

    public IEnumerable<EgressRoute> DnsRoutes =>
        Resolvers.SelectMany(LookupRules.RulesFor).Select(rule => new EgressRoute(rule));

    /// <summary>An exit host for the internet also serves its DNS servers, so that lookups can leave from it.</summary>
    public EgressList WithResolvers(EgressList offer)
    {
        IEnumerable<EgressRule> resolvers = Resolvers.Where(server => server.GetAddressBytes().Length == sizeof(uint))
            .Take(ExitHosts.ResolversMax)
            .SelectMany(LookupRules.RulesFor)
            .Take(EgressList.RulesMax - offer.Rules.Length);
        return offer.Rules.Any(LookupRules.ReachesInternet) ? new([.. resolvers.Union(offer.Rules)]) : offer;
    }

    /// <summary>Behind 1:1 NAT, the address that this host advertises is on none of its links.</summary>
    public EgressSite WithAdvertised(IPAddress? address) =>
        address is null ? this : this with { Local = [.. Local.Union([EgressRule.Only(address)])] };

    public IEnumerable<EgressRoute> RoutesTo(IPAddress address, IEnumerable<EgressRoute> routes) =>
        routes.Where(route => route.Rule.Covers(address, Local));
}

/// <summary>A container's ways out, as the kernel shows them.</summary>
/// <param name="Foreign">The container's interfaces on other drivers' networks.</param>
/// <param name="HasForeignGateway">One of those has the default route, so Docker adds no gateway bridge.</param>
public sealed record SandboxLinks(ValueArray<ContainerLink> Links, ValueArray<string> Foreign, bool HasForeignGateway)
{
    /// <summary>The container's addresses on the gateway bridge.</summary>
    public ValueArray<IPAddress> GatewayAddresses { get; init; }

    /// <summary>Those by which the host reaches the container on each of its links.</summary>
    public ValueArray<LinkAddress> Addresses { get; init; }

    /// <summary>The file by which the namespace was opened; empty if it does not exist yet.</summary>
    public string Path { get; init; } = "";

    /// <summary>The indexes in the container of the interfaces that may send once its links have a list.</summary>
    public ValueArray<int> Passable { get; init; }

    /// <summary>The container's interfaces that lead outside without passing the host's firewall.</summary>
    public ValueArray<string> Unfilterable { get; init; }

    /// <summary>One of those has the default route.</summary>
    public bool HasUnfilterableGateway { get; init; }

    public IEnumerable<ContainerLink> Outbound => Links.Where(link => !link.IsIngress);

    public ContainerLink? GatewayLink => Outbound.FirstOrDefault(link => !link.HasNeighbours);

    public bool HasGateway => HasForeignGateway || GatewayLink is not null;
}

/// <summary>The traffic to one outside address and port that the kernel has counted since it was last asked.</summary>
/// <param name="What">"tcp/443", "ping" or "protocol 47".</param>
/// <param name="Age">The time since the last packet.</param>
public sealed record EgressCount(ConnectionOutcome Outcome, IPAddress To, string What, long Packets, TimeSpan Age)
{
    /// <summary>The link whose list refused the packets; 0 for other counts.</summary>
    public int LinkIndex { get; init; }

    /// <summary>The packets came from that address, and the allow rules of the link's container refused them.</summary>
    public bool IsInbound { get; init; }

    /// <summary>A watched container's gateway address or, on an exit host, the sending host's.</summary>
    public IPAddress? Source { get; init; }
}
