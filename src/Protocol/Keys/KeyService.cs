using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Keys;

/// <summary>
/// The state machine's entry point for the mesh's key. It makes and installs new keys, and routes each input to the
/// part that decides about it. "Keys" in docs/internals/source.md lists the parts.
/// </summary>
public sealed class KeyService
{
    private readonly MeshContext _context;
    private readonly EpochService _epochs;
    private readonly KeyState _keys;
    private readonly KeyMembers _members;
    private readonly KeyHolders _holders;
    private readonly AutomaticRotation _automatic;
    private readonly RotationSteps _steps;
    private readonly KeyAcceptance _acceptance;
    private readonly KeyBroadcaster _broadcaster;
    private readonly KeyCatchUp _catchUp;
    private readonly Restrictions _restrictions;
    private readonly TunnelSecrets _tunnels;
    private readonly LateWithdrawal _withdrawal;
    private KeyRecord? _published;
    private int _removals;
    private bool _hasNewTokens;

    /// <param name="first">The secret that this host joined with.</param>
    public KeyService(MeshContext context, EpochService epochs, ReadBucket read, ClusterSecret first)
    {
        _context = context;
        _epochs = epochs;
        _keys = new(context, read, first);
        _members = new(context);
        _members.Known.Load(read);
        _holders = new(context, _keys, _members);
        _automatic = new(context, _keys, _members, _holders);
        _steps = new(context, _keys, _members, _holders);
        _acceptance = new(context, _keys, _members, _holders, epochs);
        _broadcaster = new(context, _members);
        _catchUp = new(context, _keys, _members, _holders);
        _restrictions = new(context, _members, _holders, epochs);
        _tunnels = new(context, _keys, _members, _holders);
        _withdrawal = new(context, epochs, _members.Known, _keys.Pair);
        Tokens = new(context, this, _keys.Pair);
        _keys.Changed += _steps.ForgetProgress;
        _keys.Changed += Invalidate;
    }

    /// <summary>The key was rotated without this host, so no peer accepts its messages.</summary>
    public bool IsLeftOut => _acceptance.Error.IsLeftOut;

    /// <summary>Why the other hosts' key keeps this host out; null if it does not.</summary>
    public Problem? ShutOut => _acceptance.Error.Current switch
    {
        { } missed when IsLeftOut => missed,
        { Type.Severity: Severity.Critical } refused when IsMember && !_members.ReachesMajority => refused,
        _ => null,
    };

    /// <inheritdoc cref="KeyState.Secret"/>
    public ClusterSecret Secret => _keys.Secret;

    /// <inheritdoc cref="MeshView.TunnelSecrets"/>
    public ImmutableSortedDictionary<NodeId, ClusterSecret> TunnelSecrets => _tunnels.Current;

    internal TokenService Tokens { get; }

    /// <inheritdoc cref="KeyHolders.Generation"/>
    internal uint Generation => _holders.Generation;

    internal bool IsSettled => _keys.Ring.IsSettled;

    /// <summary>This host has finished joining, and has not left.</summary>
    private bool IsMember => _context.Journal.Value(RecordKey.Node) is not null;

    public void Request(long request, RotateKey _)
    {
        if (ReasonNotToRotate() is { } reason)
        {
            _context.Outbox.Refuse(request, reason, RefusalCode.NotReady);
            return;
        }

        Rotate(RotationReason.Operator);
        _context.Outbox.Reply(request, Report());
    }

    public void Request(long request, GetJoinSecret _)
    {
        if (_keys.Ring.Primary != _keys.Newest)
        {
            _context.Outbox.Refuse(
                request,
                "the mesh's key is being rotated, and a host that joins now might be locked out: "
                + "'meshnet key status' shows what it waits for; then try again",
                RefusalCode.NotReady);
            return;
        }

        uint? generation = _context.Admissions.IsOn ? Generation : null;
        _context.Outbox.Reply(request, new JoinSecret(Secret) { Generation = generation });
    }

    public KeyReport Report()
    {
        KeyReport report = new(
            _keys.Newest,
            _keys.News is { } news ? _context.Table.NameOf(news.By) : "",
            _context.Now - _keys.InstalledAt,
            _acceptance.Error.Current,
            _members.Progress(_keys.Newest, _keys.News))
        {
            Admission = Tokens.Report(),
        };
        return _epochs.Removed is not null ? report : report with
        {
            Exposures = [.. _automatic.Problems(), .. Tokens.Problems(), .. _restrictions.LateJoiners()],
            Unconfirmed = [.. _restrictions.Unconfirmed()],
        };
    }

