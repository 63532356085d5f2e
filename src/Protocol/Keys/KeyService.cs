using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Keys;

/// <summary>
/// The mesh's key on this host: makes a new one, or takes one from a letter, and then goes the three steps, install, switch and retire, each when the
/// replica shows that all members that can be reached are ready for it (R25).
/// </summary>
public sealed class KeyService
{
    /// <summary>What was sealed with the old key before the last host switched may still be on its way.</summary>
    private static readonly TimeSpan RetireDelay = TimeSpan.FromSeconds(5);

    /// <summary>A host that has just started has not heard the others yet, and must not believe that it is alone.</summary>
    private static readonly TimeSpan AloneTime = TimeSpan.FromSeconds(3);

    /// <summary>
    /// Who switched saw that all others have the key. So this host will see that too, unless its replica is old and nobody hears what it says with the old key.
    /// </summary>
    private static readonly TimeSpan FollowDelay = TimeSpan.FromSeconds(2);

    /// <summary>Two parts of a mesh that changed the key apart refuse each other, until one has sent the other its letters.</summary>
    private static readonly TimeSpan RefusedTime = TimeSpan.FromSeconds(10);

    private static readonly TimeSpan AgeInterval = TimeSpan.FromHours(1);

    private readonly MeshContext _context;
    private readonly KeyMembers _members;
    private readonly KeyBroadcaster _spreader;
    private readonly KeyError _error;
    private readonly KeyPair _own;
    private readonly TimeSpan _started;
    private Keyring _ring;
    private KeyNews? _news;
    private KeyRecord? _published;
    private TimeSpan _installedAt;
    private TimeSpan? _heardAt;
    private TimeSpan? _allSwitchedAt;
    private TimeSpan? _refusedSince;
    private TimeSpan _nextAge;

    /// <param name="first">The secret that this host came into the mesh with.</param>
    public KeyService(MeshContext context, ReadBucket read, ClusterSecret first)
    {
        _context = context;
        _members = new KeyMembers(context);
        _members.Known.Load(read);
        _spreader = new KeyBroadcaster(context, _members);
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

        Use();
    }

    /// <summary>The key was changed without this host, so no other host hears it any more.</summary>
    public bool IsLeftOut => _error.IsLeftOut;

    public void Request(long request, RotateKey _)
    {
        string? reason = _ring.IsSettled
            ? _members.ReasonNotToRotate()
            : "the mesh's key is being changed already: try again some seconds after 'meshnet key status' shows that all hosts use the new one";
        if (reason is not null)
        {
            _context.Outbox.Refuse(request, reason);
            return;
        }

        ClusterSecret secret = new(_context.Random.NextBytes(ClusterSecret.Length));
        HeldKey key = new(new KeyId(Math.Max(_members.Stamp, _ring.Newest.Id.Stamp) + 1, secret.Fingerprint), secret);
        Install(key, KeyWrapping.Write(key, _context.Self, _own, _context.Random, _members.PublicKeys()));
        _context.Outbox.Reply(request, Report());
    }

    public void Request(long request, GetJoinSecret _)
    {
        if (_ring.Spoken == _ring.Newest.Id)
        {
            _context.Outbox.Reply(request, new JoinSecret(_ring.Newest.Secret));
        }
        else
        {
            _context.Outbox.Refuse(
                request,
                "the mesh's key is being changed, and a host that joins now might be shut out: 'meshnet key status' shows what it waits for; then try again");
        }
    }

    /// <summary>What this host seals with.</summary>
    public ClusterSecret Secret => _ring.Find(_ring.Spoken)!.Secret;

    public KeyReport Report() => new(
        _ring.Newest.Id,
        _news is null ? "" : _context.Table.NameOf(_news.By),
        _context.Now - _installedAt,
        _error.Current,
        _members.Progress(_ring.Newest.Id, _news));

    /// <param name="isRetired">The message was sealed with a retired key, which proves nothing about who sent it.</param>
    public void Receive(KeyNews news, bool isRetired)
    {
        if (news.Key.Fingerprint == _ring.Newest.Id.Fingerprint)
        {
            if (_news is null && !isRetired)
            {
                // A host that joined after the change has the secret from its token. Now it knows the rest, and can help others as well.
                _ring = _ring.Stamp(news.Key.Stamp);
                Keep(news);
            }
        }
        else if (news.Key > _ring.Newest.Id && TryOpen(news, isRetired) is { } secret)
        {
            _error.End();
            Install(new HeldKey(news.Key, secret), news);
        }
    }

