namespace MeshNet.Protocol.Ingress;

/// <summary>The mesh's ingress services, updated incrementally from each view, since few containers claim an ingress port.</summary>
public sealed class IngressServices
{
    private readonly SortedDictionary<(NetworkId Network, EndpointId), EndpointView> _claimants = [];
    private ImmutableSortedDictionary<NetworkId, NetworkView> _networks = ImmutableSortedDictionary<NetworkId, NetworkView>.Empty;
    private HostSites? _sites;
    private MeshView? _hostsRead;

    /// <summary>The same array until one of them changes.</summary>
    public ImmutableArray<IngressService> All { get; private set; } = [];

    public void Follow(MeshView view)
    {
        bool hasChanged = false;
        foreach (NetworkId network in view.Networks.ChangedSince(_networks))
        {
            foreach ((EndpointId id, EndpointView? old, EndpointView? now) in
                NetworkView.EndpointChanges(_networks.GetValueOrDefault(network), view.Networks.GetValueOrDefault(network)))
            {
                hasChanged |= old?.Record.Ingress.IsEmpty == false && _claimants.Remove((network, id));
                if (now?.Record.Ingress.IsEmpty == false)
                {
                    _claimants.Add((network, id), now);
                    hasChanged = true;
                }
            }
        }

        _networks = view.Networks;
        hasChanged |= (hasChanged || _claimants.Count > 0) && FollowSites(view);
        if (hasChanged)
        {
            All = IngressService.AllOf(_claimants.Select(claimant => (claimant.Key.Network, claimant.Value)), _sites!);
        }
    }

    /// <returns>Whether they have changed.</returns>
    private bool FollowSites(MeshView view)
    {
        if (_hostsRead is not null && HostPaths.AreSame(_hostsRead, view))
        {
            return false;
        }

        HostSites? former = _sites;
        _sites = new(view);
        _hostsRead = view;
        return former is null || _sites.DifferFrom(former);
    }
}
