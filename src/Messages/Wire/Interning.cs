namespace MeshNet.Messages;

/// <summary>
/// For simulations of large meshes, in which every host would hold its own copy of every other host's records. While a scope is open, the hosts on its thread share
/// equal immutable values. A daemon opens none, and keeps no table.
/// </summary>
public sealed class Interning : IDisposable
{
    [ThreadStatic]
    private static Interning? s_scope;

    private readonly Dictionary<Type, object> _tables = [];

    private Interning()
    {
    }

    public static Interning Open() => s_scope = new();

    /// <summary>This value, or an equal one from before.</summary>
    public static T Of<T>(T value)
        where T : class
    {
        if (s_scope is not { } scope)
        {
            return value;
        }

        HashSet<T> values = scope.Table(() => new HashSet<T>());
        if (!values.TryGetValue(value, out T? known))
        {
            values.Add(known = value);
        }

        return known;
    }

    /// <param name="decode">The only decoder for its type.</param>
    public static T Decode<T>(ReadOnlySpan<byte> bytes, Func<ReadOnlySpan<byte>, T> decode)
        where T : class
    {
        if (s_scope is not { } scope)
        {
            return decode(bytes);
        }

        Dictionary<byte[], T> decoded = scope.Table(() => new Dictionary<byte[], T>(new SameBytes()));
        if (!decoded.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(bytes, out T? known))
        {
            decoded.Add(bytes.ToArray(), known = decode(bytes));
        }

        return known;
    }

    /// <summary>A copy that must not be changed.</summary>
    public static byte[] Copy(ReadOnlySpan<byte> bytes) => Decode(bytes, span => span.ToArray());

    public void Dispose() => s_scope = null;

    private TTable Table<TTable>(Func<TTable> create)
        where TTable : class
    {
        if (!_tables.TryGetValue(typeof(TTable), out object? table))
        {
            _tables.Add(typeof(TTable), table = create());
        }

        return (TTable)table;
    }

    private sealed class SameBytes : IEqualityComparer<byte[]>, IAlternateEqualityComparer<ReadOnlySpan<byte>, byte[]>
    {
        public bool Equals(byte[]? x, byte[]? y) => x.AsSpan().SequenceEqual(y);

        public bool Equals(ReadOnlySpan<byte> alternate, byte[] other) => alternate.SequenceEqual(other);

        public int GetHashCode(byte[] obj) => GetHashCode(obj.AsSpan());

        public int GetHashCode(ReadOnlySpan<byte> alternate)
        {
            HashCode hash = default;
            hash.AddBytes(alternate);
            return hash.ToHashCode();
        }

        public byte[] Create(ReadOnlySpan<byte> alternate) => alternate.ToArray();
    }
}
