using System.Text;

namespace MeshNet.Protocol.Networks;

/// <summary>
/// This host's copies of data that have no container, by their network's name. <c>compose down</c> on every host
/// removes the network too, and the next one of that name must know which copy is the oldest (I20).
/// </summary>
public sealed class RemovedCopies(MeshContext context)
{
    /// <limit of="Networks" beyond="those of a removed network are forgotten">
    /// Networks for which a host remembers copies of data without a container
    /// </limit>
    private const int NamesMax = 256;

    private ImmutableSortedDictionary<string, NetworkUse> _byName =
        ImmutableSortedDictionary.Create<string, NetworkUse>(StringComparer.Ordinal);

    /// <summary>The open networks that have one of the names.</summary>
    public IEnumerable<NetworkView> Networks => _byName.Keys.Select(context.Table.OpenByName).OfType<NetworkView>();

    public void Load(byte[] key, byte[] row) =>
        _byName = _byName.SetItem(Encoding.UTF8.GetString(key), NetworkUse.Decode(row));

    public ValueArray<ListedService> Of(NetworkId network) =>
        NameOf(network) is { } name && _byName.TryGetValue(name, out NetworkUse? use) ? use.Services : [];

    /// <summary>Follows what this host publishes, for as long as the network is open.</summary>
    public void Note(NetworkId network, ValueArray<ListedService> published)
    {
        ValueArray<ListedService> copies = [.. published.Where(one => one is { IsRemoved: true, IsCopy: true })];
        if (NameOf(network) is not { } name || copies == Of(network))
        {
            return;
        }

        Store(name, copies.IsEmpty ? null : NetworkUse.Of([]) with { Services = copies });
        if (_byName.Count > NamesMax && _byName.Keys.FirstOrDefault(IsGone) is { } gone)
        {
            Store(gone, null);
        }
    }

    public void Forget(Predicate<ListedService> isForgotten)
    {
        foreach ((string name, NetworkUse use) in _byName.Where(one => one.Value.Services.Any(isForgotten.Invoke)))
        {
            ImmutableArray<ListedService> kept = use.Services.Items.RemoveAll(isForgotten);
            Store(name, kept.IsEmpty ? null : use with { Services = kept });
        }
    }

    private bool IsGone(string name) => context.Table.OpenByName(name) is null;

    private string? NameOf(NetworkId network) =>
        context.Table.Network(network) is { Closing: false, NameLoses: false } open
            ? NameComparer.Fold(open.Record.Name)
            : null;

    private void Store(string name, NetworkUse? use)
    {
        _byName = use is null ? _byName.Remove(name) : _byName.SetItem(name, use);
        context.Outbox.Write(Buckets.RemovedCopies, Encoding.UTF8.GetBytes(name), use?.Encode());
    }
}
