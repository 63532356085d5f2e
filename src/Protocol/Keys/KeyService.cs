using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Keys;

/// <summary>
/// Key rotation on this host: generates or unwraps a new key, then installs it, switches to it and retires the old one. Each step waits until the replica shows that
/// all reachable members are ready for it (R25).
/// </summary>
public sealed class KeyService
{
    /// <summary>Packets encrypted with the old key before the last host switched may still be in flight.</summary>
    private static readonly TimeSpan RetireDelay = TimeSpan.FromSeconds(5);

    /// <summary>A host that has just started has not contacted its peers yet, and must not assume that it is alone.</summary>
    private static readonly TimeSpan StartGrace = TimeSpan.FromSeconds(3);

    /// <summary>Delay before following a peer that has switched, which proves that all have the key. Needed if our replica is stale and peers reject our old key.</summary>
    private static readonly TimeSpan FollowDelay = TimeSpan.FromSeconds(2);

    /// <summary>Two partitions that rotated independently reject each other until one has sent the other its wrapped keys.</summary>
    private static readonly TimeSpan RejectTimeout = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan AgeInterval = TimeSpan.FromHours(1);

    private readonly MeshContext _context;
    private readonly KeyMembers _members;
    private readonly KeyBroadcaster _broadcaster;
    private readonly KeyError _error;
    private readonly KeyPair _own;
    private readonly Lockout _lockout;
    private readonly LateWithdrawal _withdrawal;
    private readonly EpochService _epochs;
    private readonly KeyDeadlines _deadlines;
    private readonly TimeSpan _started;
    private Keyring _ring;
    private KeyNews? _news;
    private KeyRecord? _published;
    private TimeSpan _installedAt;
    private TimeSpan? _peerSwitchedAt;
    private TimeSpan? _allSwitchedAt;
    private TimeSpan? _refusedSince;
    private TimeSpan _nextAge;
    private int _removals;
    private bool _hasNewTokens;

    /// <param name="first">The secret that this host joined with.</param>
    public KeyService(MeshContext context, EpochService epochs, ReadBucket read, ClusterSecret first)
    {
        (_context, _epochs) = (context, epochs);
        _members = new KeyMembers(context);
        _members.Known.Load(read);
        _broadcaster = new KeyBroadcaster(context, _members);
        _error = new KeyError(context);
        _started = _installedAt = context.Now;
        _nextAge = context.Now + AgeInterval;
        _ring = Keyring.Load(read, first);
        _news = KeyRows.ReadNews(read);
        if (KeyRows.ReadPair(read) is { } pair)
        {
            _own = pair;
        }
        else
        {
            _own = KeyPair.Make(context.Random);
            Write(KeyRows.ToRow(_own));
        }

        _deadlines = new KeyDeadlines(context);
        _lockout = new Lockout(context, _members);
        _withdrawal = new LateWithdrawal(context, epochs, _members.Known, _own);
        Tokens = new TokenService(context, this, _own);
        Use();
    }

    internal TokenService Tokens { get; }

    /// <summary>Only tokens and invitations of this generation are valid.</summary>
    internal uint Generation => Math.Max(_members.Generation, _ring.Keys.Max(key => key.Id.Generation));

    internal bool IsSettled => _ring.IsSettled;

    /// <summary>The key was rotated without this host, so no peer accepts its messages.</summary>
    public bool IsLeftOut => _error.IsLeftOut;

    public void Request(long request, RotateKey _)
    {
        if (ReasonNotToRotate() is { } reason)
        {
            _context.Outbox.Refuse(request, reason, RefusalCode.NotReady);
            return;
        }

        Rotate(endsTokens: true);
        _context.Outbox.Reply(request, Report());
    }

    /// <summary>An operator need not wait for an automatic rotation to end.</summary>
    internal string? ReasonNotToRotate() => _ring.Keys.All(key => key.IsRetired || key.Id.Generation == _ring.Newest.Id.Generation) && (IsSettled || _context.Admissions.IsOn)
        ? _members.ReasonNotToRotate()
        : "the mesh's key is already being rotated: try again a few seconds after 'meshnet key status' shows that all hosts use the new one";

    /// <summary>A host that was off gets the new key before it learns of the removal, and must not give it to the removed host's token meanwhile.</summary>
    internal bool WasLeftOut(NodeId member) => _news is not null && _news.For(member) is null && !_context.Replicas.HasLeft(member)
        && _members.Record(member)?.Newest.Fingerprint != _ring.Newest.Id.Fingerprint && _context.Settings.Sabotage != Sabotage.KeepTokenOfRemoved;

    internal void Rotate(bool endsTokens)
    {
        ClusterSecret secret = new(_context.Random.NextBytes(ClusterSecret.Length));
        uint generation = Generation;
        ulong stamp = (Math.Max(Math.Max(_members.Stamp, _lockout.Rival), _ring.Newest.Id.Stamp) >> 32 << 32) + generation + (endsTokens ? 1 : 1UL << 32);
        HeldKey key = new(new KeyId(stamp, secret.Fingerprint), secret);
        Install(key, KeyWrapping.Write(key, _context.Self, _own, _context.Random, _members.PublicKeys(member => _lockout.IsEntitled(member, _ring, _news, generation))));
    }