    /// <returns>False if the message is not about keys.</returns>
    public bool Receive(NodeId from, IWireMessage message)
    {
        switch (message)
        {
            case LockoutNotice notice:
                OnLockoutNotice(from, notice);
                return true;
            case Withdrawal withdrawal:
                _withdrawal.Receive(from, withdrawal);
                return true;
            case KeyRequest:
                _catchUp.Answer(from);
                return true;
            case RetiredKey retired:
                _catchUp.Receive(retired);
                return true;
            default:
                return false;
        }
    }

    /// <param name="isRetired">The message was encrypted with a retired key, which authenticates nobody.</param>
    public void Receive(KeyNews news, bool isRetired)
    {
        if (news.Key.Fingerprint == _keys.Newest.Fingerprint)
        {
            if (!isRetired && TellsMore(news))
            {
                _keys.KeepNews(news);
            }

            return;
        }

        bool isPartForOtherHost = !news.IsComplete && news.For(_context.Self) is null;
        if (news.Key < _keys.Newest || isPartForOtherHost)
        {
            return;
        }

        if (_acceptance.TryOpen(news, isRetired) is { } secret)
        {
            Install(new HeldKey(news.Key, secret), news, reason: null);
        }
        else
        {
            _automatic.NoteRefused(news);
        }
    }

    /// <summary>A peer encrypts with this key, and this host does not yet.</summary>
    public void Hear(KeyId key) => _steps.NotePeerUses(key);

    /// <inheritdoc cref="KeyAcceptance.NoteReject"/>
    public void Refused(NodeId? from) => _acceptance.NoteReject(from);

    public void Apply(RecordChange change)
    {
        switch (change.Key.Kind)
        {
            case RecordKind.Key:
                _members.Apply(change);
                Invalidate();
                break;
            case RecordKind.Admission when change.New is not null:
                _hasNewTokens |= _context.Admissions.Apply(change);
                _restrictions.Invalidate(_context.Admissions.Of(change.Owner)!);
                _automatic.Invalidate();
                break;
            case RecordKind.Tunnel:
                _tunnels.Invalidate();
                break;
        }
    }

    public void Tick()
    {
        if (MayRotateByItself() && _automatic.FindDue() is { } reason && ReasonNotToMakeKey() is null)
        {
            Rotate(reason);
        }

        if (MayRotateByItself() && _automatic.FindTokenUpgrade() is { } cause && ReasonNotToRotate() is null)
        {
            UpgradeTokens(cause);
        }

        _withdrawal.Tick();
        _broadcaster.Tick(_keys.Ring, _keys.News);
        _catchUp.Tick();
        _acceptance.Tick();
    }

    /// <summary>Takes the next rotation step if allowed, and publishes it in this host's log.</summary>
    public void Advance()
    {
        _steps.Advance();
        if (IsMember)
        {
            Publish();
        }

        int removals = _context.Epochs.Removals.Count + _context.Admissions.LockedOut.Count;
        if (_context.Admissions.IsOn && _removals != removals)
        {
            _removals = removals;
            Invalidate();
            _keys.TellTransport();
        }

        if (_hasNewTokens)
        {
            _hasNewTokens = false;
            IEnumerable<TokenKey> tokens = _context.Admissions.Tokens.Select(token => token.Key).Distinct();
            _context.Outbox.Effects.Add(new Effect.UseTokens([.. tokens.OrderByDescending(key => key.Generation)]));
        }
    }

    /// <summary>Why an operator's command cannot rotate the key now, as a sentence; null if it can.</summary>
    internal string? ReasonNotToRotate()
    {
        // An operator need not wait for an automatic rotation to end.
        bool isOperatorRotating = _context.Admissions.IsOn
            ? _keys.Ring.Keys.Any(key => !key.IsRetired && key.Id.Generation != _keys.Newest.Generation)
            : !IsSettled;
        if (isOperatorRotating)
        {
            return "the mesh's key is already being rotated: try again a few seconds after 'meshnet key status' shows "
                + "that all hosts use the new one";
        }

        if (_context.Admissions.IsOn && _holders.Undetermined.Any())
        {
            return "this host does not know yet whether the last key rotation shut out "
                + $"{_members.NamesOf(_holders.Undetermined)}: try again in a few seconds, or on another host";
        }

        return ReasonNotToMakeKey();
    }

