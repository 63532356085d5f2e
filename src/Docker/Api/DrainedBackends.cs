using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Services;

namespace MeshNet.Docker.Api;

/// <summary>Finds the drained containers of one view whose routes a proxy can lead to another container.</summary>
/// <param name="isListed">False for a container that the API hides for another reason.</param>
internal sealed class DrainedBackends(Func<NetworkView, EndpointView, bool> isListed)
{
    private readonly Dictionary<NetworkId, HashSet<Role>> _served = [];

    public bool IsReplaced(NetworkView network, EndpointView endpoint)
    {
        if (!endpoint.IsDrained)
        {
            return false;
        }

        if (!_served.TryGetValue(network.Id, out HashSet<Role>? served))
        {
            IEnumerable<EndpointView> ready = network.Endpoints.Values.Where(NamedEndpoints.IsInRotation);
            served = [.. ready.Where(one => isListed(network, one)).SelectMany(RolesOf)];
            _served.Add(network.Id, served);
        }

        return served.Overlaps(RolesOf(endpoint));
    }

    /// <summary>
    /// Containers with the same labels have the same routes. On another host, a service with other labels is another
    /// site. On the same host it is an update, which may change the labels.
    /// </summary>
    private static IEnumerable<Role> RolesOf(EndpointView endpoint)
    {
        ImmutableSortedDictionary<string, string> labels = endpoint.Record.Labels.Decode();
        string routes = string.Join('\n', labels.Where(label => IsForProxies(label.Key)));
        if (routes.Length > 0)
        {
            yield return new(Host: null, Service: "", routes);
        }

        string service = labels.TryGetValue(ComposeNames.ServiceLabel, out string? name)
            ? ListedService.TitleOf(labels.GetValueOrDefault(ComposeNames.ProjectLabel, ""), name)
            : labels.GetValueOrDefault(ContainerLabels.Joins, "");
        if (service.Length > 0)
        {
            yield return new(Host: null, service, routes);
            yield return new(endpoint.Owner, service, Routes: "");
        }
    }

    private static bool IsForProxies(string key) =>
        !ComposeNames.IsLabel(key) && !key.StartsWith("meshnet.", StringComparison.Ordinal);

    private sealed record Role(NodeId? Host, string Service, string Routes);
}
