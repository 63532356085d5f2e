namespace MeshNet.Protocol.Policy;

/// <summary>
/// The policy of a host that exposes a network without <c>--allow</c>. A container with an egress list reaches that
/// host only as far as its list has the host's address on the network.
/// </summary>
public sealed class ExposedHostRules(NetworkView network)
{
    /// <limit of="Containers" beyond="further ones open no exposed host">
    /// Rules of an egress list that name addresses of one of the container's networks
    /// </limit>
    public const int RulesMax = 8;

    private readonly EgressList? _ofNetwork = NetworkPolicy.EgressListOf(network.Record);

    /// <summary>Whether some container has a list. The host then admits only the senders that it knows.</summary>
    public bool AreNeeded => _ofNetwork is not null || network.Endpoints.Values.Any(HasList);

    public static bool HasList(EndpointView? endpoint) =>
        endpoint?.Record.Labels.Has(ContainerLabels.EgressToHosts) == true;

    /// <summary>The value of <see cref="ContainerLabels.EgressToHosts"/> for a container's list.</summary>
    public static string Summarize(EgressList list, NetworkRecord record)
    {
        IEnumerable<EgressRule> own =
            record.Ipv4Subnets.All.Select(subnet => new EgressRule(subnet.ToNetwork(), IsInternet: false, Ports: null));
        IEnumerable<EgressRule> rules =
            list.Rules.Where(rule => IsLocal(rule) && own.Any(subnet => subnet.Intersect(rule) is not null));
        return $"{new EgressList([.. rules.Take(RulesMax)])}";
    }

    /// <summary>What one endpoint may send to the host, as rules without a sender.</summary>
    public IEnumerable<AllowRule> Between(EndpointView sender, EndpointView host)
    {
        string? told = sender.Record.Labels.Find(ContainerLabels.EgressToHosts);
        EgressList? list = told is null ? _ofNetwork : EgressList.Parse(told);
        if (list is null || !sender.IsContainer)
        {
            return [AllowRule.Everything];
        }

        IPAddress address = Ipv4.ToAddress(host.Address);
        return
            from rule in list.Rules
            where IsLocal(rule) && rule.Covers(address, local: [])
            select rule.Ports is { } ports
                ? new AllowRule("", ports.Protocol, ports.First) { Further = (ushort)(ports.Last - ports.First) }
                : AllowRule.Everything;
    }

    private static bool IsLocal(EgressRule rule) => rule is { IsInternet: false, Exits: "" };
}
