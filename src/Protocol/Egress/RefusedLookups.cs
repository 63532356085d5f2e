using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Egress;

/// <summary>The lookups that one container's list has refused.</summary>
public sealed class RefusedLookups
{
    /// <limit of="Containers" beyond="further names are not listed">
    /// Names of a container's refused lookups that are recorded within five seconds
    /// </limit>
    public const int NamesMax = 64;

    /// <limit of="Containers" beyond="the oldest are left out">
    /// Refused names that status suggests for a container
    /// </limit>
    public const int RecentMax = 8;

    /// <summary>Stands for a name that no list could have, so that no lookup puts other text into a report.</summary>
    private const string Invalid = "an invalid name";

    private readonly SortedDictionary<string, long> _counts = new(StringComparer.Ordinal);
    private readonly SortedDictionary<string, DateTimeOffset> _recent = new(StringComparer.Ordinal);

    /// <summary>The latest names that a list could allow, sorted. Programs do without reverse lookups.</summary>
    public string[] Since(DateTimeOffset time) => [.. _recent.Where(one => one.Value > time).Select(one => one.Key)];

    public void Add(string name, DateTimeOffset now)
    {
        string shown = DomainPattern.IsName(name) ? name : Invalid;
        if (_counts.Count < NamesMax || _counts.ContainsKey(shown))
        {
            _counts[shown] = _counts.GetValueOrDefault(shown) + 1;
        }

        if (shown != Invalid && ReverseName.Read(name) is null)
        {
            _recent[name] = now;
        }

        if (_recent.Count > RecentMax)
        {
            _recent.Remove(_recent.MinBy(one => one.Value).Key);
        }
    }

    /// <summary>Returns and resets the count of each name.</summary>
    public KeyValuePair<string, long>[] Take()
    {
        KeyValuePair<string, long>[] counts = [.. _counts];
        _counts.Clear();
        return counts;
    }
}