    public void Request(long request, GetJoinSecret _)
    {
        if (_ring.Primary == _ring.Newest.Id)
        {
            _context.Outbox.Reply(request, new JoinSecret(_ring.Newest.Secret) { Generation = _context.Admissions.IsOn ? Generation : null });
        }
        else
        {
            _context.Outbox.Refuse(
                request,
                "the mesh's key is being rotated, and a host that joins now might be locked out: 'meshnet key status' shows what it waits for; then try again",
                RefusalCode.NotReady);
        }
    }

    /// <summary>The secret that this host encrypts with.</summary>
    public ClusterSecret Secret => _ring.Find(_ring.Primary)!.Secret;

    public KeyReport Report() => new(
        _ring.Newest.Id,
        _news is null ? "" : _context.Table.NameOf(_news.By),
        _context.Now - _installedAt,
        _error.Current,
        _members.Progress(_ring.Newest.Id, _news))
    {
        Admission = Tokens.Report(),
        Exposures = _epochs.Removed is null ? [.. Tokens.Problems().Prepend(_lockout.Problem(_ring, _news)).OfType<Problem>()] : [],
    };

    /// <returns>False if the message is not about a lockout.</returns>
    public bool Receive(NodeId from, IWireMessage message)
    {
        if (message is LockoutNotice notice && notice.Removed == _context.Self && !_context.Admissions.IsOut(from))
        {
            _epochs.OnRemovalNotice(from);
            _withdrawal.Told(from);
        }
        else if (message is Withdrawal withdrawal)
        {
            _withdrawal.Receive(from, withdrawal);
        }

        return message is LockoutNotice or Withdrawal;
    }

    /// <param name="isRetired">The message was encrypted with a retired key, which does not authenticate its sender.</param>
    public void Receive(KeyNews news, bool isRetired)
    {
        if (news.Key.Fingerprint == _ring.Newest.Id.Fingerprint)
        {
            if (_news is null && !isRetired)
            {
                // A host that joined after the rotation has only the secret from its token. Now it has the stamp and can relay the wrapped keys.
                _ring = _ring.Stamp(news.Key.Stamp);
                Keep(news);
            }
        }
        else if (news.Key > _ring.Newest.Id && TryOpen(news, isRetired) is { } secret)
        {
            _error.End();
            _refusedSince = null;
            Install(new HeldKey(news.Key, secret), news);
        }
        else if (news.Key > _ring.Newest.Id)
        {
            _lockout.Outbid(news, _ring);
        }
    }

    /// <summary>A peer encrypts with this key, and this host does not yet.</summary>
    public void Hear(KeyId key)
    {
        if (key == _ring.Newest.Id && key != _ring.Primary)
        {
            _peerSwitchedAt ??= _context.Now;
        }
    }

    /// <summary>A peer cannot decrypt this host's messages. The reject is unauthenticated, so it counts only while this host is cut off, and affects only the status.</summary>
    /// <param name="from">The host that has the reject's source address; null if that is not known.</param>
    public void Refused(NodeId? from)
    {
        // A host that this daemon has locked out is still probed, and rejects the new key.
        bool hasLockedOut = _installedAt > _started && (_epochs.HasUnsettled || _context.Admissions.AwaitingRemoval.Any());
        bool isFromMember = from is { } sender && _members.All.Contains(sender);
        if ((hasLockedOut && !isFromMember) || _members.IsConnected || !_members.All.Any(member => member != _context.Self))
        {
            return;
        }

        _refusedSince ??= _context.Now;
        if (_context.Now >= _refusedSince + RejectTimeout)
        {
            _error.LeftOut();
        }
    }

    public void Apply(RecordChange change)
    {
        if (change.Key.Kind == RecordKind.Key)
        {
            _members.Apply(change);
            _lockout.Notice();
        }
        else if (change.Key.Kind == RecordKind.Admission)
        {
            _lockout.Notice();
            _hasNewTokens |= _context.Admissions.Apply(change);
        }
    }

    public void Tick()
    {
        if (_context.Now >= _started + StartGrace && _epochs.Removed is null && !IsLeftOut && _context.Journal.Value(RecordKey.Node) is not null
            && _lockout.IsDue(_ring, _news, Generation) && _members.ReasonNotToRotate() is null && _context.Settings.Sabotage != Sabotage.KeepKeyAtRemoval)
        {
            Rotate(endsTokens: false);
        }

        _withdrawal.Tick();
        _broadcaster.Tick(_ring, _news);
        if (_refusedSince is not null && _members.IsConnected)
        {
            ForgetRejects();
        }

        if (_context.Now >= _nextAge)
        {
            _nextAge = _context.Now + AgeInterval;
            if (_ring.Keys.Any(key => key.IsRetired))
            {
                _ring = _ring.Age();
                Use();
                Write(_ring.ToRow());
            }
        }
    }

