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
    /// <summary>How the container can bypass its list; null if it cannot.</summary>
    public string? Bypass { get; init; }

    /// <returns>Null if the network has no list. One that this version cannot parse allows nothing.</returns>
    public static EgressList? ListOf(NetworkRecord network)
    {
        string? text = network.Options.GetValueOrDefault(DriverOption.Egress.Name)
            ?? network.Options.GetValueOrDefault(DriverOption.Egress.LongName);
        bool isOurs = !network.HasUncheckedOptions && !network.Traits.HasFlag(NetworkTraits.IpamOnly);
        return text is not null && isOurs ? EgressList.Parse(text) : null;
    }

    /// <returns>Null if the destination is not on the list.</returns>
    public EgressRoute? FindRoute(IPAddress address, PortRange port, EgressSite site) =>
        site.RoutesTo(address, Routes ?? []).FirstOrDefault(route => route.Rule.Ports?.Contains(port) != false);

    /// <summary>Says what the kernel's rules do with a new connection, and why.</summary>
    public (bool IsAllowed, string Reason) Explain(IPAddress address, PortRange port, EgressSite site)
    {
        if (Routes is null)
        {
            return (false, "Docker has not told its labels yet");
        }

        EgressRoute? route = FindRoute(address, port, site);
        EgressRule? rule = List.Rules.FirstOrDefault(one => one.Covers(address, site.Local) && HasPort(one));
        string entry = $"{Source} has '{rule}'";
        return route switch
        {
            null when List.Error is { } error => (false, $"{Source} allows nothing, because {error}"),
            null => (false, $"{Source} is '{List}'. To allow it, create the container again with "
                + $"--label '{EgressList.Label}={new EgressList([.. List.Rules, Missing()])}'"),
            { IsRefused: true } when address.GetAddressBytes().Length > sizeof(uint) =>
                (false, $"{entry}, but exit hosts carry only IPv4"),
            { Exit: { } exit } when address.Equals(exit.Unserved) =>
                (false, $"{entry}, but that is the own address of {exit.Name}, which is not the internet there"),
            { IsRefused: true } => (false, $"{entry}, but none of those hosts is an exit host for this destination"),
            { Exit: { IsDead: true } exit } => (true, $"{entry}, but its exit host {exit.Name} is unreachable"),
            { Exit: { } exit } => (true, $"{entry}, and the connection leaves from {exit.Name}"),
            _ when rule is null => (true, "its host's DNS servers are always allowed"),
            _ => (true, entry),
        };

        bool HasPort(EgressRule one) => one.Ports?.Contains(port) != false;

        EgressRule Missing() => new(EgressRule.Only(address), IsInternet: false, port);
    }
}
