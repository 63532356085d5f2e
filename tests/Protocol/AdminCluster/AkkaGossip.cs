namespace MeshNet.Protocol.Tests.AdminCluster;

/// <summary>One start of one host's admin system: what Akka calls a unique address.</summary>
internal readonly record struct Incarnate(NodeId Host, uint Start) : IComparable<Incarnate>
{
    public int CompareTo(Incarnate other) => Host != other.Host ? Host.CompareTo(other.Host) : Start.CompareTo(other.Start);

    public override string ToString() => $"{Host.Value}/{Start:x8}";
}

/// <summary>In the order in which they win a merge.</summary>
internal enum AkkaStatus
{
    Joining,
    Up,
    Down,
}

/// <param name="Age">The lower, the older; the highest while it is joining.</param>
internal sealed record AkkaMember(AkkaStatus Status, int Age = int.MaxValue);

/// <summary>What one observer holds for unreachable; the higher version is the newer.</summary>
internal sealed record Observation(int Version, ImmutableSortedSet<Incarnate> Unreachable);

/// <summary>Akka.Cluster's state as its members pass it round, ordered by a vector clock and merged where that has no order.</summary>
internal sealed record AkkaGossip(
    ImmutableSortedDictionary<Incarnate, AkkaMember> Members,
    ImmutableSortedDictionary<Incarnate, int> Clock,
    ImmutableSortedSet<Incarnate> Seen,
    ImmutableSortedDictionary<Incarnate, Observation> Observations)
{
    public static readonly AkkaGossip Empty = new(
        ImmutableSortedDictionary<Incarnate, AkkaMember>.Empty,
        ImmutableSortedDictionary<Incarnate, int>.Empty,
        [],
        ImmutableSortedDictionary<Incarnate, Observation>.Empty);

    public IEnumerable<Incarnate> Unreachable => Observations.Values.SelectMany(observation => observation.Unreachable).Distinct();

    /// <summary>Nobody who is unreachable, except those who are down, and everybody who is up has seen this very state.</summary>
    public bool HasConverged(Incarnate self) =>
        Members.All(member => member.Value.Status != AkkaStatus.Up || Seen.Contains(member.Key))
        && Observations.Where(row => Members[row.Key].Status != AkkaStatus.Down)
            .SelectMany(row => row.Value.Unreachable)
            .All(one => one == self || Members[one].Status == AkkaStatus.Down);

    public bool IsUnreachableFor(Incarnate observer, Incarnate subject) =>
        Observations.TryGetValue(observer, out Observation? own) && own.Unreachable.Contains(subject);

    public override string ToString()
    {
        IEnumerable<string> members = Members.Select(member => $"{member.Key} {member.Value.Status}{(Seen.Contains(member.Key) ? "" : " behind")}");
        return $"[{string.Join(", ", members)}] unreachable [{string.Join(", ", Unreachable)}]";
    }

    /// <summary>A change by a member: a new version, which nobody else has seen.</summary>
    public AkkaGossip ChangedBy(Incarnate self) => this with
    {
        Clock = Clock.SetItem(self, Clock.GetValueOrDefault(self) + 1),
        Seen = [self],
    };

    public AkkaGossip Observe(Incarnate observer, ImmutableSortedSet<Incarnate> unreachable) => this with
    {
        Observations = Observations.SetItem(observer, new((Observations.GetValueOrDefault(observer)?.Version ?? 0) + 1, unreachable)),
    };

    /// <summary>Without a trace of them: their entries in the clock go too.</summary>
    public AkkaGossip Without(IReadOnlyCollection<Incarnate> removed) => new(
        Members.RemoveRange(removed),
        Clock.RemoveRange(removed),
        Seen.Except(removed),
        Forget(Observations.RemoveRange(removed), one => !removed.Contains(one)));

    /// <returns>Whether this has changes that the other lacks.</returns>
    public bool IsAheadOf(AkkaGossip other) => Clock.Any(entry => entry.Value > other.Clock.GetValueOrDefault(entry.Key));

    public AkkaGossip Merge(AkkaGossip other)
    {
        // Who is down here and unknown there was removed there: the other side's clock has lost its entry.
        AkkaGossip mine = Without([.. Members.Keys.Where(one => Members[one].Status == AkkaStatus.Down && !other.Members.ContainsKey(one))]);
        AkkaGossip theirs = other.Without([.. other.Members.Keys.Where(one => other.Members[one].Status == AkkaStatus.Down && !Members.ContainsKey(one))]);
        ImmutableSortedDictionary<Incarnate, AkkaMember> members = Join(mine.Members, theirs.Members, (one, two) =>
            one.Status > two.Status || (one.Status == two.Status && one.Age < two.Age) ? one : two);
        return new(
            members,
            Join(mine.Clock, theirs.Clock, Math.Max),
            [],
            Forget(Join(mine.Observations, theirs.Observations, (one, two) => one.Version > two.Version ? one : two), members.ContainsKey));
    }

    private static ImmutableSortedDictionary<Incarnate, Observation> Forget(
        ImmutableSortedDictionary<Incarnate, Observation> observations, Func<Incarnate, bool> isKnown) =>
        observations.Where(row => isKnown(row.Key))
            .ToImmutableSortedDictionary(row => row.Key, row => row.Value with { Unreachable = [.. row.Value.Unreachable.Where(isKnown)] });

    private static ImmutableSortedDictionary<Incarnate, T> Join<T>(
        ImmutableSortedDictionary<Incarnate, T> one, ImmutableSortedDictionary<Incarnate, T> two, Func<T, T, T> pick)
    {
        foreach ((Incarnate key, T value) in two)
        {
            one = one.SetItem(key, one.TryGetValue(key, out T? other) ? pick(other, value) : value);
        }

        return one;
    }
}
