using MeshNet.Protocol.Ipam;

namespace MeshNet.Protocol.Networks;

/// <summary>Networks by name and by subnet, closing ones included. Every answer is in the order of the ids.</summary>
internal sealed class NetworkIndex
{
    private readonly SortedDictionary<string, ImmutableSortedSet<NetworkId>> _names = new(NameComparer.Instance);
    private readonly SubnetIndex _ipv4 = new();
    private readonly SubnetIndex _ipv6 = new();

    public void Add(NetworkId id, NetworkRecord record)
    {
        _names[record.Name] = Named(record.Name).Add(id);
        foreach ((SubnetIndex index, Ipv6Subnet subnet) in SubnetsOf(record))
        {
            index.Add(subnet, id);
        }
    }

    public void Remove(NetworkId id, NetworkRecord record)
    {
        _names[record.Name] = Named(record.Name).Remove(id);
        if (_names[record.Name].IsEmpty)
        {
            _names.Remove(record.Name);
        }

        foreach ((SubnetIndex index, Ipv6Subnet subnet) in SubnetsOf(record))
        {
            index.Remove(subnet, id);
        }
    }

    /// <summary>The networks with this name, ignoring case.</summary>
    public ImmutableSortedSet<NetworkId> Named(string name) => _names.GetValueOrDefault(name, []);

    public IEnumerable<NetworkId> Overlapping(Block subnet) => new SortedSet<NetworkId>(_ipv4.Overlapping(SubnetIndex.Widen(subnet)));

    public IEnumerable<NetworkId> Overlapping(Ipv6Subnet subnet) => new SortedSet<NetworkId>(_ipv6.Overlapping(subnet));

    public IEnumerable<NetworkId> Overlapping(NetworkRecord record) =>
        new SortedSet<NetworkId>(SubnetsOf(record).SelectMany(part => part.Index.Overlapping(part.Subnet)));

    private IEnumerable<(SubnetIndex Index, Ipv6Subnet Subnet)> SubnetsOf(NetworkRecord record)
    {
        foreach (Block subnet in record.Ipv4Subnets.All.Where(_ => record.HasIpv4))
        {
            yield return (_ipv4, SubnetIndex.Widen(subnet));
        }

        if (record.Ipv6 is { } ipv6)
        {
            yield return (_ipv6, ipv6);
        }
    }
}
