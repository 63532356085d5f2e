namespace MeshNet.Protocol.Dns;

/// <summary>
/// The names of this host's containers on networks outside the mesh. Docker's resolver cannot be asked whether it knows a name, because it sends those that it
/// does not know upstream. Immutable.
/// </summary>
public sealed class LocalNames
{
    public static readonly LocalNames Empty = new(ImmutableSortedDictionary.Create<NameText, ImmutableArray<string>>(NameText.Order));

    /// <summary>By name in lower case: a network's name once for each container that has the name there.</summary>
    private readonly ImmutableSortedDictionary<NameText, ImmutableArray<string>> _networks;

    private LocalNames(ImmutableSortedDictionary<NameText, ImmutableArray<string>> networks) => _networks = networks;

    public IEnumerable<string> All => _networks.Keys.Select(name => $"{name}");

    /// <param name="name">In lower case.</param>
    public ImmutableArray<string> NetworksWith(NameText name) => _networks.GetValueOrDefault(name, []);

    public LocalNames With(string name, string network)
    {
        NameText key = NameComparer.Fold(name);
        return new(_networks.SetItem(key, NetworksWith(key).Add(network)));
    }

    public LocalNames Without(string name, string network)
    {
        NameText key = NameComparer.Fold(name);
        ImmutableArray<string> rest = NetworksWith(key).Remove(network);
        return new(rest.IsEmpty ? _networks.Remove(key) : _networks.SetItem(key, rest));
    }
}
