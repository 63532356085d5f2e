namespace MeshNet.Protocol.Paths;

/// <summary>
/// The source address that each open member last saw on this host's packets. One that this host does not have is
/// foreign, and shows NAT.
/// </summary>
internal sealed class AddressSightings(LinkContext context)
{
    /// <summary>Longer than a daemon needs to learn of its own new address, which looks foreign until then.</summary>
    private static readonly TimeSpan s_confirmationTime = TimeSpan.FromSeconds(4);

    /// <summary>A member that is silent for this long is not asked again, and its confirmation restarts.</summary>
    private static readonly TimeSpan s_answerTimeout = TimeSpan.FromSeconds(3);

    /// <summary>How long a foreign address outweighs what the same member sees at another of its addresses.</summary>
    private static readonly TimeSpan s_foreignLifetime = TimeSpan.FromSeconds(60);

    private readonly SortedDictionary<NodeId, Sighting> _byMember = [];

    public IPAddress? LatestForeign => Foreign.MaxBy(sighting => sighting.Last)?.Seen;

    /// <summary>The foreign sightings that must be repeated before this host stops calling itself open.</summary>
    public IEnumerable<Sighting> Unconfirmed => context.IsOpen ? Foreign.Where(IsRecent) : [];

    private IEnumerable<Sighting> Foreign => _byMember.Values.Where(IsForeign);

    public bool Has(NodeId member) => _byMember.ContainsKey(member);

    /// <returns>Whether the member has now seen a foreign address for long enough to prove NAT.</returns>
    public bool Note(NodeId member, IPEndPoint probedAt, IPAddress seen)
    {
        Sighting sighting = new(member, probedAt, seen, Since: context.Now, Last: context.Now);
        if (_byMember.GetValueOrDefault(member) is { } former && IsForeign(former))
        {
            if (IsForeign(sighting) && IsRecent(former))
            {
                sighting = sighting with { Since = former.Since };
            }

            // An answer at another of the member's addresses says nothing about the path that crosses the NAT.
            bool isOtherPath = !probedAt.Equals(former.At) && context.Now - former.Last < s_foreignLifetime;
            if (!IsForeign(sighting) && isOtherPath)
            {
                return false;
            }
        }

        _byMember[member] = sighting;
        return IsForeign(sighting) && context.Now - sighting.Since >= s_confirmationTime;
    }

    public void Clear() => _byMember.Clear();

    public void KeepOnly(Func<NodeId, bool> counts) =>
        Array.ForEach([.. _byMember.Keys.Where(member => !counts(member))], member => _byMember.Remove(member));

    private bool IsForeign(Sighting sighting) => !context.IsOwn(sighting.Seen);

    private bool IsRecent(Sighting sighting) => context.Now - sighting.Last < s_answerTimeout;

    /// <param name="At">The address at which that member was probed.</param>
    /// <param name="Since">From when on it has seen a foreign address without a break.</param>
    public sealed record Sighting(NodeId By, IPEndPoint At, IPAddress Seen, TimeSpan Since, TimeSpan Last);
}
