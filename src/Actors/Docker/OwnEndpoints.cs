namespace MeshNet.Actors.Docker;

/// <summary>This host's endpoints in the latest view. Updated incrementally, so the cost does not grow with the mesh.</summary>
internal sealed class OwnEndpoints
{
    private readonly SortedSet<(NetworkId Network, EndpointId Endpoint)> _all = [];
    private ImmutableSortedDictionary<NetworkId, NetworkView> _networks = ImmutableSortedDictionary<NetworkId, NetworkView>.Empty;

    public IEnumerable<(NetworkView Network, EndpointView Endpoint)> All =>
        _all.Select(own => (_networks[own.Network], _networks[own.Network].Endpoints[own.Endpoint]));

    public void Follow(MeshView view)
    {
        foreach (NetworkId network in view.Networks.ChangedSince(_networks))
        {
            foreach (ItemChange<EndpointId, EndpointView> change in
                NetworkView.EndpointChanges(_networks.GetValueOrDefault(network), view.Networks.GetValueOrDefault(network)))
            {
                _ = change.New?.Owner == view.Self ? _all.Add((network, change.Key)) : _all.Remove((network, change.Key));
            }
        }

        _networks = view.Networks;
    }
}
