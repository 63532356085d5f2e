namespace MeshNet.Protocol.Keys;

/// <summary>
/// This host's keys. Every change goes through this class, which checks the invariants, stores the result and passes it
/// to the transport.
/// </summary>
internal sealed class KeyState
{
    private readonly MeshContext _context;
    private KeyNews? _superseded;

    /// <param name="first">The secret that this host joined with.</param>
    public KeyState(MeshContext context, ReadBucket read, ClusterSecret first)
    {
        _context = context;
        Ring = Keyring.Load(read, first);
        News = KeyRows.ReadNews(read);
        _superseded = KeyRows.ReadSuperseded(read);
        Pair = KeyRows.ReadPair(read) ?? MakePair();
        StartedAt = context.Now;
        InstalledAt = context.Now;
        TellTransport();
    }

    /// <summary>Raised after every change of <see cref="Ring"/> or <see cref="News"/>.</summary>
    public event Action? Changed;

    /// <summary>This host's own key pair, which never changes.</summary>
    public KeyPair Pair { get; }

    public Keyring Ring { get; private set; }

    /// <summary>The newest key's announcement. Null before the first rotation, and for a moment after a join.</summary>
    public KeyNews? News { get; private set; }

    /// <summary>
    /// The announcement of an operator's key, while the newest key is from a host that had not heard of it; else null.
    /// </summary>
    public KeyNews? Superseded => _superseded?.Key.Generation > Newest.Generation ? _superseded : null;

    public KeyId Newest => Ring.Newest.Id;

    /// <summary>The secret that this host encrypts with.</summary>
    public ClusterSecret Secret => Ring.Find(Ring.Primary)!.Secret;

    public TimeSpan StartedAt { get; }

    /// <summary>When this host got the newest key; <see cref="StartedAt"/> if that was in an earlier run.</summary>
    public TimeSpan InstalledAt { get; private set; }

    /// <summary>
    /// A failed check discards the input's uncommitted writes, and the actor restarts from its store.
    /// </summary>
    public static void Require(bool holds, string invariant)
    {
        if (!holds)
        {
            throw new InvalidOperationException($"an invariant of the mesh's keys is broken: {invariant}");
        }
    }

    /// <inheritdoc cref="Keyring.Install"/>
    public void Install(HeldKey key, KeyNews news, IReadOnlySet<ulong>? inDemand)
    {
        Require(key.Id > Newest, "a new key is higher than all held keys");
        Require(key.Id == news.Key, "a key comes with its own announcement");
        if (News is { IsComplete: true } && News.Key.Generation > key.Id.Generation)
        {
            _superseded = News;
            Write(KeyRows.ToSupersededRow(News));
        }

        InstalledAt = _context.Now;
        Store(news);
        Change(_context.Settings.Sabotage == Sabotage.ForgetOldKey ? new Keyring(key) : Ring.Install(key, inDemand));
    }

    /// <summary>Keeps the announcement of the key that this host has already, which tells a joiner its stamp.</summary>
    public void KeepNews(KeyNews news)
    {
        Require(news.Key.Fingerprint == Newest.Fingerprint, "the kept announcement is that of the newest key");
        Store(news);
        Change(Ring.Stamp(news.Key.Stamp));
    }

    public void Change(Keyring ring)
    {
        Require(ring.Find(ring.Primary) is { IsRetired: false }, "the key in use is held and not retired");
        Require(!ring.Newest.IsRetired, "the newest key is not retired");
        Require(ring.Primary >= Ring.Primary, "a host never goes back to an older key");
        Require(
            ring.Keys.All(key => key.IsRetired || Ring.Find(key.Id) is not { IsRetired: true }),
            "a retired key stays retired");
        Ring = ring;
        Write(ring.ToRow());
        TellTransport();
        Changed?.Invoke();
    }

    public void TellTransport() => _context.Outbox.Effects.Add(new Effect.UseKeys(Ring, News)
    {
        LockedOut = _context.Admissions.IsOn ? _context.Admissions.Out : [],
    });

    private KeyPair MakePair()
    {
        KeyPair pair = KeyPair.Make(_context.Random);
        Write(KeyRows.ToRow(pair));
        return pair;
    }

    private void Store(KeyNews news)
    {
        News = news;
        Write(KeyRows.ToRow(news));
    }

    private void Write(StoreWrite row) => _context.Outbox.Write(row.Bucket, row.Key, row.Value);
}
