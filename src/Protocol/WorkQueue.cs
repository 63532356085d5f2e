namespace MeshNet.Protocol;

/// <summary>
/// The objects that need work, by key. One step runs for a key at a time, requests that arrive meanwhile share the next, and a failed one is retried with
/// back-off without holding up other keys. The owner runs the steps, reports their results, and sets a timer for <see cref="NextRetry"/>.
/// </summary>
/// <param name="runningMax">How many steps may run at once.</param>
public sealed class WorkQueue(BackOff retry, int runningMax = int.MaxValue)
{
    private readonly SortedDictionary<string, Item> _items = new(StringComparer.Ordinal);
    private int _running;

    public bool IsFull => _running >= runningMax;

    public bool IsRunning(string key) => _items.TryGetValue(key, out Item? item) && item.IsRunning;

    /// <summary>How many of its last steps failed in a row.</summary>
    public int Failures(string key) => _items.TryGetValue(key, out Item? item) ? item.Failures : 0;

    /// <summary>Asks for a step as soon as possible, also if the key is backing off.</summary>
    public void Add(string key) => AddAt(key, TimeSpan.Zero);

    /// <summary>Asks for a step now and resets the back-off, because the cause of the failures may have gone.</summary>
    public void Retry(string key)
    {
        ItemOf(key).Failures = 0;
        Add(key);
    }

    /// <summary>Asks for a step at this time, unless one is due earlier anyway.</summary>
    public void AddAt(string key, TimeSpan time)
    {
        Item item = ItemOf(key);
        (item.IsWanted, item.NotBefore) = (true, item.IsWanted && item.NotBefore < time ? item.NotBefore : time);
    }

    /// <summary>The keys whose step is wanted and may start now, in order.</summary>
    public ImmutableArray<string> Due(TimeSpan now) =>
        [.. _items.Where(entry => entry.Value is { IsWanted: true, IsRunning: false } item && item.NotBefore <= now).Select(entry => entry.Key)];

    /// <summary>Starts as many of the due steps as there is room for, and returns their keys.</summary>
    public ImmutableArray<string> StartDue(TimeSpan now) => IsFull ? [] : [.. Due(now).Where(key => TryStart(key, now))];

    /// <summary>False if the key's step is running or backing off, or there is no room.</summary>
    public bool CanStart(string key, TimeSpan now) => !IsFull && !(_items.TryGetValue(key, out Item? item) && (item.IsRunning || item.NotBefore > now));

    /// <summary>Starts a step if it <see cref="CanStart"/>, for an owner that finds its work by comparing states.</summary>
    public bool TryStart(string key, TimeSpan now)
    {
        if (!CanStart(key, now))
        {
            return false;
        }

        Start(key);
        return true;
    }

    /// <summary>Starts a step that cannot wait for room or for its back-off.</summary>
    public void Start(string key)
    {
        Item item = ItemOf(key);
        _running += item.IsRunning ? 0 : 1;
        (item.IsRunning, item.IsWanted) = (true, false);
    }

    /// <param name="pauseUntil">A step that was asked for while this one ran waits at least until then.</param>
    public void Succeeded(string key, TimeSpan pauseUntil = default)
    {
        Item? item = _items.GetValueOrDefault(key);
        Remove(key);
        if (item is { IsRunning: true, IsWanted: true })
        {
            AddAt(key, item.NotBefore > pauseUntil ? item.NotBefore : pauseUntil);
        }
    }

    /// <summary>Schedules a retry. A step that was asked for while this one ran does not wait for the back-off.</summary>
    /// <param name="backOff">For a key that does not use the queue's.</param>
    /// <returns>How many steps have now failed in a row.</returns>
    public int Failed(string key, TimeSpan now, BackOff? backOff = null)
    {
        Item item = ItemOf(key);
        _running -= item.IsRunning ? 1 : 0;
        item.Failures++;
        (item.IsRunning, item.IsWanted) = (false, item.IsRunning && item.IsWanted);
        AddAt(key, now + (backOff ?? retry).After(item.Failures));
        return item.Failures;
    }

    /// <summary>Forgets a key, with its failures and any running step.</summary>
    public void Remove(string key)
    {
        if (_items.Remove(key, out Item? item) && item.IsRunning)
        {
            _running--;
        }
    }

    /// <summary>Forgets the keys that need no more work. Steps that are running are left to end.</summary>
    public void RemoveWaiting(Predicate<string> isObsolete)
    {
        foreach (string key in _items.Where(entry => !entry.Value.IsRunning && isObsolete(entry.Key)).Select(entry => entry.Key).ToArray())
        {
            _items.Remove(key);
        }
    }

    /// <summary>When the next back-off or delay ends; null if no key waits for one.</summary>
    public TimeSpan? NextRetry(TimeSpan now) => _items.Values.Where(item => !item.IsRunning && item.NotBefore > now).Min(item => (TimeSpan?)item.NotBefore);

    private Item ItemOf(string key) => _items.TryGetValue(key, out Item? item) ? item : _items[key] = new();

    private sealed class Item
    {
        public bool IsWanted { get; set; }

        public bool IsRunning { get; set; }

        public int Failures { get; set; }

        public TimeSpan NotBefore { get; set; }
    }
}
