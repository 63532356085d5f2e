using MeshNet.Protocol.Dns;

namespace MeshNet.Protocol.Egress;

/// <summary>An address that a lookup gave for a domain name of a container's list.</summary>
public sealed record LearnedAddress(string Pattern, IPAddress Address);

/// <summary>
/// The addresses that one container's domain names open. A program may keep an answer for as long as it runs, so TTLs
/// are ignored, and an address expires only after a later answer has replaced it.
/// </summary>
public sealed class LearnedAddresses
{
    /// <limit of="Containers" beyond="those unused for an hour make room; else new ones are refused, with a problem">
    /// Addresses that the domain names of an egress list open
    /// </limit>
    public const int CountMax = 4096;

    private static readonly TimeSpan s_lifetime = TimeSpan.FromDays(1);
    private static readonly TimeSpan s_lifetimeWhenCrowded = TimeSpan.FromHours(1);

    private readonly OrderedDictionary<LearnedAddress, Entry> _entries = [];

    public IReadOnlyCollection<LearnedAddress> All => _entries.Keys;

    /// <summary>Takes the answer for a name that the pattern covers, or for an alias of one.</summary>
    /// <returns>The addresses that are new, and have been taken.</returns>
    public LearnedAddress[] Learn(string pattern, DnsLookup lookup, EgressSite site, TimeSpan now)
    {
        foreach ((LearnedAddress known, Entry entry) in _entries.Where(one => one.Value.Name == lookup.Name))
        {
            entry.IsReplaced |= known.Pattern == pattern
                && lookup.Addresses.Any(address => address.AddressFamily == known.Address.AddressFamily);
        }

        IEnumerable<LearnedAddress> all = lookup.Addresses.Select(address => new LearnedAddress(pattern, address));
        return [.. all.Where(one => Add(one, lookup.Name, site, now))];
    }

    /// <summary>Takes over an address that an earlier daemon has opened.</summary>
    public void Adopt(LearnedAddress learned, EgressSite site, TimeSpan now) =>
        Add(learned, learned.Pattern, site, now);

    /// <param name="packetsTo">The kernel's count of the container's packets. A change renews the address.</param>
    /// <param name="isConnected">Whether a connection to an address is open, which renews it too.</param>
    public void Expire(
        EgressSite site, TimeSpan now, Func<LearnedAddress, long> packetsTo, Func<IPAddress, bool> isConnected)
    {
        bool isCrowded = _entries.Count > CountMax / 2;
        foreach ((LearnedAddress learned, Entry entry) in _entries.Reverse())
        {
            long packets = packetsTo(learned);
            TimeSpan idle = now - entry.LastUsed;
            bool isDue = isCrowded ? idle > s_lifetimeWhenCrowded : entry.IsReplaced && idle > s_lifetime;
            bool isUsed = packets != entry.Packets || (isDue && isConnected(learned.Address));
            if (site.Local.Any(own => own.Contains(learned.Address)) || (isDue && !isUsed))
            {
                _entries.Remove(learned);
            }
            else if (isUsed)
            {
                entry.Packets = packets;
                entry.LastUsed = now;
            }
        }
    }

    /// <summary>Takes only public addresses: whoever controls a listed name could otherwise open the LAN.</summary>
    private bool Add(LearnedAddress learned, string name, EgressSite site, TimeSpan now)
    {
        if (_entries.TryGetValue(learned, out Entry? known))
        {
            known.Name = known.IsReplaced || known.Name == name ? name : null;
            known.IsReplaced = false;
            known.LastUsed = now;
            return false;
        }

        return _entries.Count < CountMax
            && EgressRule.IsPublic(learned.Address, site.Local)
            && _entries.TryAdd(learned, new() { Name = name, LastUsed = now });
    }

    private sealed class Entry
    {
        /// <summary>The name whose next answer replaces the address; null if several names have it.</summary>
        public string? Name { get; set; }

        public bool IsReplaced { get; set; }

        public TimeSpan LastUsed { get; set; }

        public long Packets { get; set; }
    }
}
