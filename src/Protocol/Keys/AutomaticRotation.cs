using System.Numerics;

namespace MeshNet.Protocol.Keys;

/// <summary>
/// Decides when the key must be rotated without an operator, why, and by which host (R27). The reasons follow from the
/// replica, so a crash loses none.
/// </summary>
internal sealed class AutomaticRotation(MeshContext context, KeyState keys, KeyMembers members, KeyHolders holders)
{
    /// <summary>A removed host may send a rival key itself, and must not exhaust the stamps with it.</summary>
    private const uint RivalLeadMax = 1024;

    /// <summary>Rival keys must not keep the mesh rotating.</summary>
    private static readonly TimeSpan RivalInterval = TimeSpan.FromMinutes(1);

    /// <summary>How long a host leaves a rotation to the hosts that joined before it.</summary>
    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(2);

    /// <summary>After this long, a rotation that should have been automatic is a problem.</summary>
    private static readonly TimeSpan Overdue = TimeSpan.FromSeconds(20);

    private TimeSpan _nextRivalAt;
    private TimeSpan? _dueSince;
    private bool _isStale = true;

    /// <summary>The last key that a removed host is known to have made. The next key must be higher.</summary>
    public KeyId? Rival { get; private set; }

    private Admissions Admissions => context.Admissions;

    /// <summary>A member that took a key from a host before hearing of its removal accepts only a higher one.</summary>
    /// <param name="refused">A higher key than this host's, which this host has not installed.</param>
    public void NoteRefused(KeyNews refused)
    {
        bool isWithinLimits = context.Now >= _nextRivalAt
            && refused.Key.Lockouts - keys.Newest.Lockouts <= RivalLeadMax;
        if (isWithinLimits && Admissions.IsOut(refused.By) && !members.All.All(holders.HasNewest))
        {
            Rival = refused.Key;
            _nextRivalAt = context.Now + RivalInterval;
            Invalidate();
        }
    }

    /// <summary>A key, a removal or a record has changed.</summary>
    public void Invalidate() => _isStale = true;

    /// <summary>This host has a new key, so the turns begin again.</summary>
    public void RestartTurns() => _dueSince = null;

    /// <summary>
    /// Why this host must rotate the key now; null if there is no reason, or another host goes first.
    /// </summary>
    public RotationReason? FindDue()
    {
        if (!Admissions.IsOn || (!_isStale && _dueSince is null))
        {
            return null;
        }

        _isStale = false;
        if (FindReason() is not { } reason)
        {
            _dueSince = null;
            return null;
        }

        _dueSince ??= context.Now;
        return context.Now >= _dueSince + (Turn * TurnsToWait()) ? reason : null;
    }

    /// <summary>
    /// In a mesh whose token is its key, the host on which the operator removed another must end that token (I13).
    /// Not if it has a bootstrap secret, which would end too, nor for a re-imaged host, whose disk is wiped.
    /// </summary>
    public RotationReason? FindTokenUpgrade()
    {
        if (Admissions.IsOn || context.Settings.HasBootstrapSecret)
        {
            return null;
        }

        string self = context.Table.NameOf(context.Self);
        NodeId[] hosts =
        [
            .. from removal in context.Epochs.Removals.Values
               where removal.By == self && removal.Name != self && holders.Exposed.Contains(removal.Node)
               select removal.Node,
        ];
        return hosts.Length == 0 ? null : RotationReason.RemovedHostHasToken(members.NamesOf(hosts));
    }

    public IEnumerable<Problem> Problems()
    {
        bool needsOperator = !Admissions.IsOn || context.Now >= _dueSince + Overdue;
        if (needsOperator && holders.Exposed.Any())
        {
            yield return KeyProblems.RemovedHasKey.Raise("", members.NamesOf(holders.Exposed));
        }
    }

    private RotationReason? FindReason()
    {
        if (holders.Exposed.Any())
        {
            return RotationReason.RemovedHostHasKey(members.NamesOf(holders.Exposed));
        }

        if (Rival?.Stamp >= keys.Newest.Stamp)
        {
            return RotationReason.RemovedHostMadeKey;
        }

        if (keys.Ring.Keys.Any(key => key.Id.Generation > keys.Newest.Generation))
        {
            return RotationReason.OperatorsKeyLost;
        }

        if (members.All.Any(IsOverlookedJoiner))
        {
            return RotationReason.JoinerLacksKey;
        }

        return MayMakerBeUnknown() ? RotationReason.MakerMayBeUnknown : null;
    }

    /// <summary>
    /// The member joined with a valid credential and an older key, unknown to the newest key's maker.
    /// </summary>
    private bool IsOverlookedJoiner(NodeId member) =>
        holders.IsShutOut(member)
        && members.Record(member) is { } record
        && keys.Ring.Find(record.Newest.Fingerprint) is not null
        && holders.IsEntitled(member);

    /// <summary>
    /// A host accepts a key only from a maker that it knows, and may have been away since before the maker joined. A
    /// host that joined earlier than the maker then makes another key.
    /// </summary>
    private bool MayMakerBeUnknown()
    {
        if (!keys.Ring.IsSettled || keys.News is not { } news || Admissions.Of(news.By) is not { } maker)
        {
            return false;
        }

        IEnumerable<NodeId> absent = members.All
            .Where(member => member != news.By && holders.IsRecipient(member) && !holders.HasNewest(member));
        return Admissions.Own.Rank < maker.Rank && absent.Any(member => Admissions.Of(member)?.Rank <= maker.Rank);
    }

    /// <summary>The host that joined first goes first, and each later turn has twice as many hosts.</summary>
    private int TurnsToWait()
    {
        (ulong, NodeId) self = (Admissions.Own.Rank, context.Self);
        int earlier = members.Reachable
            .Count(member => Admissions.Of(member) is { } record && (record.Rank, member).CompareTo(self) < 0);
        int turns = earlier == 0 ? 0 : 1 + BitOperations.Log2((uint)earlier);

        // A host that cannot tell who is shut out lets the next hosts go first.
        return holders.Undetermined.Any() ? turns + 2 : turns;
    }
}
