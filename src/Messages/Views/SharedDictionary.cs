using System.Collections;
using System.Diagnostics.CodeAnalysis;

namespace MeshNet.Messages;

/// <summary>
/// An immutable sorted dictionary whose keys are derived from its values, so it takes hardly more memory than a list. Versions share structure and a diff skips the
/// shared parts, so following a large dictionary costs in proportion to its changes, not its size.
/// </summary>
/// <remarks>Values are stored in sorted chunks ("runs"). A change copies one run and the list of runs.</remarks>
public sealed class SharedDictionary<TKey, TValue> : IReadOnlyDictionary<TKey, TValue>
    where TKey : struct, IComparable<TKey>
    where TValue : class
{
    /// <summary>With 10,000 values the list is as long as a run.</summary>
    private const int RunMax = 128;

    private readonly Func<TValue, TKey> _keyOf;

    /// <summary>No run is empty.</summary>
    private readonly TValue[][] _runs;

    /// <summary>Creates an empty dictionary.</summary>
    public SharedDictionary(Func<TValue, TKey> keyOf)
        : this(keyOf, [], 0)
    {
    }

    private SharedDictionary(Func<TValue, TKey> keyOf, TValue[][] runs, int count) => (_keyOf, _runs, Count) = (keyOf, runs, count);

    public int Count { get; }

    public bool IsEmpty => Count == 0;

    public IEnumerable<TKey> Keys => Values.Select(_keyOf);

    public IEnumerable<TValue> Values => _runs.SelectMany(run => run);

    public TValue this[TKey key] => GetValueOrDefault(key) ?? throw new KeyNotFoundException($"there is no {key}");

    public bool ContainsKey(TKey key) => GetValueOrDefault(key) is not null;

    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value) => (value = GetValueOrDefault(key)) is not null;

    public TValue? GetValueOrDefault(TKey key) => Find(key).Value;

    /// <summary>The values whose keys are not below this one.</summary>
    public IEnumerable<TValue> From(TKey key)
    {
        for ((int run, int place, _) = Find(key); run < _runs.Length; (run, place) = (run + 1, 0))
        {
            for (; place < _runs[run].Length; place++)
            {
                yield return _runs[run][place];
            }
        }
    }

    /// <summary>Adds or replaces a value. Returns this instance if the value is already present.</summary>
    public SharedDictionary<TKey, TValue> Put(TValue value)
    {
        (int run, int place, TValue? former) = Find(_keyOf(value));
        if (ReferenceEquals(former, value))
        {
            return this;
        }

        ReadOnlySpan<TValue> values = IsEmpty ? [] : _runs[run];
        TValue[] changed = [.. values[..place], value, .. values[(former is null ? place : place + 1)..]];
        int count = former is null ? Count + 1 : Count;
        return changed.Length <= RunMax
            ? With(run, 1, count, changed)
            : With(run, 1, count, changed[..(RunMax / 2)], changed[(RunMax / 2)..]);
    }

    /// <summary>Returns this instance if the key is absent.</summary>
    public SharedDictionary<TKey, TValue> Remove(TKey key)
    {
        (int run, int place, TValue? former) = Find(key);
        if (former is null)
        {
            return this;
        }

        ReadOnlySpan<TValue> values = _runs[run];
        ReadOnlySpan<TValue> next = run + 1 < _runs.Length ? _runs[run + 1] : [];
        TValue[] rest = [.. values[..place], .. values[(place + 1)..]];
        // Merge short runs, so that the number of runs stays proportional to the number of values.
        return rest.Length == 0 ? With(run, 1, Count - 1)
            : rest.Length + next.Length > RunMax / 2 ? With(run, 1, Count - 1, rest)
            : With(run, 2, Count - 1, [.. rest, .. next]);
    }

    /// <summary>The keys whose values differ by reference from an earlier version, in order.</summary>
    public IReadOnlyList<ItemChange<TKey, TValue>> ChangesSince(SharedDictionary<TKey, TValue> former)
    {
        ArgumentNullException.ThrowIfNull(former);
        List<ItemChange<TKey, TValue>> changes = [];
        Cursor old = new(former._runs);
        Cursor now = new(_runs);
        while (old.Value is not null || now.Value is not null)
        {
            if (old.SkipsWith(ref now))
            {
                continue;
            }

            int order = ReferenceEquals(old.Value, now.Value) ? 0
                : old.Value is null ? 1
                : now.Value is null ? -1
                : _keyOf(old.Value).CompareTo(_keyOf(now.Value));
            TValue? before = order <= 0 ? old.Take() : null;
            TValue? after = order >= 0 ? now.Take() : null;
            if (!ReferenceEquals(before, after))
            {
                changes.Add(new(_keyOf((before ?? after)!), before, after));
            }
        }

        return changes;
    }

    public IEnumerator<KeyValuePair<TKey, TValue>> GetEnumerator() =>
        Values.Select(value => KeyValuePair.Create(_keyOf(value), value)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    /// <summary>The position of a key, or its insertion point.</summary>
    private (int Run, int Place, TValue? Value) Find(TKey key)
    {
        int run = 0;
        for (int end = _runs.Length; run + 1 < end;)
        {
            int middle = (run + end) / 2;
            (run, end) = _keyOf(_runs[middle][0]).CompareTo(key) <= 0 ? (middle, end) : (run, middle);
        }

        TValue[] values = IsEmpty ? [] : _runs[run];
        int place = 0;
        for (int end = values.Length; place < end;)
        {
            int middle = (place + end) / 2;
            int order = _keyOf(values[middle]).CompareTo(key);
            if (order == 0)
            {
                return (run, middle, values[middle]);
            }

            (place, end) = order < 0 ? (middle + 1, end) : (place, middle);
        }

        return (run, place, null);
    }

    private SharedDictionary<TKey, TValue> With(int run, int replaced, int count, params ReadOnlySpan<TValue[]> runs) =>
        new(_keyOf, [.. _runs.AsSpan(0, run), .. runs, .. _runs.AsSpan(Math.Min(run + replaced, _runs.Length))], count);

    /// <summary>A position in a list of runs.</summary>
    private struct Cursor(TValue[][] runs)
    {
        private int _run;
        private int _place;

        /// <summary>Null at the end.</summary>
        public readonly TValue? Value => _run < runs.Length ? runs[_run][_place] : null;

        public TValue? Take()
        {
            TValue? value = Value;
            (_run, _place) = _place + 1 < runs[_run].Length ? (_run, _place + 1) : (_run + 1, 0);
            return value;
        }

        /// <summary>Skips a run if both cursors are at the start of the same shared run.</summary>
        public bool SkipsWith(ref Cursor other)
        {
            bool isSame = _place == 0 && other._place == 0 && Run is { } run && ReferenceEquals(run, other.Run);
            _run += isSame ? 1 : 0;
            other._run += isSame ? 1 : 0;
            return isSame;
        }

        private readonly TValue[]? Run => _run < runs.Length ? runs[_run] : null;
    }
}

/// <summary>A change to one key between two versions: added (no old value), removed (no new one), or replaced.</summary>
public readonly record struct ItemChange<TKey, TValue>(TKey Key, TValue? Old, TValue? New)
    where TValue : class;
