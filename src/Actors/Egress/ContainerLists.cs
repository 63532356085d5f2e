using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Egress;

/// <summary>Which egress list a container has, and what keeps it from holding.</summary>
public static class ContainerLists
{
    public static EgressContainer Describe(LocalContainer container, ExitHosts exits, EgressSite site)
    {
        EgressList? label = container.Labels?.Egress;
        string networks = label is null && !container.NetworkLists.IsEmpty
            ? string.Join(',', container.NetworkLists.Select(one => one.Network).Distinct())
            : container.AsOwner.Networks;
        EgressList list = container.Egress;
        ImmutableArray<EgressRoute>? throughExit = exits.LookupRoutesOf(list, site);
        IEnumerable<EgressRoute> local = throughExit is null && LookupRules.AllowsAnyName(list) ? site.DnsRoutes : [];
        return new(
            container.Name,
            networks,
            container.Endpoints,
            list,
            container.Labels switch
            {
                null or { Egress: null } => $"the option egress of network {networks}",
                { MisspeltEgress: { } wrong } => $"the list that its misspelt label {Printable.Of(wrong)} gives it",
                { IsEgressInherited: true } => $"what applies of its image's label {EgressList.Label}",
                _ => $"its label {EgressList.Label}",
            },
            container.Labels is null
                ? null
                : [.. throughExit ?? [], .. list.Rules.SelectMany(exits.RoutesOf), .. local],
            container.Links?.Links ?? [])
        {
            Id = container.Id,
            IsMisspelt = container.Labels?.MisspeltEgress is not null,
            LookupRoutes = throughExit,
            Bypass = container.IsUnidentified ? null : FindBypass(container),
            Closed = container.IsUnidentified ? null : FindClosed(container),
            IsCutOff = container.Links is { HasUnfilterableGateway: true },
        };
    }

    public static IEnumerable<Problem> ProblemsOf(EgressContainer container, ExitHosts exits)
    {
        string name = container.Name;
        if (container.List.Error is { } error)
        {
            yield return EgressProblems.Invalid.Raise(name, (name, error, EgressList.Expected));
        }

        if (container.Bypass is { } bypass)
        {
            yield return EgressProblems.NotEnforced.Raise(name, (name, bypass));
        }

        if (container.Closed is { } closed)
        {
            yield return EgressProblems.Closed.Raise(name, (name, closed));
        }

        foreach (Problem problem in container.List.Rules.SelectMany(rule => exits.ProblemsOf(rule, name)))
        {
            yield return problem;
        }

        if (container.LookupRoutes is [] && LookupRules.FindExits(container.List) is { } hosts)
        {
            const string Reason = "its setting egress.exit-for covers no DNS server for the container's lookups";
            yield return EgressProblems.ExitUnusable.Raise($"{name} {hosts.Split('+')[0]}", (name, hosts, Reason));
        }
    }

    /// <returns>Why some of the container's allowed connections are not recorded; null if all are.</returns>
    public static string? FindUnwatched(LocalContainer container)
    {
        if (container.Links?.Foreign is [string link, ..])
        {
            return $"its interface {Printable.Of(link)} is on a Docker network that is not MeshNet's";
        }

        return container.Networks.FirstOrDefault(network => network.DriverOptions.IsRouted) is { } routed
            ? $"network {routed.Name} is routed, so its gateway leads outside"
            : FindBypass(container);
    }

    /// <returns>Why the container's list cannot be applied; null if it can.</returns>
    private static string? FindBypass(LocalContainer container) =>
        container.LacksNamespace ? "its network namespace cannot be found" : null;

    private static string? FindClosed(LocalContainer container)
    {
        if (container.Links?.Unfilterable is [string link, ..])
        {
            return $"its interface {Printable.Of(link)} bypasses this host's firewall, so it sends only replies";
        }

        bool hasNames = container.Egress.Rules.Any(rule => rule.Name is not null);
        return hasNames && container.LacksResolver
            ? "Docker's default bridge has no resolver, so the domain names in its list open nothing"
            : null;
    }
}
