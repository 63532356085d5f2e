using MeshNet.Protocol.Ipam;

namespace MeshNet.Protocol.Networks;

/// <summary>The persisted map from the engine's networks to the mesh's.</summary>
public sealed class NetworkBindings(MeshContext context)
{
    private readonly SortedDictionary<string, NetworkBinding> _bindings = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, TimeSpan> _boundAt = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, NetworkBinding> _drafts = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _unused = new(StringComparer.Ordinal);

    /// <summary>Rises with every change.</summary>
    public ulong Revision { get; private set; }

    public IReadOnlyCollection<NetworkBinding> All => _bindings.Values;

    /// <summary>By the engine's ids, without networks whose name is not known yet.</summary>
    public ImmutableSortedDictionary<string, NetworkId> Named { get; private set; } = ImmutableSortedDictionary.Create<string, NetworkId>(StringComparer.Ordinal);

    public NetworkBinding? Find(string engineNetworkId) => _bindings.GetValueOrDefault(engineNetworkId);

    /// <summary>The bindings of unpublished networks.</summary>
    public IReadOnlyCollection<NetworkBinding> Drafts => _drafts.Values;

    /// <summary>The definition as the engine has it; null if the mesh has forgotten the network.</summary>
    public NetworkRecord? DefinitionOf(NetworkBinding binding) =>
        binding.Draft ?? binding.Origin?.Definition ?? context.Table.Network(binding.Network)?.Record;

    /// <summary>The pools of a network's further subnets have ids of their own, and are found by subnet.</summary>
    public NetworkBinding? OfPool(string poolId)
    {
        if (!PoolName.TryParse(poolId, out PoolName name))
        {
            return null;
        }

        NetworkBinding? exact = All.FirstOrDefault(binding => binding.Pool == name.Network);
        bool isKnown = context.Table.Network(name.Network) is not null
            || context.Allocators.Find(name.Network) is not null;
        return exact is null && !isKnown && name.Subnet is { } subnet
            ? All.FirstOrDefault(binding => DefinitionOf(binding)?.Ipv4Subnets.All.Contains(subnet) == true)
            : exact;
    }

    /// <summary>True once after each change of the binding.</summary>
    public bool TakeFirstUse(NetworkBinding binding) => _unused.Remove(binding.EngineNetworkId);

    public bool IsBound(NetworkId network) => _bindings.Values.Any(binding => binding.Network == network);

    /// <summary>Bindings missing from an engine's list, except those created after it.</summary>
    public ImmutableArray<NetworkBinding> MissingIn(ImmutableSortedSet<string> engineNetworks, TimeSpan listedAt) =>
    [
        .. _bindings.Values.Where(binding =>
            !engineNetworks.Contains(binding.EngineNetworkId) && _boundAt.GetValueOrDefault(binding.EngineNetworkId) < listedAt),
    ];

    /// <summary>Adds a binding that is already on disk.</summary>
    public void Load(NetworkBinding binding)
    {
        Revision++;
        Named = binding.Draft is null ? Named.SetItem(binding.EngineNetworkId, binding.Network) : Named.Remove(binding.EngineNetworkId);
        _bindings[binding.EngineNetworkId] = binding;
        _drafts.Remove(binding.EngineNetworkId);
        if (binding.Draft is not null)
        {
            _drafts[binding.EngineNetworkId] = binding;
        }
    }

    public void Keep(NetworkBinding binding)
    {
        Load(binding);
        _unused.Add(binding.EngineNetworkId);
        _boundAt[binding.EngineNetworkId] = context.Now;
        context.Outbox.Write(Buckets.Binding, Key(binding.EngineNetworkId), binding.Encode());
    }

    public void Remove(NetworkBinding binding)
    {
        Revision++;
        Named = Named.Remove(binding.EngineNetworkId);
        _bindings.Remove(binding.EngineNetworkId);
        _drafts.Remove(binding.EngineNetworkId);
        _unused.Remove(binding.EngineNetworkId);
        _boundAt.Remove(binding.EngineNetworkId);
        context.Outbox.Write(Buckets.Binding, Key(binding.EngineNetworkId), null);
    }

    private static byte[] Key(string engineNetworkId) => System.Text.Encoding.UTF8.GetBytes(engineNetworkId);
}