    /// <summary>A host that was off gets the new key before it learns of the removal that ended a token.</summary>
    internal bool IsTokenSuspended(NodeId owner) =>
        _holders.MayBeShutOut(owner)
        && !_context.Replicas.HasLeft(owner)
        && _context.Settings.Sabotage != Sabotage.KeepTokenOfRemoved;

    internal void Rotate(RotationReason reason)
    {
        ulong stamp = reason.EndsTokens
            ? KeyId.StampOf(HighestLockouts(), Generation + 1)
            : KeyId.StampOf(HighestLockouts() + 1, Generation);
        ClusterSecret secret = new(_context.Random.NextBytes(ClusterSecret.Length));
        HeldKey key = new(new KeyId(stamp, secret.Fingerprint), secret);
        ImmutableSortedDictionary<NodeId, PublicKey> recipients = _members.PublicKeys(_holders.IsEntitled);
        KeyState.Require(!recipients.Keys.Any(_context.Admissions.IsOut), "no removed host gets a new key");
        KeyState.Require(!recipients.Keys.Any(_context.Replicas.HasLeft), "no host that has left gets a new key");
        Install(key, KeyWrapping.Write(key, _context.Self, _keys.Pair, _context.Random, recipients), reason);
    }

    /// <summary>Ends the token that is the mesh's key. From then on, tokens only admit.</summary>
    internal void UpgradeTokens(RotationReason reason)
    {
        Rotate(reason);
        _context.Admissions.Put(_context.Admissions.Own);
    }

    private uint HighestLockouts()
    {
        uint ofMembers = Math.Max(_members.Lockouts, _keys.Newest.Lockouts);
        return Math.Max(ofMembers, _automatic.Rival?.Lockouts ?? 0);
    }

    private string? ReasonNotToMakeKey() => HighestLockouts() == uint.MaxValue || Generation == uint.MaxValue
        ? "a forged record has used up the numbers of the mesh's keys: reset all hosts, and create the mesh again"
        : _members.ReasonNotToRotate();

    private bool MayRotateByItself() =>
        IsMember
        && _epochs.Removed is null
        && !IsLeftOut
        && _context.Now >= _keys.StartedAt + RotationSteps.StartGrace
        && _context.Settings.Sabotage != Sabotage.KeepKeyAtRemoval;

    /// <summary>A joiner has no announcement of its key, and a host behind NAT may have only its own part.</summary>
    private bool TellsMore(KeyNews news) => _keys.News is { } held
        ? news.Key == held.Key && news.IsComplete && !held.IsComplete
        : news.Key >= _keys.Newest;

    /// <param name="reason">Null for a key that another host made.</param>
    private void Install(HeldKey key, KeyNews news, RotationReason? reason)
    {
        _keys.Install(key, news, _context.Admissions.IsOn ? _holders.KeysInDemand(_epochs.Unsettled) : null);
        _automatic.RestartTurns();
        _broadcaster.Tell(_keys.Ring, news);

        string maker = _context.Table.NameOf(news.By);
        string because = reason is null ? "" : $" because {reason.Text}";
        string text = $"the mesh has a new key, {key.Id}, created on {maker}{because}";
        _context.Outbox.Tell(text);
        _context.Outbox.Effects.Add(new Effect.Publish(new(EventKind.KeyRotated, maker, text)));
    }

    private void OnLockoutNotice(NodeId from, LockoutNotice notice)
    {
        if (notice.Removed == _context.Self && !_context.Admissions.IsOut(from))
        {
            _epochs.OnRemovalNotice(from);
            _withdrawal.Told(from);
        }
    }

    private void Invalidate()
    {
        _automatic.Invalidate();
        _catchUp.Invalidate();
        _tunnels.Invalidate();
    }

    private void Publish()
    {
        KeyRecord record = new(_keys.Pair.Public, _keys.Newest, _keys.Ring.Primary);
        if (record != _published)
        {
            _context.Journal.Put(RecordKey.Key, record.Encode());
            _published = record;
        }

        Admissions admissions = _context.Admissions;
        if (admissions.IsOn && admissions.Of(_context.Self) is null)
        {
            admissions.Put(admissions.Own);
        }

        _restrictions.Repeat();
    }
}
