using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Networks;

/// <summary>One network's state, merged from all logs.</summary>
internal sealed class NetworkState(NetworkId id)
{
    /// <summary>The specification by log owner: the creator and, after its removal, its successor too.</summary>
    private readonly SortedDictionary<NodeId, NetworkRecord> _records = [];

    public NetworkId Id { get; } = id;

    /// <summary>The nodes that have marked the network as closing, and whether it is drained there.</summary>
    public SortedDictionary<NodeId, bool> Closings { get; } = [];

    public EndpointTable Endpoints { get; } = new(id);

    public EndpointOwners Owners => field ??= new(Endpoints);

    public ImmutableSortedDictionary<NodeId, NetworkUse> Uses { get; set; } = ImmutableSortedDictionary<NodeId, NetworkUse>.Empty;

    /// <summary><see cref="Uses"/> without the removed services that the operator has forgotten.</summary>
    public ImmutableSortedDictionary<NodeId, NetworkUse> UsesInView { get; set; } =
        ImmutableSortedDictionary<NodeId, NetworkUse>.Empty;

    /// <summary>The multicast groups that containers listen to, by host.</summary>
    public ImmutableSortedDictionary<NodeId, ImmutableArray<MacAddress>> Listening { get; set; } =
        ImmutableSortedDictionary<NodeId, ImmutableArray<MacAddress>>.Empty;

    /// <summary>All records of virtual IPs, also those that are unused or retired.</summary>
    public SortedDictionary<(RecordKey Key, NodeId Owner), VirtualIpRecord> SetAside { get; } = [];

    /// <inheritdoc cref="NetworkView.VirtualIps"/>
    public ImmutableArray<VirtualIpRecord> VirtualIps { get; private set; } = [];

    /// <summary>The order in which this node first saw the network.</summary>
    public ulong Heard { get; init; }

    public NetworkRecord? Record { get; private set; }

    public NodeId Owner { get; private set; }

    /// <summary>Another open network has the better claim to its name.</summary>
    public bool NameLoses { get; set; }

    /// <summary>The open network with the better claim to a subnet that overlaps one of its own.</summary>
    public NetworkId? SubnetWinner { get; set; }

    public bool Closing => Closings.Count > 0;

    public void Put(NodeId owner, NetworkRecord record)
    {
        _records[owner] = record;
        Elect();
    }

    public void Remove(NodeId owner)
    {
        _records.Remove(owner);
        Elect();
    }

    public bool IsEmpty => _records.Count == 0 && Closings.Count == 0 && Endpoints.All.IsEmpty
        && Uses.IsEmpty && Listening.IsEmpty
        && SetAside.Count == 0;

    /// <summary>Call after a change of <see cref="SetAside"/> or <see cref="Uses"/>.</summary>
    public void SelectVirtualIps()
    {
        HashSet<string> wanted = SetAside.Count == 0 ? [] : [.. Uses.Values.SelectMany(use => use.VirtualIps)];
        ImmutableArray<VirtualIpRecord> used =
            [.. SetAside.Values.Where(vip => !vip.IsRetired && wanted.Contains(vip.Name)).OrderBy(vip => vip.Lamport)];
        if (!used.SequenceEqual(VirtualIps))
        {
            VirtualIps = used;
        }
    }

    /// <summary>Whether this network wins a name or subnet conflict (R16). Containers move to the winner, so an encrypted network never loses to an unencrypted one.</summary>
    public bool Precedes(NetworkState other) => IsEncrypted == other.IsEncrypted ? Stamp < other.Stamp : IsEncrypted;

    private bool IsEncrypted => Record!.Traits.HasFlag(NetworkTraits.Encrypted);

    private Stamp Stamp => new(Record!.Lamport, Id.Value);

    private void Elect()
    {
        (Owner, Record) = (default, null);
        foreach ((NodeId owner, NetworkRecord record) in _records)
        {
            (Owner, Record) = (owner, record);
            return;
        }
    }
}
