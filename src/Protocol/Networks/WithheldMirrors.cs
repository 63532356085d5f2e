namespace MeshNet.Protocol.Networks;

/// <summary>
/// Networks that a user has removed from this engine although the mesh keeps them. Their mirrors stay away for a while,
/// because dockerd would otherwise answer the user's next creation itself, and the mesh would never see a changed
/// definition (docs/internals/design/networks.md).
/// </summary>
public sealed class WithheldMirrors(MeshContext context, NetworkBindings bindings)
{
    private static readonly TimeSpan s_absence = TimeSpan.FromSeconds(5);

    private readonly SortedDictionary<NetworkId, TimeSpan> _until = [];

    public ImmutableSortedSet<NetworkId> All { get; private set; } = [];

    /// <summary>Rises with every change.</summary>
    public ulong Revision { get; private set; }

    /// <summary>Those that are open and still missing in the engine, in the order of their removal.</summary>
    public IEnumerable<NetworkView> Missing => All.Where(id => !bindings.IsBound(id)).OrderBy(id => _until[id])
        .Select(context.Table.Network).OfType<NetworkView>().WhereOpen();

    /// <summary>Whether a creation that overlaps a network may turn out to have that network's name.</summary>
    public bool MayBeRecreated(NetworkView network, IPNetwork subnet) =>
        !network.IsIpamOnly
        && !bindings.IsBound(network.Id)
        && (All.Contains(network.Id) || network.Record.Prefixes.Contains(subnet));

    public void Add(NetworkId network)
    {
        _until[network] = context.Now + s_absence;
        All = All.Add(network);
        Revision++;
    }

    public void Remove(NetworkId network)
    {
        if (_until.Remove(network))
        {
            All = All.Remove(network);
            Revision++;
        }
    }

    public void Advance()
    {
        foreach (NetworkId network in All)
        {
            if (_until[network] <= context.Now)
            {
                Remove(network);
            }
        }
    }
}
