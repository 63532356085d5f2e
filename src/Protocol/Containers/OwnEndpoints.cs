namespace MeshNet.Protocol.Containers;

/// <summary>This host's endpoints in the latest view. Updated incrementally, so the cost does not grow with the mesh.</summary>
public sealed class OwnEndpoints
{
    private readonly SortedSet<(NetworkId Network, EndpointId Endpoint)> _all = [];
    private ImmutableSortedDictionary<NetworkId, NetworkView> _networks = ImmutableSortedDictionary<NetworkId, NetworkView>.Empty;

    public IEnumerable<(NetworkView Network, EndpointView Endpoint)> All =>
        _all.Select(own => (_networks[own.Network], _networks[own.Network].Endpoints[own.Endpoint]));

    /// <returns>Those that are new.</returns>
    public List<EndpointView> Follow(MeshView view)
    {
        List<EndpointView> added = [];
        foreach (NetworkId network in view.Networks.ChangedSince(_networks))
        {
            foreach (ItemChange<EndpointId, EndpointView> change in
                NetworkView.EndpointChanges(_networks.GetValueOrDefault(network), view.Networks.GetValueOrDefault(network)))
            {
                if (change.New?.Owner != view.Self)
                {
                    _all.Remove((network, change.Key));
                }
                else if (_all.Add((network, change.Key)))
                {
                    added.Add(change.New);
                }
            }
        }

        _networks = view.Networks;
        return added;
    }
}
