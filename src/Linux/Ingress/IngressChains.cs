using MeshNet.Linux.Firewall;
using MeshNet.Linux.Names;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Linux.Ingress;

/// <summary>
/// The iptables chains of ingress in one address family. They accept its connections in Docker's FORWARD chain, after
/// the operator's rules in DOCKER-USER have seen them, whether the kernel forwards them or the daemon proxies them.
/// </summary>
/// <exception cref="IOException">From every operation, when iptables refuses.</exception>
public sealed class IngressChains(GatewayHost host, AddressFamily family)
{
    /// <summary>The chain that INPUT jumps to.</summary>
    public const string ProxiedChain = "meshnet_proxied";

    private const string Translated = "-m conntrack --ctstate DNAT";

    private readonly ForwardRules _forward = new(host, IngressRules.Chain, family);
    private readonly BridgeRuleCopies _copies = new(host, family);
    private readonly InputRules _input = new(host, ProxiedChain, family);
    private ImmutableArray<string> _accepted = [];
    private ImmutableArray<string>? _proxied;

    /// <summary>Null until DOCKER-USER has been read.</summary>
    private bool? _hasCopies;

    public bool HasForwardRules => !_accepted.IsEmpty;

    /// <param name="isIncremental">Assumes that the rules have not drifted.</param>
    /// <returns>A description of the change; null if nothing was missing.</returns>
    public string? EnsureForwarded(ImmutableArray<IngressRoute> routes, bool isIncremental)
    {
        ImmutableArray<string> accepted = Accepted(routes);
        if (isIncremental && accepted.SequenceEqual(_accepted))
        {
            return null;
        }

        bool? hadCopies = _hasCopies;
        bool hasCopies = _copies.Ensure();
        _accepted = accepted;
        string? edit = _forward.Ensure([.. hasCopies ? ToCopies(routes) : [], .. accepted]);
        if (!hasCopies && hadCopies != false)
        {
            DeleteCopies();
        }

        _hasCopies = hasCopies;

        // The operator's new rule is no drift.
        return hadCopies == !hasCopies ? null : edit;
    }

    /// <returns>A description of the change; null if there was no such chain.</returns>
    public string? DeleteForwarded()
    {
        _accepted = [];
        string? edit = _forward.Delete();
        if (_hasCopies != false)
        {
            DeleteCopies();
            _hasCopies = false;
        }

        return edit;
    }

    /// <summary>Leads the clients that the proxy takes from other machines through DOCKER-USER.</summary>
    /// <param name="routes">Those whose outside clients may be proxied.</param>
    /// <param name="addresses">Those at which the ports open; none for all.</param>
    /// <param name="uplinks">The names of the bridges that lead to other machines.</param>
    public void EnsureProxied(
        IEnumerable<IngressRoute> routes, ImmutableArray<IPAddress> addresses, string[] uplinks, bool isIncremental)
    {
        ImmutableArray<string> rules = Proxied([.. routes.Where(one => one.Exclusion is null)], addresses, uplinks);
        bool isSame = _proxied?.SequenceEqual(rules) == true;
        if (!isSame || !(isIncremental || rules.IsEmpty))
        {
            _input.Ensure(rules);
            _proxied = rules;
        }
    }

    private static string Numbers(PortRange ports) => ports.Numbers.Replace('-', ':');

    private static IEnumerable<string> ByPort(ImmutableArray<IngressRoute> routes) =>
        from route in routes
        where route.Exclusion is null
        select $"-p {route.Protocol} {Translated} --ctorigdstport {Numbers(route.Ports)}";

    private static ImmutableArray<string> Accepted(ImmutableArray<IngressRoute> routes) =>
    [
        $"-i {OverlayNames.TransitPrefix}+ {Translated} -j ACCEPT",
        $"-o {OverlayNames.TransitPrefix}+ {Translated} -j ACCEPT",
        .. ByPort(routes).Select(match => $"{match} -j ACCEPT"),
    ];

    private IEnumerable<string> ToCopies(ImmutableArray<IngressRoute> routes)
    {
        TransitAddresses transit = family == TransitAddresses.V4.Family ? TransitAddresses.V4 : TransitAddresses.V6;
        return ByPort(routes).Prepend($"{Translated} --ctorigdst {transit.Hosts}")
            .Select(match => $"{match} --ctdir ORIGINAL -j {BridgeRuleCopies.Chain}");
    }

    private void DeleteCopies() => new ForwardRules(host, BridgeRuleCopies.Chain, family).Delete();

    /// <summary>The host's own containers reach a published port without passing DOCKER-USER, too.</summary>
    private ImmutableArray<string> Proxied(IngressRoute[] open, ImmutableArray<IPAddress> addresses, string[] uplinks)
    {
        IEnumerable<string> places = addresses.IsEmpty
            ? [""]
            : addresses.Where(one => one.AddressFamily == family).Select(one => $"-d {EgressRule.Only(one)} ");
        string[] jumps =
        [
            .. from route in open
               from place in places
               let ports = RangeRules.IsLarge(route) ? $"{route.ProxyPort}" : Numbers(route.Ports)
               select $"{place}{ToPorts(route, ports)} -j {ForwardRules.UserChain}",
        ];
        IEnumerable<string> taken =
            from route in open
            where !RangeRules.IsLarge(route)
            from port in route.Taken.Items
            select ToPorts(route, $"{port}");
        bool hasDockerLikeUplink = uplinks.Any(name => name.StartsWith("br-", StringComparison.Ordinal));
        string[] inside = ["lo", "docker0", EngineGateway.NetworkName, GatewayLinks.Bridge];
        IEnumerable<string> skipped = inside.Concat(hasDockerLikeUplink ? [] : ["br-+"]).Select(link => $"-i {link}");
        return jumps.Length == 0 ? [] : [.. skipped.Concat(taken).Select(match => $"{match} -j RETURN"), .. jumps];

        static string ToPorts(IngressRoute route, string ports) =>
            $"-p {route.Protocol} -m {route.Protocol} --dport {ports}";
    }
}