    /// <summary>Somebody seals with this key, and this host does not yet.</summary>
    public void Hear(KeyId key)
    {
        if (key == _ring.Newest.Id && key != _ring.Spoken)
        {
            _heardAt ??= _context.Now;
        }
    }

    /// <summary>
    /// Somebody cannot open what this host sends. Anybody can say that, so it counts only where no member is heard, and changes nothing but what
    /// status says.
    /// </summary>
    public void Refused()
    {
        if (_members.Reachable.Count > 0 || !_members.All.Any(member => member != _context.Self))
        {
            return;
        }

        _refusedSince ??= _context.Now;
        if (_context.Now >= _refusedSince + RefusedTime)
        {
            _error.LeftOut();
        }
    }

    public void Apply(RecordChange change)
    {
        if (change.Key.Kind == RecordKind.Key)
        {
            _members.Apply(change);
        }
    }

    public void Tick()
    {
        _spreader.Tick(_ring, _news);
        _refusedSince = _members.Reachable.Count > 0 ? null : _refusedSince;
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

    /// <summary>Takes the next step, if this host may, and says so in its log.</summary>
    public void Advance()
    {
        if (_ring.Spoken != _ring.Newest.Id && MaySwitch())
        {
            Change(_ring.Switch());
            _context.Outbox.Tell($"this host uses the mesh's key {_ring.Spoken} now");
        }

        if (!_ring.IsSettled && MayRetire())
        {
            Change(_ring.Retire());
            _context.Outbox.Tell("the mesh's old key is retired: it only lets hosts catch up that were away");
        }

        KeyRecord record = new(_own.Public, _ring.Newest.Id, _ring.Spoken);
        if (record != _published && _context.Journal.Value(RecordKey.Node) is not null)
        {
            _context.Journal.Put(RecordKey.Key, record.Encode());
            _published = record;
        }
    }

    private ClusterSecret? TryOpen(KeyNews news, bool isRetired)
    {
        PublicKey? maker = _members.Known.Of(news.By);
        WrappedKey? wrappedKey = news.For(_context.Self);
        if (isRetired && (maker is null || wrappedKey is null || _context.Epochs.IsRemoved(news.By) || _news?.For(news.By) is null))
        {
            _error.Stranger(news.By);
        }
        else if (wrappedKey is null)
        {
            _error.LeftOut();
        }
        else if (maker is null || _context.Epochs.IsRemoved(news.By))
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
        _ring = _context.Settings.Sabotage == Sabotage.ForgetOldKey ? new Keyring(key) : _ring.Install(key);
        _installedAt = _context.Now;
        Keep(news);
        _spreader.Tell(_ring, news);
        _context.Outbox.Tell($"the mesh gets a new key, {key.Id}, made on {_context.Table.NameOf(news.By)}");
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
        (_heardAt, _allSwitchedAt) = (null, null);
        Write(ring.ToRow());
        Use();
    }

    private void Use() => _context.Outbox.Effects.Add(new Effect.UseKeys(_ring, _news));

    private void Write(StoreWrite row) => _context.Outbox.Write(row.Bucket, row.Key, row.Value);

    private bool MaySwitch() =>
        _context.Now >= _heardAt + FollowDelay
        || (_members.Reachable.Count == 0
            ? _context.Now >= _started + AloneTime
            : Awaited().All(member => _members.Record(member)?.Newest == _ring.Newest.Id));

    private bool MayRetire()
    {
        if (_ring.Spoken != _ring.Newest.Id || !Awaited().All(member => _members.Record(member)?.Spoken == _ring.Newest.Id))
        {
            _allSwitchedAt = null;
            return false;
        }

        _allSwitchedAt ??= _context.Now;
        return _context.Now >= _allSwitchedAt + RetireDelay;
    }

    /// <summary>Who joined with the old key meanwhile has no letter, and can never be ready.</summary>
    private IEnumerable<NodeId> Awaited() => _members.Reachable.Where(member => _news?.For(member) is not null);
}
