using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Egress;

/// <summary>The endpoints of one container, which share its list and its links.</summary>
internal sealed record EgressSandbox(ImmutableArray<EgressEndpoint> Endpoints)
{
    public string Name => Endpoints[0].Name;

    public string ContainerId => Endpoints[0].ContainerId;

    public bool AreLabelsKnown => Endpoints.Any(one => one.AreLabelsKnown);

    public bool HasList => Endpoints.Any(one => one.Label is not null || one.NetworkList is not null);

    public bool IsStarting => Endpoints.Any(one => one.IsStarting);

    public bool HasExited => Endpoints.All(one => one.HasExited);

    public NetworkRecord? RoutedNetwork =>
        Endpoints.Select(one => one.Network).FirstOrDefault(network => network.DriverOptions.IsRouted);

    public ImmutableArray<ContainerLink> Links => [.. Endpoints.SelectMany(one => one.Links?.Links ?? []).Distinct()];

    /// <summary>Without a label, a connection must be on the list of every network that has one.</summary>
    public EgressContainer Describe(ExitHosts exits, EgressSite site)
    {
        EgressList? label = Endpoints.Select(one => one.Label).FirstOrDefault(one => one is not null);
        EgressEndpoint[] sources = [.. Endpoints.Where(one => label is not null || one.NetworkList is not null)];
        string networks = string.Join(',', sources.Select(one => one.Network.Name).Distinct());
        EgressList list = label
            ?? sources.Select(one => one.NetworkList!).Distinct().Aggregate((both, next) => both.Intersect(next));
        return new(
            Name,
            networks,
            [.. Endpoints.Select(one => one.Id)],
            list,
            label is null ? $"the option egress of network {networks}" : $"its label {EgressList.Label}",
            AreLabelsKnown ? [.. list.Rules.SelectMany(exits.RoutesOf), .. site.DnsRoutes] : null,
            Links)
        {
            Bypass = FindBypass(),
        };
    }

    /// <returns>How the container can bypass its list; null if it cannot.</returns>
    private string? FindBypass()
    {
        if (Endpoints.SelectMany(one => one.Links?.Foreign ?? []).FirstOrDefault() is { } link)
        {
            return $"its interface {Printable.Of(link)} is on a Docker network that is not MeshNet's";
        }

        if (RoutedNetwork is { } network)
        {
            return $"network {network.Name} is routed, so its gateway leads outside";
        }

        bool isLost = !IsStarting && !HasExited && ContainerId.Length > 0 && Endpoints.All(one => one.Links is null);
        return isLost ? "its network namespace cannot be found" : null;
    }
}
