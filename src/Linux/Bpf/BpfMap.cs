using System.Text;
using Tmds.Linux;
using static MeshNet.Linux.Interop.BpfConstants;

namespace MeshNet.Linux.Bpf;

/// <summary>An eBPF hash map, shared between programs and the daemon. It lives as long as it is referenced.</summary>
/// <typeparam name="TKey">Laid out as in the kernel.</typeparam>
/// <typeparam name="TValue">Laid out as in the kernel.</typeparam>
internal sealed unsafe class BpfMap<TKey, TValue> : IDisposable
    where TKey : unmanaged
    where TValue : unmanaged
{
    private readonly SafeDescriptor _descriptor;

    private BpfMap(SafeDescriptor descriptor) => _descriptor = descriptor;

    /// <summary>For assembling a program that uses the map. Keep this object alive until that program is loaded.</summary>
    public int DescriptorNumber => _descriptor.Number;

    /// <exception cref="SystemCallException">The kernel refused.</exception>
    public string Name
    {
        get
        {
            MapInformation map = Describe();
            return Encoding.ASCII.GetString(MemoryMarshal.CreateReadOnlySpanFromNullTerminated(map.Name));
        }
    }

    /// <param name="capacity">The maximum number of entries.</param>
    /// <param name="evicts">When the map is full, a new entry evicts the least recently used one.</param>
    /// <exception cref="SystemCallException">The kernel refused.</exception>
    public static BpfMap<TKey, TValue> Create(string name, int capacity, bool evicts = false)
    {
        MapAttributes attributes = new()
        {
            Type = evicts ? BPF_MAP_TYPE_LRU_HASH : BPF_MAP_TYPE_HASH,
            KeyBytes = (uint)sizeof(TKey),
            ValueBytes = (uint)sizeof(TValue),
            Capacity = (uint)capacity,
            Flags = evicts ? 0 : BPF_F_NO_PREALLOC,
        };
        BpfCall.WriteName(attributes.Name, name);
        return new(new(BpfCall.Run(BPF_MAP_CREATE, ref attributes, $"create the BPF map {name}")));
    }

    /// <exception cref="SystemCallException">There is none, or the kernel refused.</exception>
    public static BpfMap<TKey, TValue> Open(uint id) => new(BpfCall.Open(BPF_MAP_GET_FD_BY_ID, id, $"open the BPF map {id}"));

    /// <summary>Null if the map's key or value size differs: the kernel would overrun our buffers.</summary>
    /// <exception cref="SystemCallException">There is none, or the kernel refused.</exception>
    public static BpfMap<TKey, TValue>? OpenIfFitting(uint id)
    {
        using BpfMap<TKey, TValue> map = Open(id);
        MapInformation found = map.Describe();
        return found.KeyBytes == sizeof(TKey) && found.ValueBytes == sizeof(TValue) ? Open(id) : null;
    }

    public bool TryGet(TKey key, out TValue value)
    {
        fixed (TValue* found = &value)
        {
            return Try(BPF_MAP_LOOKUP_ELEM, &key, found);
        }
    }

    /// <returns>False when the map is full.</returns>
    /// <exception cref="SystemCallException">The kernel refused for another reason.</exception>
    public bool TrySet(TKey key, TValue value) =>
        Try(BPF_MAP_UPDATE_ELEM, &key, &value) || (LibC.errno == LibC.E2BIG ? false : throw new SystemCallException("write to a BPF map", LibC.errno));

    /// <returns>False when there is no such entry.</returns>
    public bool Remove(TKey key) => Try(BPF_MAP_DELETE_ELEM, &key, null);

    /// <summary>All entries. One that is added or removed concurrently may be missing.</summary>
    public Dictionary<TKey, TValue> Read()
    {
        Dictionary<TKey, TValue> entries = [];
        TKey key;
        bool isFirst = true;
        while (Try(BPF_MAP_GET_NEXT_KEY, isFirst ? null : &key, &key))
        {
            isFirst = false;
            if (TryGet(key, out TValue value))
            {
                entries[key] = value;
            }
        }

        return entries;
    }

    /// <summary>Reconciles the entries with the wanted ones. Correct entries are not touched.</summary>
    /// <param name="isKept">Selects entries that stay although they are unwanted or differ.</param>
    /// <param name="isCounted">Selects the removals that count as changes; null: all.</param>
    /// <returns>The number of changes; null when the map is too small.</returns>
    public int? Fill(IReadOnlyDictionary<TKey, TValue> wanted, Func<TKey, TValue, bool> isKept, Func<TKey, TValue, bool>? isCounted = null)
    {
        Dictionary<TKey, TValue> present = Read();
        KeyValuePair<TKey, TValue>[] unknown = [.. present.Where(entry => !wanted.ContainsKey(entry.Key) && !isKept(entry.Key, entry.Value))];
        Array.ForEach(unknown, entry => Remove(entry.Key));
        KeyValuePair<TKey, TValue>[] missing = [.. wanted.Where(entry => !present.TryGetValue(entry.Key, out TValue value)
            || (!EqualityComparer<TValue>.Default.Equals(value, entry.Value) && !isKept(entry.Key, value)))];
        return missing.All(entry => TrySet(entry.Key, entry.Value))
            ? unknown.Count(entry => isCounted?.Invoke(entry.Key, entry.Value) != false) + missing.Length
            : null;
    }

    public void Dispose() => _descriptor.Dispose();

    private MapInformation Describe()
    {
        MapInformation map = default;
        BpfCall.Describe(_descriptor, ref map, "get information about a BPF map");
        return map;
    }

    private bool Try(int command, TKey* key, void* value)
    {
        using BorrowedDescriptor used = new(_descriptor);
        EntryAttributes attributes = new() { Map = used, Key = (ulong)key, Value = (ulong)value };
        return BpfCall.Try(command, ref attributes) == 0;
    }
}

/// <summary>For BPF_MAP_CREATE.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct MapAttributes
{
    public uint Type;
    public uint KeyBytes;
    public uint ValueBytes;
    public uint Capacity;
    public uint Flags;
    public uint InnerMap;
    public uint MemoryNode;
    public fixed byte Name[BPF_OBJ_NAME_LEN];
}

/// <summary>The beginning of struct bpf_map_info.</summary>
[StructLayout(LayoutKind.Sequential)]
internal unsafe struct MapInformation
{
    public uint Type;
    public uint Id;
    public uint KeyBytes;
    public uint ValueBytes;
    public uint Capacity;
    public uint Flags;
    public fixed byte Name[BPF_OBJ_NAME_LEN];
}

/// <summary>For the commands about an entry of a map.</summary>
[StructLayout(LayoutKind.Sequential)]
internal struct EntryAttributes
{
    public int Map;
    public ulong Key;
    public ulong Value;
    public ulong Flags;
}
