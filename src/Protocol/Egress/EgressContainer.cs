namespace MeshNet.Protocol.Egress;

/// <summary>A container of this host that has an egress list.</summary>
/// <param name="Source">Where the list comes from, as in "the label meshnet.egress".</param>
/// <param name="Routes">Null until Docker has told the container's labels.</param>
public sealed record EgressContainer(
    string Name,
    string Network,
    ImmutableArray<EndpointId> Endpoints,
    EgressList List,
    string Source,
    ImmutableArray<EgressRoute>? Routes,
    ImmutableArray<ContainerLink> Links)
{
    public string Id { get; init; } = "";

    /// <summary>Its label's key is misspelt, so its list is empty.</summary>
    public bool IsMisspelt { get; init; }

    /// <summary>If it is not, that is the cause of every refusal, and has a problem of its own.</summary>
    public bool IsListReadable => List.Error is null && !IsMisspelt;

    /// <summary>How the container can bypass its list; null if it cannot.</summary>
    public string? Bypass { get; init; }

    /// <summary>Why the container cannot use all that its list allows; null if it can.</summary>
    public string? Closed { get; init; }

    /// <summary>Its default route is on an interface that sends only replies.</summary>
    public bool IsCutOff { get; init; }

    public ImmutableArray<LearnedAddress> Learned { get; init; } = [];

    /// <inheritdoc cref="ExitHosts.LookupRoutesOf"/>
    public ImmutableArray<EgressRoute>? LookupRoutes { get; init; }

    /// <returns>Null if the destination is not on the list.</returns>
    public EgressRoute? FindRoute(IPAddress address, PortRange port, EgressSite site) =>
        site.RoutesTo(address, Routes ?? [])
            .Concat((Routes ?? []).Where(route => route.Rule.Name is { } name && Learned.Contains(new(name, address))))
            .FirstOrDefault(route => route.Rule.Ports?.Contains(port) != false);

    /// <summary>Says why a name that is not on the list does not resolve.</summary>
    public string ExplainRefusedLookup(string name, PortRange port) =>
        $"it may not look the name up, because {Source} is '{List}'. To allow it, create the container again with "
        + OptionWith(new EgressRule(Subnet: null, IsInternet: true, port) { Name = name });

    public string LabelWith(params IEnumerable<EgressRule> added) =>
        $"{EgressList.Label}={new EgressList([.. List.Rules, .. added])}";

    /// <summary>Says what the kernel's rules do with a new connection, and why.</summary>
    /// <param name="name">The domain name that resolved to the address, if any.</param>
    public (bool IsAllowed, string Reason) Explain(IPAddress address, PortRange port, EgressSite site, string? name)
    {
        if (IsCutOff)
        {
            return (false, $"{Source} cannot be applied: {Closed}");
        }

        if (Routes is null)
        {
            return (false, "Docker has not told its labels yet");
        }

        EgressRoute? route = FindRoute(address, port, site);
        EgressRule? rule = List.Rules.FirstOrDefault(one => one.Covers(address, site.Local) && HasPort(one));
        string entry = $"{Source} has '{rule}'";
        bool isPublic = EgressRule.IsPublic(address, site.Local);
        EgressRule? named = List.Rules.FirstOrDefault(one => name is not null && one.CoversName(name) && HasPort(one));
        return route switch
        {
            null when List.Error is { } error => (false, $"{Source} allows nothing, because {error}"),
            null when name is not null && !isPublic && List.Rules.Any(one => one.CoversName(name)) =>
                (false, $"a name opens only public addresses, so add {address} to {Source}"),
            null when named is not null && Learned.Length >= LearnedAddresses.CountMax =>
                (false, $"{Source} has '{named}', but its names have too many addresses: see 'meshnet status'"),
            null when named is not null =>
                (true, $"{Source} has '{named}', but {address} stays closed until {Name} looks the name up"),
            null => (false, $"{Source} is '{List}'. To allow it, create the container again with "
                + OptionWith(Missing())),
            { IsRefused: true } when address.GetAddressBytes().Length > sizeof(uint) =>
                (false, $"{entry}, but exit hosts carry only IPv4"),
            { Exit: { } exit } when address.Equals(exit.Unserved) =>
                (false, $"{entry}, but that is the own address of {exit.Name}, which is not the internet there"),
            { IsRefused: true } => (false, $"{entry}, but none of those hosts is an exit host for this destination"),
            { Exit: { } exit } when rule is null => (true, $"its lookups go to this server, through {exit.Name}"),
            { Exit: { IsDead: true } exit } => (true, $"{entry}, but its exit host {exit.Name} is unreachable"),
            { Exit: { } exit } => (true, $"{entry}, and the connection leaves from {exit.Name}"),
            { Rule.Name: not null } => (true, $"{Source} has '{route.Rule}', and a lookup gave it {address}"),
            _ when rule is null => (true, "it may look up any name, so its host's DNS servers are allowed"),
            _ => (true, entry),
        };

        bool HasPort(EgressRule one) => one.Ports?.Contains(port) != false;

        EgressRule Missing() => name is not null && isPublic
            ? new(Subnet: null, IsInternet: true, port) { Name = name }
            : new(EgressRule.Only(address), IsInternet: false, port);
    }

    private string OptionWith(EgressRule added) => $"--label {ShellCommand.Quoted(LabelWith(added))}";
}
