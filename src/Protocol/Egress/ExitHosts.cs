using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Protocol.Egress;

/// <summary>Chooses the exit host for each rule of a list.</summary>
/// <param name="dead">The hosts that membership has declared dead.</param>
public sealed class ExitHosts(MeshView view, ImmutableSortedSet<NodeId> dead)
{
    /// <summary>The host attribute that has the destinations which a host serves.</summary>
    public const string Offer = "exit-for";

    /// <summary>The DNS servers that are tried at one exit. Resolver libraries read at most three in all.</summary>
    public const int ResolversMax = 2;

    /// <summary>Docker's choice for a container that can use none of its host's DNS servers.</summary>
    private static readonly ImmutableArray<IPAddress> s_defaultResolvers = [new([8, 8, 8, 8]), new([8, 8, 4, 4])];

    private static readonly EgressRule s_ipv4 = new(new(IPAddress.Any, 0), IsInternet: false, Ports: null);

    private readonly HostPaths _paths = new(view);
    private readonly Dictionary<string, Candidate> _candidates = [];

    public TransitPlan? Transit { get; } = AnyIn(view) ? TransitPlan.Of(view, hasIngress: true) : null;

    public static bool AnyIn(MeshView view) =>
        !view.Edges.IsEmpty || view.Attributes.Keys.Any(host => view.AttributeOf(host, Offer) != "");

    /// <summary>A dead exit host comes last, but is still used: only its daemon may be down (I2).</summary>
    public IEnumerable<EgressRoute> RoutesOf(EgressRule rule)
    {
        if (rule.Exits.Length == 0)
        {
            return [new(rule)];
        }

        return rule.Exits.Split('+')
            .Select(Find)
            .OrderBy(candidate => candidate.Exit is { IsDead: true })
            .SelectMany(candidate => candidate.Serve(rule))
            .Take(EgressList.RulesMax)
            .Append(new(rule, IsRefused: true));
    }

    /// <summary>The routes to the DNS servers of a list whose internet traffic all leaves from exits.</summary>
    /// <returns>Null if its lookups leave from this host; empty if no exit serves them.</returns>
    public ImmutableArray<EgressRoute>? LookupRoutesOf(EgressList list, EgressSite site)
    {
        if (LookupRules.FindExits(list) is not { } names)
        {
            return null;
        }

        Candidate[] candidates =
        [
            .. names.Split('+').Select(Find).Where(one => !one.Served.IsEmpty).OrderBy(one => one.Exit?.IsDead == true),
        ];
        if (candidates is [{ Exit: null }, ..])
        {
            return null;
        }

        EgressRule[] listed = [.. list.Rules.Where(IsOneDnsServer)];
        IEnumerable<EgressRoute> routes = listed.Length > 0
            ? listed.SelectMany(RoutesOf).Where(route => !route.IsRefused)
            : candidates.Where(one => one.Exit is not null)
                .SelectMany(one => ResolversAt(one, site).SelectMany(LookupRules.RulesFor).SelectMany(one.Serve));
        return [.. routes.Distinct()];
    }

    public IEnumerable<Problem> ProblemsOf(EgressRule rule, string container)
    {
        foreach (string name in rule.Exits.Split('+', StringSplitOptions.RemoveEmptyEntries))
        {
            Candidate candidate = Find(name);
            if (!candidate.Serve(rule).Any())
            {
                string reason = candidate.Obstacle ?? $"its setting egress.exit-for does not cover '{rule}'";
                yield return EgressProblems.ExitUnusable.Raise($"{container} {name}", (container, name, reason));
            }
            else if (candidate.Exit is { IsDead: true })
            {
                bool hasSpare = RoutesOf(rule).First().Exit is not { IsDead: true };
                yield return (hasSpare ? EgressProblems.ExitReplaced : EgressProblems.ExitDead).Raise(name, name);
            }
        }
    }

    private static bool IsOneDnsServer(EgressRule rule) =>
        LookupRules.IsDnsServer(rule)
        && rule.Subnet is { PrefixLength: 32 } subnet
        && s_ipv4.Covers(subnet.BaseAddress, []);

    /// <summary>An exit host offers its own servers. An edge has none, so it carries queries to public ones.</summary>
    private static IEnumerable<IPAddress> ResolversAt(Candidate exit, EgressSite site)
    {
        IPAddress[][] choices =
        [
            [.. exit.Served.Where(IsOneDnsServer).Select(rule => rule.Subnet!.Value.BaseAddress).Distinct()],
            [.. site.Resolvers.Where(one => s_ipv4.Covers(one, []) && EgressRule.IsPublic(one, site.Local))],
            [.. s_defaultResolvers],
        ];
        return choices.First(servers => servers.Length > 0).Take(ResolversMax);
    }

    private Candidate Find(string name)
    {
        if (!_candidates.TryGetValue(name, out Candidate? known))
        {
            // A host that was installed again has the name of its dead predecessor.
            known = view.Nodes.Where(host => IngressService.IsNamed(host.Value, name))
                .OrderBy(host => (dead.Contains(host.Key), host.Value.Name.Length))
                .Select(host => Describe(host.Key))
                .FirstOrDefault(DescribeEdge(name));
            _candidates[name] = known;
        }

        return known;
    }

    private Candidate DescribeEdge(string name)
    {
        if (view.EdgeNamed(name) is not { } edge)
        {
            return new([], Obstacle: "the mesh has no host or edge of that name");
        }

        if (Transit?.Edges.FirstOrDefault(one => one.Address.Equals(edge.PeerAddress)) is not { } peer)
        {
            string renew = ShellCommand.Of($"meshnet edge renew {edge.Name}");
            return new([], Obstacle: $"the edge's file lacks this host, so run '{renew}'");
        }

        ExitHost exit = new(edge.Name, peer, EdgeMembers.IsSilent(edge, view))
        {
            Unserved = AddressText.Address(edge.Address),
        };
        return new([s_ipv4 with { IsInternet = true }], exit, "an edge leads only to public IPv4 addresses");
    }

    private Candidate Describe(NodeId host)
    {
        if (host == view.Self)
        {
            return new([new(Subnet: null, IsInternet: false, Ports: null)]);
        }

        EgressList offer = EgressList.ParseOffer(view.AttributeOf(host, Offer));
        if (offer.Rules.IsEmpty)
        {
            return new([], Obstacle: "it is no exit host, since its setting egress.exit-for is empty");
        }

        IPAddress address = _paths.AddressesOf(host).Source;
        if (Transit?.Peers.FirstOrDefault(one => one.Address.Equals(address)) is not { } peer)
        {
            return new([], Obstacle: "no transit link leads there");
        }

        IPAddress own = view.Nodes[host].Vtep;
        bool servesOwn = offer.Rules.Any(rule => rule.Covers(own, [EgressRule.Only(own)]));
        ExitHost exit = new(view.Nodes[host].Name, peer, dead.Contains(host)) { Unserved = servesOwn ? null : own };
        return new([.. offer.Rules.Select(s_ipv4.Intersect).OfType<EgressRule>()], exit);
    }

    /// <param name="Exit">Null for this host, and for one that serves nothing.</param>
    private sealed record Candidate(ImmutableArray<EgressRule> Served, ExitHost? Exit = null, string? Obstacle = null)
    {
        public IEnumerable<EgressRoute> Serve(EgressRule rule) =>
            Served.Select(rule.Intersect).OfType<EgressRule>().Select(common => new EgressRoute(common, Exit));
    }
}
