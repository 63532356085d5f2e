namespace MeshNet.Protocol.Egress;

/// <summary>An address that a lookup gave for a domain name of a container's list.</summary>
public sealed record LearnedAddress(string Pattern, IPAddress Address);

/// <summary>The addresses that one container's domain names open. Clients outlast TTLs, so those are ignored.</summary>
public sealed class LearnedAddresses
{
    /// <limit of="Containers" beyond="those unused for an hour make room; else new ones are refused, with a problem">
    /// Addresses that the domain names of an egress list open
    /// </limit>
    public const int CountMax = 4096;

    private static readonly TimeSpan s_lifetime = TimeSpan.FromDays(1);
    private static readonly TimeSpan s_lifetimeWhenCrowded = TimeSpan.FromHours(1);

    private readonly OrderedDictionary<LearnedAddress, TimeSpan> _lastUsed = [];

    public IReadOnlyCollection<LearnedAddress> All => _lastUsed.Keys;

    public bool IsFull => _lastUsed.Count >= CountMax;

    /// <summary>Takes only public addresses: whoever controls a listed name could otherwise open the LAN.</summary>
    /// <returns>Whether the address is new, and has been taken.</returns>
    public bool Add(LearnedAddress learned, EgressSite site, TimeSpan now)
    {
        bool isNew = !_lastUsed.ContainsKey(learned);
        if (isNew && (IsFull || !EgressRule.IsPublic(learned.Address, site.Local)))
        {
            return false;
        }

        _lastUsed[learned] = now;
        return isNew;
    }

    /// <param name="isConnected">Whether a connection to an address is open, which renews it.</param>
    public void Expire(EgressSite site, TimeSpan now, Func<IPAddress, bool> isConnected)
    {
        TimeSpan lifetime = _lastUsed.Count > CountMax / 2 ? s_lifetimeWhenCrowded : s_lifetime;
        foreach ((LearnedAddress learned, TimeSpan used) in _lastUsed.Reverse())
        {
            bool isDue = now - used > lifetime;
            if (site.Local.Any(own => own.Contains(learned.Address)) || (isDue && !isConnected(learned.Address)))
            {
                _lastUsed.Remove(learned);
            }
            else if (isDue)
            {
                _lastUsed[learned] = now;
            }
        }
    }
}
