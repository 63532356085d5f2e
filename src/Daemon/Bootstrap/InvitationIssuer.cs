using System.Security.Cryptography;
using System.Threading.Channels;
using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;
using MeshNet.Actors.Gossip;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Host;
using MeshNet.Protocol;
using MeshNet.Protocol.Bootstrap;
using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Mesh;

namespace MeshNet.Daemon.Bootstrap;

/// <summary>Issues invitations, and exchanges them and the tokens of all hosts for the mesh's key.</summary>
internal sealed class InvitationIssuer : IMeshInvitations, IAsyncDisposable
{
    private const string Bucket = Buckets.Invitation;

    /// <summary>Includes invalid ones, which are kept while there is room so that a late joiner is told why.</summary>
    /// <limit of="Hosts" beyond="refused">Valid invitations per issuing host</limit>
    private const int InvitationsMax = 1024;

    /// <limit of="Hosts" beyond="the others get no answer; a key rotation ends all">Hosts, present or former, whose token has been printed</limit>
    private const int TokensMax = 4096;

    private const int QueuedMax = 256;

    /// <limit of="Hosts" beyond="refused">Lifetime of an invitation in seconds</limit>
    private const int TtlSecondsMax = 365 * 24 * 3600;

    private readonly DaemonContext _context;
    private readonly MeshPresence _presence;
    private readonly Lock _gate = new();
    private readonly Channel<Request> _requests = Channel.CreateBounded<Request>(QueuedMax);
    private readonly Task _loop;
    private readonly IActorRef _watch;
    private volatile Entry[] _entries = [];
    private RunningMesh? _loadedFor;
    private ImmutableArray<TokenKey> _tokens = [];

    public InvitationIssuer(DaemonContext context, MeshPresence presence)
    {
        (_context, _presence) = (context, presence);
        context.SidePort.Subscribe(Receive);
        _watch = context.System.ActorOf(PropsFactory.Create(() => new TokenWatch(UseTokens)));
        context.System.EventStream.Subscribe<Effect.UseTokens>(_watch);
        _loop = ServeAsync();
        _loop.ObserveLoop("the exchange of invitations");
    }

    private static long Now => DateTimeOffset.UtcNow.ToUnixTimeSeconds();

    /// <summary>Listens for the stored invitations and the tokens, after a start or a change.</summary>
    public void Load()
    {
        lock (_gate)
        {
            Entry[] before = _entries;
            RunningMesh? mesh = _presence.Inside;
            Dictionary<ClusterSecret, Entry> open = mesh == _loadedFor ? before.ToDictionary(entry => entry.Secret) : [];
            _loadedFor = mesh;
            _entries = mesh is null ? [] :
            [
                .. Stored().Select(issued => issued.Secret).Union(_tokens.Take(TokensMax).Select(token => token.Channel))
                    .Select(secret => open.GetValueOrDefault(secret) ?? new(secret, new(mesh.Identity.Node.Cluster, secret))),
            ];
            foreach (Entry gone in before.Except(_entries))
            {
                gone.Channel.Dispose();
            }
        }
    }

    public async Task<string> CreateAsync(InvitationRequest request, CancellationToken cancellation)
    {
        if (request is not { TtlSeconds: > 0 and <= TtlSecondsMax, Uses: > 0 and <= IssuedInvitation.UsesMax })
        {
            throw ControlException.BadRequest($"an invitation lasts from 1 s to 365 days and has 1 to {IssuedInvitation.UsesMax} uses: correct --ttl or --uses");
        }

        RunningMesh mesh = _presence.Mesh();
        JoinSecret key = await KeyAsync(cancellation);
        MembershipView members = await _presence.MembersAsync(cancellation);
        IssuedInvitation issued = new(new(RandomNumberGenerator.GetBytes(ClusterSecret.Length)), key.Term, Now + request.TtlSeconds, request.Uses);
        lock (_gate)
        {
            List<IssuedInvitation> stored = Stored();
            StoreWrite[] evicted = stored.Count < InvitationsMax ? [] :
            [
                Row(stored.Where(old => old.StateAt(Now, key) != InvitationState.Valid).MinBy(old => old.Expires)
                    ?? throw ControlException.Conflict(
                        $"this host has {InvitationsMax} valid invitations, which is the limit: revoke some with 'meshnet token revoke'", RefusalCode.LimitReached))
                    with { Value = null },
            ];
            _context.Store.Commit([.. evicted, Row(issued)]);
        }

        Load();
        IPEndPoint own = mesh.Underlay.Address;
        return JoinAdvice.InvitationLine(new Invitation(mesh.Identity.Node.Cluster, issued.Secret, own).Print(), members, own, _context.Settings.GossipPort);
    }

    public async Task<InvitationRow[]> ListAsync(CancellationToken cancellation)
    {
        JoinSecret key = await KeyAsync(cancellation);
        return
        [
            .. Stored().Where(issued => issued.StateAt(Now, key) == InvitationState.Valid).OrderBy(issued => issued.Expires)
                .Select(issued => new InvitationRow(issued.Id, DateTime.UnixEpoch.AddSeconds(issued.Expires), issued.Uses, issued.Joiners.Length)),
        ];
    }

