namespace MeshNet.Protocol.Dns;

/// <summary>
/// The names of this host's containers on networks outside the mesh. Docker's resolver cannot be asked whether it knows a name, because it sends those that it
/// does not know upstream. Immutable.
/// </summary>
public sealed class LocalNames
{
    public static readonly LocalNames Empty = new(
        ImmutableSortedDictionary.Create<NameText, ImmutableArray<LocalName>>(NameText.Order));

    /// <summary>By name in lower case, once for each container and network.</summary>
    private readonly ImmutableSortedDictionary<NameText, ImmutableArray<LocalName>> _networks;

    private LocalNames(ImmutableSortedDictionary<NameText, ImmutableArray<LocalName>> networks) => _networks = networks;

    public IEnumerable<string> All => _networks.Keys.Select(name => $"{name}");

    /// <param name="name">In lower case.</param>
    public ImmutableArray<LocalName> Holders(NameText name) => _networks.GetValueOrDefault(name, []);

    public LocalNames With(string name, string network, uint? address = null)
    {
        NameText key = NameComparer.Fold(name);
        return new(_networks.SetItem(key, Holders(key).Add(new(network, address))));
    }

    public LocalNames Without(string name, string network, uint? address = null)
    {
        NameText key = NameComparer.Fold(name);
        ImmutableArray<LocalName> rest = Holders(key).Remove(new(network, address));
        return new(rest.IsEmpty ? _networks.Remove(key) : _networks.SetItem(key, rest));
    }
}

/// <param name="Address">The container's IPv4 address on that network; null if it has none.</param>
public readonly record struct LocalName(string Network, uint? Address);
