using MeshNet.Protocol.Ipam;

namespace MeshNet.Protocol.Networks;

/// <summary>
/// Mesh networks that this host is creating in its engine (R15). Until one is bound, the engine's calls for it are matched by subnet. Persisted, because the engine
/// carries on if the daemon dies meanwhile.
/// </summary>
public sealed class ExpectedMirrors(MeshContext context, NetworkBindings bindings)
{
    private readonly SortedSet<NetworkId> _expected = [];

    /// <summary>The expected networks whose pool a creation holds, which may be a user's.</summary>
    private readonly SortedSet<NetworkId> _granted = [];

    public MirrorRaces Races { get; } = new(context, bindings);

    public void Load(NetworkId network) => _expected.Add(network);

    public void Expect(long request, ExpectMirror asked)
    {
        if (context.Table.Network(asked.Network) is not { Closing: false } network)
        {
            context.Outbox.Refuse(request, "the network was removed from the mesh a moment ago", RefusalCode.Missing);
            return;
        }

        if (asked.MayRace)
        {
            Races.Add(network);
        }

        EndOthersWithSubnetOf(network);
        if (!bindings.IsBound(asked.Network) && _expected.Add(asked.Network))
        {
            context.Outbox.WriteForHost(Buckets.Mirror, PoolService.Key(asked.Network), [1]);
        }

        context.Outbox.Reply(request, Acknowledged.Instance);
    }

    public void NoteGrant(NetworkId network) => _granted.Add(network);

    public void NoteRelease(NetworkId network) => _granted.Remove(network);

    /// <summary>Whether a creation holds the pool of a network of that name, and must be bound to it first.</summary>
    public bool MustWait(ExpectMirror asked) => context.Table.Network(asked.Network) is { } next
        && _granted.Any(id => context.Table.Network(id)?.Record.Name == next.Record.Name);

    /// <summary>The expected open network that has exactly this subnet.</summary>
    public NetworkView? Find(Block subnet) =>
        All.FirstOrDefault(network => network is { Closing: false } && network.Record.Ipv4Subnets.All.Contains(subnet));

    /// <summary>The expected network for a bind request; an IPv6-only network is matched by its IPv6 subnet.</summary>
    public NetworkView? Find(BindNetwork asked) => asked.Subnet is { } subnet
        ? Find(subnet)
        : All.FirstOrDefault(network =>
            network is { Closing: false, Record: { HasIpv4: false, Ipv6: { } ipv6 } } && ipv6.ToString() == asked.Ipv6);

    /// <summary>Stops expecting a network that is bound or gone.</summary>
    public void End(NetworkId network)
    {
        _granted.Remove(network);
        if (_expected.Remove(network))
        {
            context.Outbox.WriteForHost(Buckets.Mirror, PoolService.Key(network), null);
        }
    }

    public void DropStale()
    {
        foreach (NetworkId network in _expected.Where(id => context.Table.Network(id) is not { Closing: false }).ToArray())
        {
            End(network);
        }
    }

    /// <summary>
    /// Networks that share a subnet are created one after the other. One whose creation failed is still expected, and
    /// would be given the engine's calls for the next.
    /// </summary>
    private void EndOthersWithSubnetOf(NetworkView next)
    {
        foreach (NetworkView other in _expected.Select(context.Table.Network).OfType<NetworkView>().ToArray())
        {
            if (other.Id != next.Id && other.Record.Prefixes.Intersect(next.Record.Prefixes).Any())
            {
                End(other.Id);
            }
        }
    }

    private IEnumerable<NetworkView?> All => _expected.Select(context.Table.Network);
}
