namespace MeshNet.Protocol.Ipam;

/// <summary>
/// Delays this host's first allocation in a new network until all live members hold the network's record (R16). If two connected hosts create the same name at once,
/// one network thus loses before either has allocated, and is simply dropped. They also get this host's use of
/// the network, so each has either closed it before, which this host then knows, or no longer can.
/// </summary>
internal sealed class FirstAddresses(MeshContext context)
{
    /// <summary>Networks that the live members knew when an address was first wanted here, or before this start.</summary>
    private readonly SortedSet<NetworkId> _known = [];

    private readonly SortedDictionary<NetworkId, List<Action>> _waiting = [];

    /// <summary>Networks loaded from disk at start need no wait.</summary>
    public void Load()
    {
        foreach (NetworkView network in context.Table.Networks)
        {
            _known.Add(network.Id);
        }
    }

    /// <summary>The network is new in this engine, so its next address waits again.</summary>
    public void Forget(NetworkId id) => _known.Remove(id);

    /// <summary>True if the caller must wait; <paramref name="goOn"/> is called afterwards.</summary>
    public bool Wait(NetworkId id, Action goOn)
    {
        if (_waiting.TryGetValue(id, out List<Action>? others))
        {
            others.Add(goOn);
            return true;
        }

        if (_known.Contains(id) || context.Table.Network(id) is not { } network)
        {
            return false;
        }

        if (context.Acknowledgements.Peers.Count == 0
            || context.Replicas.Log(network.Owner)?.Entry(RecordKey.Network(id)) is not { } entry)
        {
            _known.Add(id);
            return false;
        }

        _waiting[id] = [goOn];
        SortedDictionary<NodeId, LogVersion> awaited = new() { [network.Owner] = entry.Version };
        if (context.Journal.Log.Entry(RecordKey.NetworkUse(id)) is { } use)
        {
            awaited[context.Self] = network.Owner == context.Self && entry.Version >= use.Version
                ? entry.Version
                : use.Version;
        }

        int left = awaited.Count;
        foreach ((NodeId owner, LogVersion version) in awaited)
        {
            context.Acknowledgements.Await(owner, version, context.Now, () =>
            {
                if (--left == 0)
                {
                    GoOn(id);
                }
            });
        }

        return true;
    }

    private void GoOn(NetworkId id)
    {
        _known.RemoveWhere(known => context.Table.Network(known) is null);
        _known.Add(id);
        _waiting.Remove(id, out List<Action>? waiting);
        foreach (Action goOn in waiting ?? [])
        {
            goOn();
        }
    }
}
