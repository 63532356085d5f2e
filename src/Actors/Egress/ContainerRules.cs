using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Egress;

namespace MeshNet.Actors.Egress;

/// <summary>What one container with a list adds to the host's <see cref="EgressPlan"/> and problems.</summary>
internal sealed record ContainerRules(
    EgressContainer Container, FilteredLink[] Filtered, RoutedSender[] Routed, Problem[] Problems)
{
    public static ContainerRules Of(LocalContainer local, ExitHosts exits, EgressSite site)
    {
        EgressContainer container = ContainerLists.Describe(local, exits, site);
        ValueArray<IPAddress> own = [.. local.Routed.SelectMany(one => one.Addresses)];
        int counted = container.Links.FirstOrDefault(link => !link.IsIngress)?.Index ?? 0;
        string run = local.ProcessId > 0 ? $"{local.Id} {local.ProcessId}" : "";
        IEnumerable<FilteredLink> filtered = container.Links.Select(
            link => new FilteredLink(link, container.Routes) { Container = run, RoutedAddresses = own });
        IEnumerable<RoutedSender> routed =
            local.Routed.Select(one => new RoutedSender(one.Network, one.Mac, container.Routes, counted));
        return new(container, [.. filtered], [.. routed], [.. ContainerLists.ProblemsOf(container, exits)]);
    }
}
