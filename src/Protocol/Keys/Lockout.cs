using System.Numerics;

namespace MeshNet.Protocol.Keys;

/// <summary>Decides when the key must be rotated without an operator, by whom, and for whom (R27). It looks only at the replica, so a crash loses nothing.</summary>
internal sealed class Lockout(MeshContext context, KeyMembers members)
{
    /// <summary>How long a host leaves a rotation to those before it.</summary>
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(2);

    /// <summary>After this long, a rotation that should have been automatic is a problem.</summary>
    private static readonly TimeSpan Overdue = TimeSpan.FromSeconds(20);

    /// <summary>The removed host itself may send such a key, so it must neither exhaust the stamps nor keep the mesh rotating.</summary>
    private const uint OutbidMax = 1024;

    private static readonly TimeSpan OutbidInterval = TimeSpan.FromMinutes(1);

    private TimeSpan _nextOutbid;
    private TimeSpan? _dueSince;
    private bool _isStale = true;

    private Admissions Admissions => context.Admissions;

    /// <summary>The stamp of a removed host's key, which the next key must exceed.</summary>
    public ulong Rival { get; private set; }

    /// <summary>A member that took a key from a host before hearing of its removal accepts only a higher one.</summary>
    public void Outbid(KeyNews theirs, Keyring ring)
    {
        if (Admissions.IsOut(theirs.By) && context.Now >= _nextOutbid && theirs.Key.Lockouts - ring.Newest.Id.Lockouts <= OutbidMax
            && members.All.Any(member => members.Record(member)?.Newest.Fingerprint != ring.Newest.Id.Fingerprint))
        {
            (Rival, _nextOutbid, _isStale) = (theirs.Key.Stamp, context.Now + OutbidInterval, true);
        }
    }

    /// <summary>A key, a removal or a record has changed.</summary>
    public void Notice() => _isStale = true;

    /// <summary>This host has a new key, so the turns begin again.</summary>
    public void Restart() => (_dueSince, _isStale) = (null, true);

    /// <summary>Whether this host must rotate the key now.</summary>
    public bool IsDue(Keyring ring, KeyNews? news, uint generation)
    {
        if (!Admissions.IsOn || (!_isStale && _dueSince is null))
        {
            return false;
        }

        _isStale = false;
        bool isNeeded = Exposed(ring, news).Any() || (Rival > 0 && Rival >= ring.Newest.Id.Stamp)
            // An automatic rotation has won over an operator's.
            || ring.Keys.Any(key => key.Id.Generation > ring.Newest.Id.Generation)
            // A host joined with a valid credential, unknown to the last key's maker.
            || members.All.Any(member => !HasKey(member, ring, news) && members.Record(member) is { } record && ring.Find(record.Newest.Fingerprint) is not null
                && IsEntitled(member, ring, news, generation))
            || MayBeUnknownToAbsentHost(ring, news);
        _dueSince = isNeeded ? _dueSince ?? context.Now : null;
        if (_dueSince is null)
        {
            return false;
        }

        (ulong, NodeId) self = (Admissions.Own.Rank, context.Self);
        int before = members.Reachable.Count(member => Admissions.Of(member) is { } record && (record.Rank, member).CompareTo(self) < 0);
        return context.Now >= _dueSince + (before == 0 ? TimeSpan.Zero : Turn * (1 + BitOperations.Log2((uint)before)));
    }

    public Problem? Problem(Keyring ring, KeyNews? news) =>
        (!Admissions.IsOn || context.Now >= _dueSince + Overdue) && Exposed(ring, news).Select(context.Table.NameOf).ToArray() is { Length: > 0 } hosts
            ? KeyProblems.RemovedHasKey.Raise("", Printable.List(hosts))
            : null;

    /// <summary>
    /// Whether a member gets the next key. One that was left out of the current key does only if its credential still holds, or a removed host could come back under a
    /// new id through a member that has not heard of the removal.
    /// </summary>
    public bool IsEntitled(NodeId member, Keyring ring, KeyNews? news, uint generation)
    {
        HashSet<NodeId> seen = [];
        for (NodeId next = member; seen.Add(next) && !Admissions.IsOut(next);)
        {
            if (!Admissions.IsOn || HasKey(next, ring, news) || (next != member && context.Replicas.HasLeft(next)))
            {
                return true;
            }

            if (Admissions.Of(next)?.AdmittedWith is not { } credential || credential.Generation != generation || Admissions.Revoked().Contains(credential.Id))
            {
                return false;
            }

            if (credential.Kind == CredentialKind.Secret)
            {
                return true;
            }

            next = credential.Issuer;
        }

        return false;
    }

    /// <summary>
    /// The keys under which absent hosts will call: members that are off, and removed hosts that have yet to withdraw. Their records may be one rotation behind.
    /// </summary>
    public SortedSet<ulong> KeysInDemand(Keyring ring, IEnumerable<NodeId> unsettled)
    {
        SortedSet<ulong> named =
        [
            .. members.All.Concat(unsettled).Select(members.Record).OfType<KeyRecord>().SelectMany(record => new[] { record.Primary.Fingerprint, record.Newest.Fingerprint }),
        ];
        return [.. named, .. ring.Keys.Zip(ring.Keys.Skip(1)).Where(pair => named.Contains(pair.Second.Id.Fingerprint)).Select(pair => pair.First.Id.Fingerprint)];
    }

    /// <summary>A host accepts a key only from a maker that it knows, and may have been away since before that one joined. Then a host that joined earlier makes another.</summary>
    private bool MayBeUnknownToAbsentHost(Keyring ring, KeyNews? news) =>
        ring.IsSettled && news is not null && Admissions.Of(news.By) is { } maker && Admissions.Own.Rank < maker.Rank
        && members.All.Any(member => news.For(member) is not null && Admissions.Of(member)?.Rank <= maker.Rank && member != news.By
            && members.Record(member)?.Newest.Fingerprint != ring.Newest.Id.Fingerprint);

    private IEnumerable<NodeId> Exposed(Keyring ring, KeyNews? news) => context.Epochs.Removals.Keys.Union(Admissions.LockedOut).Where(removed =>
        removed != context.Self
        && (news?.For(removed) is not null || (members.Record(removed) is { } record ? record.Newest.Fingerprint == ring.Newest.Id.Fingerprint : members.Stamp == 0)));

    /// <summary>A host behind NAT may have been sent only its own wrapped key, and then cannot tell who was left out.</summary>
    private bool HasKey(NodeId member, Keyring ring, KeyNews? news) =>
        member == context.Self || news?.For(news.By) is null || news.For(member) is not null || members.Record(member)?.Newest.Fingerprint == ring.Newest.Id.Fingerprint;
}
