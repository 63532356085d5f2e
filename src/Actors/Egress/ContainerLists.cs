using MeshNet.Actors.Docker;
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
                { IsEgressInherited: true } => $"what applies of its image's label {EgressList.Label}",
                _ => $"its label {EgressList.Label}",
            },
            container.Labels is null ? null : [.. throughExit ?? [], .. list.Rules.SelectMany(exits.RoutesOf), .. local],
            container.Links?.Links ?? [])
        {
            Id = container.Id,
            LookupRoutes = throughExit,
            Bypass = container.IsUnidentified ? null : FindBypass(container),
            IsBypassed = container.Links is { HasForeignGateway: true },
        };
    }

    public static NetworkRecord? RoutedNetworkOf(LocalContainer container) =>
        container.Networks.FirstOrDefault(network => network.DriverOptions.IsRouted);

    public static IEnumerable<Problem> OutdatedHosts(MeshView view) =>
        from host in view.Nodes.Values
        where host.Revision < ProtocolRevision.PairKeys
        from network in view.Networks.Values
        where !network.Closing && EgressContainer.ListOf(network.Record) is not null
        select EgressProblems.OldHost.Raise($"{host.Name} {network.Record.Name}", (host.Name, network.Record.Name));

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

    /// <returns>How the container's traffic can avoid the gateway bridge's rules; null if it cannot.</returns>
    public static string? FindBypass(LocalContainer container)
    {
        if (container.Links?.Foreign is [string link, ..])
        {
            return $"its interface {Printable.Of(link)} is on a Docker network that is not MeshNet's";
        }

        if (RoutedNetworkOf(container) is { } network)
        {
            return $"network {network.Name} is routed, so its gateway leads outside";
        }

        bool isLost = container is { IsStarting: false, HasExited: false, Id.Length: > 0, Links: null };
        return isLost ? "its network namespace cannot be found" : null;
    }
}
