using System.Text;
using MeshNet.Actors.Gossip;
using MeshNet.Protocol;

namespace MeshNet.Actors.Docker;

/// <summary>A bucket of the store with one row for each container, image or run of dockerd.</summary>
internal sealed class ContainerRows<T>
{
    private readonly IDurableStore _store;
    private readonly string _bucket;
    private readonly Action<WireWriter, T> _encode;
    private readonly SortedDictionary<string, byte[]?> _unsaved = new(StringComparer.Ordinal);

    public ContainerRows(IDurableStore store, string bucket, Func<byte[], T> decode, Action<WireWriter, T> encode)
    {
        _store = store;
        _bucket = bucket;
        _encode = encode;
        foreach ((byte[] key, byte[] value) in store.Read(bucket))
        {
            string id = Encoding.UTF8.GetString(key);
            try
            {
                ById = ById.SetItem(id, decode(value));
            }
            catch (WireFormatException)
            {
                // Docker's next listing replaces the damaged row.
                _unsaved[id] = null;
            }
        }
    }

    public ImmutableSortedDictionary<string, T> ById { get; private set; } =
        ImmutableSortedDictionary.Create<string, T>(StringComparer.Ordinal);

    public void Put(string id, T row)
    {
        if (!ById.Contains(new(id, row)))
        {
            ById = ById.SetItem(id, row);
            WireWriter writer = new();
            _encode(writer, row);
            _unsaved[id] = writer.ToArray();
        }
    }

    public void KeepOnly(Func<string, bool> exists)
    {
        foreach (string id in ById.Keys.Where(id => !exists(id)))
        {
            ById = ById.Remove(id);
            _unsaved[id] = null;
        }
    }

    /// <exception cref="StoreException">The next call tries again.</exception>
    public void Save()
    {
        if (_unsaved.Count > 0)
        {
            _store.Commit([.. _unsaved.Select(row => ToWrite(row.Key, row.Value))]);
            _unsaved.Clear();
        }
    }

    private StoreWrite ToWrite(string id, byte[]? row) => new(_bucket, Encoding.UTF8.GetBytes(id), row);
}
