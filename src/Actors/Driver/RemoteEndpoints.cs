namespace MeshNet.Actors.Driver;

/// <summary>
/// Decides which remote endpoints are programmed into the kernel, and why the others are not. Each is evaluated independently, so a view costs only its changes.
/// </summary>
internal sealed class RemoteEndpoints
{
    private readonly SortedDictionary<NodeId, int> _reachedOn = [];
    private NodeId _self;
    private ImmutableSortedDictionary<NodeId, NodeRecord>? _nodes;
    private NetworkView? _network;

    /// <summary>By address, with no MAC twice.</summary>
    public SharedDictionary<uint, RemoteEndpoint> Reached { get; private set; } = RemoteEndpoint.None;

    /// <summary>Endpoints that are not programmed, with the reason.</summary>
    public ImmutableSortedDictionary<EndpointId, string> Withheld { get; private set; } = ImmutableSortedDictionary<EndpointId, string>.Empty;

    /// <summary>The hosts of the programmed endpoints, sorted by id.</summary>
    public ImmutableArray<NodeRecord> Hosts => [.. _reachedOn.Keys.Select(host => _nodes![host])];

    public void Follow(MeshView view, NetworkView network)
    {
        if (_self != view.Self || !ReferenceEquals(_nodes, view.Nodes) || !ReferenceEquals(_network?.Record, network.Record))
        {
            // An input shared by all endpoints has changed, so start over.
            _reachedOn.Clear();
            Reached = RemoteEndpoint.None;
            Withheld = Withheld.Clear();
            _network = null;
        }

        IReadOnlyList<ItemChange<EndpointId, EndpointView>> changes = NetworkView.EndpointChanges(_network, network);
        (_self, _nodes, _network) = (view.Self, view.Nodes, network);
        // Removals first: an address may have been reused.
        foreach (EndpointView former in changes.Select(change => change.Old).OfType<EndpointView>())
        {
            Forget(former);
        }

        foreach (EndpointView endpoint in changes.Select(change => change.New).OfType<EndpointView>())
        {
            Add(view, network, endpoint);
        }
    }

    private void Forget(EndpointView former)
    {
        Withheld = Withheld.Remove(former.Id);
        if (Reached.GetValueOrDefault(former.Address) is { } remote && remote.Endpoint == former.Id)
        {
            Reached = Reached.Remove(former.Address);
            if (--_reachedOn[former.Owner] == 0)
            {
                _reachedOn.Remove(former.Owner);
            }
        }
    }

    private void Add(MeshView view, NetworkView network, EndpointView endpoint)
    {
        NodeRecord? owner = view.Nodes.GetValueOrDefault(endpoint.Owner);
        bool isOwn = endpoint.Owner == view.Self;
        if ((Conflict(network, endpoint) ?? (isOwn ? null : Error(view.Nodes[view.Self], network, endpoint, owner))) is { } error)
        {
            Withheld = Withheld.SetItem(endpoint.Id, error);
        }
        else if (!isOwn)
        {
            Reached = Reached.Put(new(endpoint.Address, endpoint.Id, endpoint.Mac, owner!.Vtep));
            _reachedOn[endpoint.Owner] = _reachedOn.GetValueOrDefault(endpoint.Owner) + 1;
        }
    }

    private static string? Conflict(NetworkView network, EndpointView endpoint)
    {
        if (endpoint.Rival is not { } rival)
        {
            return null;
        }

        string what = rival.HasAddress ? $"address {network.Record.TextOf(endpoint.Address)}" : $"MAC {endpoint.Mac}";
        return $"its {what} belongs to endpoint {rival.Title}: restart this container to give it another";
    }

    private static string? Error(NodeRecord self, NetworkView network, EndpointView endpoint, NodeRecord? owner)
    {
        if (owner is null)
        {
            return $"its host {endpoint.Owner.ToShortString()} has not announced its address yet";
        }

        if (owner.Vtep.AddressFamily != self.Vtep.AddressFamily)
        {
            return $"its host {owner.Name} has the VXLAN address {owner.Vtep}, and this one has {self.Vtep}: all hosts need IPv4, or all IPv6";
        }

        if (owner.Vtep.Equals(self.Vtep))
        {
            return $"its host {owner.Name} has the same VXLAN address as this one, {self.Vtep}: set 'advertise' to a different address on each";
        }

        return network.Record.Ipv4Subnets.Holding(endpoint.Address) is not null
            ? null
            : $"its address {network.Record.TextOf(endpoint.Address)} is outside {network.Record.Subnets}, the subnet of the network";
    }
}
