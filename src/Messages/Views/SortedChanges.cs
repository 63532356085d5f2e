namespace MeshNet.Messages;

/// <summary>Compares two versions of a dictionary in one pass through both, without a look-up or an allocation for what they share.</summary>
public static class SortedChanges
{
    /// <summary>The keys that were added, removed or changed, in order.</summary>
    /// <param name="former">With the same comparer; null: an empty one.</param>
    public static IReadOnlyList<TKey> KeysChangedSince<TKey, TValue>(
        this ImmutableSortedDictionary<TKey, TValue> now, ImmutableSortedDictionary<TKey, TValue>? former, Func<TValue, TValue, bool> isSame)
        where TKey : notnull
    {
        if (ReferenceEquals(now, former))
        {
            return [];
        }

        List<TKey> changed = [];
        using ImmutableSortedDictionary<TKey, TValue>.Enumerator left = (former ?? now.Clear()).GetEnumerator();
        using ImmutableSortedDictionary<TKey, TValue>.Enumerator right = now.GetEnumerator();
        for ((bool hasLeft, bool hasRight) = (left.MoveNext(), right.MoveNext()); hasLeft || hasRight;)
        {
            int order = !hasLeft ? 1 : !hasRight ? -1 : now.KeyComparer.Compare(left.Current.Key, right.Current.Key);
            if (order != 0 || !isSame(left.Current.Value, right.Current.Value))
            {
                changed.Add(order < 0 ? left.Current.Key : right.Current.Key);
            }

            hasLeft = order <= 0 ? left.MoveNext() : hasLeft;
            hasRight = order >= 0 ? right.MoveNext() : hasRight;
        }

        return changed;
    }

    /// <summary>Views share the networks that have not changed.</summary>
    public static IReadOnlyList<NetworkId> ChangedSince(
        this ImmutableSortedDictionary<NetworkId, NetworkView> now, ImmutableSortedDictionary<NetworkId, NetworkView>? former) =>
        now.KeysChangedSince(former, ReferenceEquals);
}
