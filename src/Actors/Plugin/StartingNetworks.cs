using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// All networks of a container that Docker is starting. A program joins a multicast group on the interface that its
/// route has at that moment, so the route must be there before the program runs.
/// </summary>
internal sealed class StartingNetworks(ImmutableArray<NetworkKind> all)
{
    /// <returns>Null if the container is unknown or runs already.</returns>
    public static async Task<StartingNetworks?> FindAsync(
        IEngine engine, EngineContainer? container, EngineNetwork joined)
    {
        if (container is not { Running: false, References.IsEmpty: false })
        {
            return null;
        }

        ImmutableArray<EngineNetwork> known =
            container.References.Length == 1 ? [joined] : await engine.ListNetworksAsync(CancellationToken.None);
        IEnumerable<NetworkKind> own =
            from network in known
            where container.References.Any(one => Names(one, network))
            select new NetworkKind(network.Id, network.Driver, network.Internal);
        return new([.. own]);
    }

    /// <summary>At most one network of a container gets routes: Docker would not start it with two.</summary>
    public ValueArray<IPNetwork> MulticastOn(NetworkId joined, MeshView view)
    {
        ILookup<bool, NetworkKind> byIsMesh = all.ToLookup(network => network.Driver == EngineNames.Driver);
        NetworkRecord?[] records = [.. byIsMesh[true].Select(network => RecordOf(network, view))];
        if (records.Contains(null))
        {
            return [];
        }

        ForeignGateway gateway = byIsMesh[false].Select(GatewayOf).DefaultIfEmpty().Max();
        NetworkRecord? chosen = MulticastRoutes.Choose(records!, gateway);
        bool isChosen = chosen is not null && chosen == view.Networks.GetValueOrDefault(joined)?.Record;
        return isChosen ? [.. MulticastRoutes.Of(chosen!.DriverOptions.Multicast)] : [];
    }

    private static bool Names(EngineReference reference, EngineNetwork network) =>
        reference.NetworkName == network.Name || reference.NetworkId == network.Id;

    private static NetworkRecord? RecordOf(NetworkKind network, MeshView view) =>
        view.Bindings.TryGetValue(network.Id, out NetworkId id) ? view.Networks.GetValueOrDefault(id)?.Record : null;

    private static ForeignGateway GatewayOf(NetworkKind network) => network switch
    {
        { Internal: true } => ForeignGateway.None,
        { Driver: "macvlan" or "ipvlan" } => ForeignGateway.Lan,
        _ => ForeignGateway.Bridge,
    };
}