    /// <summary>Takes the next rotation step if allowed, and publishes it in this host's log.</summary>
    public void Advance()
    {
        if (_ring.Primary != _ring.Newest.Id && (MaySwitch() || _deadlines.MustSwitch(_ring)))
        {
            _deadlines.Switched(_ring, RetireDelay);
            Change(_ring.Switch());
            _context.Outbox.Tell($"this host uses the mesh's key {_ring.Primary} now");
        }

        KeyId? below = !_ring.IsSettled && MayRetire() ? _ring.Newest.Id : _deadlines.TakeRetirement();
        if (below is { } oldest && _ring.Keys.Any(key => !key.IsRetired && key.Id < oldest))
        {
            Change(_ring.Retire(oldest));
            _context.Outbox.Tell("the mesh's old key is retired: it is kept only so that hosts that were offline can catch up");
        }

        KeyRecord record = new(_own.Public, _ring.Newest.Id, _ring.Primary);
        if (record != _published && _context.Journal.Value(RecordKey.Node) is not null)
        {
            _context.Journal.Put(RecordKey.Key, record.Encode());
            _published = record;
        }

        FollowAdmissions();
    }

    /// <summary>The rejects came from a concurrent rotation that has been resolved. An operator must not be left with the advice to reset a working host.</summary>
    private void ForgetRejects()
    {
        if (IsLeftOut && _context.Now >= _refusedSince + RejectTimeout)
        {
            _error.End();
            _context.Outbox.Tell("a member of the mesh accepts this host's key again, so this host needs no reset");
        }

        _refusedSince = null;
    }

    private void FollowAdmissions()
    {
        Admissions admissions = _context.Admissions;
        if (admissions.IsOn && admissions.Of(_context.Self) is null && _context.Journal.Value(RecordKey.Node) is not null)
        {
            admissions.Put(admissions.Own);
        }

        if (admissions.IsOn && _removals != _context.Epochs.Removals.Count)
        {
            _removals = _context.Epochs.Removals.Count;
            _lockout.Notice();
            Use();
        }

        if (_hasNewTokens)
        {
            _hasNewTokens = false;
            _context.Outbox.Effects.Add(new Effect.UseTokens([.. admissions.Tokens.Select(token => token.Key).OrderByDescending(key => key.Generation).Distinct()]));
        }
    }

    private ClusterSecret? TryOpen(KeyNews news, bool isRetired)
    {
        PublicKey? maker = _members.Known.Of(news.By);
        WrappedKey? wrappedKey = news.For(_context.Self);
        if (isRetired && (maker is null || wrappedKey is null || _context.Admissions.IsOut(news.By) || _news?.For(news.By) is null))
        {
            _error.Stranger(news.By);
        }
        else if (wrappedKey is null)
        {
            _error.LeftOut();
        }
        else if (maker is null || _context.Admissions.IsOut(news.By))
        {
            _error.UnknownMaker(news.By);
        }
        else if (KeyWrapping.Open(news, wrappedKey, _own, maker) is { } secret)
        {
            return secret;
        }
        else
        {
            _error.Forged(news.By);
        }

        return null;
    }

    private void Install(HeldKey key, KeyNews news)
    {
        _ring = _context.Settings.Sabotage == Sabotage.ForgetOldKey
            ? new Keyring(key)
            : _ring.Install(key, _context.Admissions.IsOn ? _lockout.KeysInDemand(_ring, _epochs.Unsettled) : null);
        _lockout.Restart();
        _installedAt = _context.Now;
        Keep(news);
        _broadcaster.Tell(_ring, news);
        _context.Outbox.Tell($"the mesh has a new key, {key.Id}, created on {_context.Table.NameOf(news.By)}");
    }

    private void Keep(KeyNews news)
    {
        _news = news;
        Write(KeyRows.ToRow(news));
        Change(_ring);
    }

    private void Change(Keyring ring)
    {
        _ring = ring;
        (_peerSwitchedAt, _allSwitchedAt) = (null, null);
        _lockout.Notice();
        Write(ring.ToRow());
        Use();
    }

    private void Use() => _context.Outbox.Effects.Add(new Effect.UseKeys(_ring, _news)
    {
        LockedOut = _context.Admissions.IsOn ? [.. _context.Epochs.Removals.Keys] : [],
    });

    private void Write(StoreWrite row) => _context.Outbox.Write(row.Bucket, row.Key, row.Value);

    private bool MaySwitch() =>
        _context.Now >= _peerSwitchedAt + FollowDelay
        || (_members.Reachable.Count == 0
            ? _context.Now >= _started + StartGrace
            : Awaited().All(member => _members.Record(member)?.Newest == _ring.Newest.Id));

    private bool MayRetire()
    {
        if (_ring.Primary != _ring.Newest.Id || !Awaited().All(member => _members.Record(member)?.Primary == _ring.Newest.Id))
        {
            _allSwitchedAt = null;
            return false;
        }

        _allSwitchedAt ??= _context.Now;
        return _context.Now >= _allSwitchedAt + RetireDelay;
    }

    /// <summary>A host that joined with the old key meanwhile has no wrapped key, so it is not waited for.</summary>
    private IEnumerable<NodeId> Awaited() => _members.Reachable.Where(member => _news?.For(member) is not null);
}
