namespace MeshNet.Protocol.Services;

/// <summary>A drained container of this host, and what <see cref="ServiceRule"/> still sends to it.</summary>
/// <param name="NeededFor">
/// The services for which no other container can take its requests. Without a service, that is its own name.
/// </param>
public sealed record DrainedContainer(string Id, string Name, ValueArray<string> NeededFor)
{
    public static ImmutableArray<DrainedContainer> All(MeshView view)
    {
        Dictionary<NetworkId, ServiceDirectory> names =
            view.Networks.ToDictionary(one => one.Key, one => ServiceDirectory.Of(one.Value));
        ILookup<string, (string Title, bool IsNeeded)> services = (
            from service in MeshService.All(view)
            from part in service.Parts
            from endpoint in part.Endpoints.Where(IsDrainedHere)
            let client = new ServiceClient(view.Self, service.Project)
            let answer = names[part.Network.Id].Resolve(client, NameComparer.Fold(service.Name))
            select (endpoint.Record.ContainerId, Use: (service.Title, !answer.Eligible.Readiest.Any(IsOther))))
            .ToLookup(one => one.ContainerId, one => one.Use);
        return
        [
            .. from endpoint in view.Networks.Values.SelectMany(network => network.Endpoints.Values)
               where IsDrainedHere(endpoint)
               group endpoint by endpoint.Record.ContainerId into same
               let name = same.First().Title
               let needed = services[same.Key].Where(one => one.IsNeeded).Select(one => one.Title).Distinct()
               orderby name
               select new DrainedContainer(same.Key, name, services.Contains(same.Key) ? [.. needed] : [name]),
        ];

        bool IsDrainedHere(EndpointView one) =>
            one is { IsDrained: true, IsContainer: true, HasExited: false, Record.ContainerId.Length: > 0 }
            && one.Owner == view.Self;

        static bool IsOther(EndpointView one) => !one.IsDrained && !one.IsOnDeadHost;
    }
}
