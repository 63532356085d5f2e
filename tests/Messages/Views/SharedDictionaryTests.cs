namespace MeshNet.Messages.Tests.Views;

public sealed class SharedDictionaryTests
{
    private static readonly SharedDictionary<uint, Item> None = new(item => item.Key);

    /// <summary>Up to 60 keys are in one run, 1,500 in many.</summary>
    [Theory]
    [InlineData(1, 60)]
    [InlineData(2, 60)]
    [InlineData(3, 1500)]
    [InlineData(4, 1500)]
    public void A_shared_dictionary_holds_what_a_sorted_dictionary_holds_and_tells_two_versions_apart(int seed, int keys)
    {
        Random random = new(seed);
        SharedDictionary<uint, Item> shared = None;
        SortedDictionary<uint, Item> model = [];
        List<(SharedDictionary<uint, Item> Shared, KeyValuePair<uint, Item>[] Content)> versions = [(shared, [])];
        for (int step = 0; step < 7 * keys; step++)
        {
            uint key = (uint)random.Next(keys);
            // It grows, and then shrinks.
            if (random.Next(5) < (step < 4 * keys ? 1 : 4))
            {
                shared = shared.Remove(key);
                model.Remove(key);
            }
            else
            {
                shared = shared.Put(model[key] = new(key));
            }

            Assert.Equal(model.Count, shared.Count);
            Assert.Equal(model.GetValueOrDefault(key), shared.GetValueOrDefault(key));
            if (step % (keys / 10) == 0)
            {
                Assert.Equal(model, shared);
                Assert.Equal(model.Values.Where(item => item.Key >= key), shared.From(key));
                versions.Add((shared, [.. model]));
                (SharedDictionary<uint, Item> former, KeyValuePair<uint, Item>[] content) = versions[random.Next(versions.Count)];
                Assert.Equal(Differences(content, model), shared.ChangesSince(former));
            }
        }
    }

    [Fact]
    public void What_changes_nothing_gives_the_same_instance()
    {
        SharedDictionary<uint, Item> one = None.Put(new(1));

        Assert.Same(one, one.Put(one[1]));
        Assert.Same(one, one.Remove(2));
        Assert.Empty(one.ChangesSince(one));
        Assert.Throws<KeyNotFoundException>(() => one[2]);
    }

    [Fact]
    public void A_change_is_made_and_found_in_a_large_one_with_hardly_more_looks_than_in_a_small_one()
    {
        int small = LooksPerChange(1_000);
        int large = LooksPerChange(100_000);

        Assert.InRange(large, 1, 3 * small);
    }

    private static int LooksPerChange(int size)
    {
        const int Changes = 200;
        SharedDictionary<CountedKey, CountedItem> shared = new(item => item.Key);
        for (int key = 0; key < size; key++)
        {
            shared = shared.Put(new(new(2 * key)));
        }

        CountedKey.Looks = 0;
        for (int change = 0; change < Changes; change++)
        {
            SharedDictionary<CountedKey, CountedItem> former = shared;
            shared = shared.Put(new(new((2 * change * (size / Changes)) + 1)));
            Assert.Single(shared.ChangesSince(former));
        }

        return CountedKey.Looks / Changes;
    }

    private static IEnumerable<ItemChange<uint, Item>> Differences(KeyValuePair<uint, Item>[] former, SortedDictionary<uint, Item> now)
    {
        Dictionary<uint, Item> before = new(former);
        return before.Keys.Union(now.Keys).Order()
            .Select(key => new ItemChange<uint, Item>(key, before.GetValueOrDefault(key), now.GetValueOrDefault(key)))
            .Where(change => !ReferenceEquals(change.Old, change.New));
    }

    /// <summary>Each is another one, whatever its key.</summary>
    private sealed class Item(uint key)
    {
        public uint Key { get; } = key;
    }

    private sealed record CountedItem(CountedKey Key);

    private readonly record struct CountedKey(int Value) : IComparable<CountedKey>
    {
        public static int Looks { get; set; }

        public int CompareTo(CountedKey other)
        {
            Looks++;
            return Value.CompareTo(other.Value);
        }
    }
}