    public string Revoke(string id)
    {
        lock (_gate)
        {
            IssuedInvitation issued = Stored().Find(known => known.Id.Equals(id, StringComparison.OrdinalIgnoreCase))
                ?? throw ControlException.NotFound(
                    "no valid token has that id, and this host has issued no invitation with it: find its issuer with 'meshnet token ls --all', and revoke it there");
            _context.Store.Commit([Row(issued with { IsRevoked = true })]);
            return $"revoked {issued.Id}";
        }
    }

    public async ValueTask DisposeAsync()
    {
        _context.System.EventStream.Unsubscribe(_watch);
        _context.System.Stop(_watch);
        _requests.Writer.TryComplete();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        foreach (Entry entry in Interlocked.Exchange(ref _entries, []))
        {
            entry.Channel.Dispose();
        }
    }

    private static StoreWrite Row(IssuedInvitation issued) => new(Bucket, Convert.FromHexString(issued.Id), issued.Encode());

    private void UseTokens(ImmutableArray<TokenKey> tokens)
    {
        lock (_gate)
        {
            _tokens = tokens;
        }

        Load();
    }

    private List<IssuedInvitation> Stored()
    {
        List<IssuedInvitation> stored = [];
        foreach ((byte[] id, byte[] row) in _context.Store.Read(Bucket))
        {
            try
            {
                stored.Add(IssuedInvitation.Decode(row));
            }
            catch (WireFormatException damage)
            {
                _context.System.Log.Warning("invitation {0} is damaged in the store, and is no longer valid: {1}", Convert.ToHexStringLower(id), damage.Message);
            }
        }

        return stored;
    }

    private async Task<JoinSecret> KeyAsync(CancellationToken cancellation) =>
        await _presence.StandingAsync(cancellation) is { IsOut: false } && _presence.Life.Phase == HostPhase.Member
            ? await _presence.AskAsync<JoinSecret>(GetJoinSecret.Instance, cancellation)
            : throw ControlException.Conflict(
                "this host is still joining its mesh, has left or was removed, so it cannot invite others: "
                + "use a member",
                RefusalCode.NotReady);

    private bool Receive(IPEndPoint source, ReadOnlySpan<byte> packet)
    {
        foreach (Entry entry in _entries)
        {
            if (entry.Channel.Open(packet) is { } plain)
            {
                // A request that does not fit is left to the transport, which counts it as dropped. The joiner repeats it.
                return _requests.Writer.TryWrite(new(entry, source, plain));
            }
        }

        return false;
    }

    private async Task ServeAsync()
    {
        await foreach (Request request in _requests.Reader.ReadAllAsync())
        {
            try
            {
                if (InvitationExchange.ReadRequest(request.Plain) is { } joiner)
                {
                    JoinSecret key = await KeyAsync(CancellationToken.None);
                    if (!TryAnswerInvitation(request, joiner, key))
                    {
                        await AnswerTokenAsync(request, joiner, key.Secret);
                    }
                }
            }
            catch (Exception error) when (error is ControlException or StoreException)
            {
                _context.System.Log.Warning("the token or invitation of {0} cannot be answered now: {1}", request.Source.Address, error.Message);
            }
        }
    }

    /// <summary>Removed hosts know the channel too, so the key is wrapped only for the public key in the log, whose private half is the token.</summary>
    private async Task AnswerTokenAsync(Request request, PublicKey joiner, ClusterSecret key)
    {
        // Asked after the key, so that a token which a rotation has ended never gets that rotation's key.
        KeyReport report = await _presence.AskAsync<KeyReport>(GetKeyReport.Instance, CancellationToken.None);
        bool isValid = report.Admission?.Admits(request.Entry.Secret, joiner) == true;
        _context.System.Log.Info(isValid ? "{0} used token {1}" : "{0} was refused with token {1}", request.Source.Address, Invitation.IdOf(request.Entry.Secret));
        PublicKey? fresh = InvitationExchange.ReadFreshKey(request.Plain);
        byte[] reply = isValid
            ? InvitationExchange.Grant(joiner, request.Entry.Secret, key, new CryptoRandom(), fresh)
            : InvitationExchange.Refuse(joiner, InvitationState.Revoked);
        Send(request, reply);
    }

    /// <summary>Nothing is sent if the channel was closed while the request waited.</summary>
    private void Send(Request request, byte[] reply)
    {
        lock (_gate)
        {
            if (_entries.Contains(request.Entry))
            {
                _context.SidePort.Send(request.Source, request.Entry.Channel.Seal(reply));
            }
        }
    }

    private bool TryAnswerInvitation(Request request, PublicKey joiner, JoinSecret key)
    {
        lock (_gate)
        {
            if (Stored().Find(known => known.Secret.Equals(request.Entry.Secret)) is not { } issued)
            {
                return false;
            }

            (InvitationState verdict, IssuedInvitation next) = issued.Redeem(joiner, Now, key);
            if (!ReferenceEquals(next, issued))
            {
                _context.Store.Commit([Row(next)]);
                _context.System.Log.Info("{0} used invitation {1} ({2} of {3})", request.Source.Address, next.Id, next.Joiners.Length, next.Uses);
            }

            Send(
                request,
                verdict == InvitationState.Valid ? InvitationExchange.Grant(joiner, issued.Secret, key.Secret, new CryptoRandom()) : InvitationExchange.Refuse(joiner, verdict));
            return true;
        }
    }

    private sealed record Entry(ClusterSecret Secret, SideChannel Channel);

    private sealed record Request(Entry Entry, IPEndPoint Source, byte[] Plain);
}
