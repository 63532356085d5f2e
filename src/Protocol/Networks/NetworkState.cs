using MeshNet.Protocol.Endpoints;

namespace MeshNet.Protocol.Networks;

/// <summary>What all logs together say of one network.</summary>
internal sealed class NetworkState(NetworkId id)
{
    /// <summary>Whose logs hold the specification: the creator's, and after its removal the heir's too.</summary>
    private readonly SortedDictionary<NodeId, NetworkRecord> _records = [];

    public NetworkId Id { get; } = id;

    /// <summary>Who has said that the network is closing, and whether it is drained there.</summary>
    public SortedDictionary<NodeId, bool> Closings { get; } = [];

    public EndpointTable Endpoints { get; } = new(id);

    public ImmutableSortedDictionary<NodeId, NetworkUse> Uses { get; set; } = ImmutableSortedDictionary<NodeId, NetworkUse>.Empty;

    /// <summary>The multicast groups that containers listen to, by host.</summary>
    public ImmutableSortedDictionary<NodeId, ImmutableArray<MacAddress>> Listening { get; set; } =
        ImmutableSortedDictionary<NodeId, ImmutableArray<MacAddress>>.Empty;

    /// <summary>This network's place in the order in which networks were heard of.</summary>
    public ulong Heard { get; init; }

    public NetworkRecord? Record { get; private set; }

    public NodeId Creator { get; private set; }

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

    public bool IsEmpty => _records.Count == 0 && Closings.Count == 0 && Endpoints.All.IsEmpty && Uses.IsEmpty && Listening.IsEmpty;

    /// <summary>
    /// It has the better claim to a name or a subnet (R16). Containers go on to the network that keeps the name, so an encrypted one never gives way
    /// to one in clear.
    /// </summary>
    public bool Precedes(NetworkState other) => IsEncrypted == other.IsEncrypted ? Stamp < other.Stamp : IsEncrypted;

    private bool IsEncrypted => Record!.Traits.HasFlag(NetworkTraits.Encrypted);

    private Stamp Stamp => new(Record!.Lamport, Id.Value);

    private void Elect()
    {
        (Creator, Record) = (default, null);
        foreach ((NodeId owner, NetworkRecord record) in _records)
        {
            (Creator, Record) = (owner, record);
            return;
        }
    }
}
