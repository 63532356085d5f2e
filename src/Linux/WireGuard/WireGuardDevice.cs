namespace MeshNet.Linux.WireGuard;

/// <summary>The actual or desired state of a WireGuard device.</summary>
/// <param name="Private">Null while it has none.</param>
/// <param name="Port">Its UDP port.</param>
public sealed record WireGuardDevice(WireGuardSecret? Private, ushort Port, ImmutableArray<WireGuardPeer> Peers)
{
    /// <summary>The change that turns this device into the wanted one.</summary>
    /// <param name="keepsUnknown">Peers that are not wanted stay.</param>
    /// <param name="now">This host's wall-clock time, which WireGuard's timestamps use.</param>
    /// <param name="moved">The peers whose wanted endpoint has just changed, so that another one is not a sign of roaming.</param>
    public WireGuardChange To(WireGuardDevice wanted, bool keepsUnknown, DateTimeOffset now, IReadOnlySet<WireGuardKey>? moved = null)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        Dictionary<WireGuardKey, WireGuardPeer> known = Peers.ToDictionary(peer => peer.Key);
        ILookup<IPNetwork, WireGuardPeer> holders = Peers.SelectMany(peer => peer.Allowed, (peer, address) => (peer, address)).ToLookup(one => one.address, one => one.peer);

        // An allowed IP belongs to one peer. While two hosts claim it, as after a reassignment, the current holder keeps it.
        Dictionary<IPNetwork, WireGuardKey> owners = wanted.Peers.SelectMany(peer => peer.Allowed, (peer, address) => (peer.Key, Address: address))
            .OrderByDescending(claim => holders[claim.Address].Any(holder => holder.Key.Equals(claim.Key)))
            .DistinctBy(claim => claim.Address).ToDictionary(claim => claim.Address, claim => claim.Key);
        WireGuardPeer[] peers = [.. wanted.Peers.Select(peer => peer.Without(address => !owners[address].Equals(peer.Key))).Where(peer => !peer.Allowed.IsEmpty)];
        HashSet<WireGuardKey> kept = [.. peers.Select(peer => peer.Key)];

        // Adding an allowed IP moves it atomically. Replacing a peer's list drops its packets for a moment, so that is only for an address that nobody takes.
        ImmutableHashSet<WireGuardKey> replaced = [.. Peers.Where(peer => kept.Contains(peer.Key) && peer.Allowed.Any(IsStale)).Select(peer => peer.Key)];
        return new(
            wanted.Private is null || wanted.Private.Equals(Private) ? null : wanted.Private,
            wanted.Port == Port ? null : wanted.Port,
            [
                .. from peer in peers
                   let actual = known.GetValueOrDefault(peer.Key)
                   let due = Due(peer, actual)
                   where replaced.Contains(peer.Key) || actual?.Serves(due) != true
                   orderby replaced.Contains(peer.Key)
                   select due,
            ],
            keepsUnknown ? [] : [.. known.Keys.Where(key => !kept.Contains(key))])
        {
            Replaced = replaced,
        };

        bool IsStale(IPNetwork address) => !owners.ContainsKey(address) && !(keepsUnknown && TunnelAddresses.Contains(address.BaseAddress));

        WireGuardPeer Due(WireGuardPeer peer, WireGuardPeer? actual) =>
            actual is null ? holders[peer.Allowed[0]].FirstOrDefault(holder => holder.LastHandshake is not null)?.HandingOverTo(peer, now) ?? peer.Unheard()
            : peer.Endpoint is not null && moved?.Contains(peer.Key) == true ? peer
            : actual.Following(peer, now);
    }
}

/// <summary>The other end of a tunnel.</summary>
public sealed record WireGuardPeer(WireGuardKey Key)
{
    /// <summary>The longest lifetime of session keys (REJECT_AFTER_TIME in WireGuard's paper).</summary>
    private static readonly TimeSpan SessionLife = TimeSpan.FromMinutes(3);

    /// <summary>The keepalive interval: NAT mappings last at least 30 s.</summary>
    public static readonly TimeSpan NatKeepalive = TimeSpan.FromSeconds(25);

    /// <summary>The preshared key; null for none.</summary>
    public WireGuardSecret? Shared { get; init; }

    /// <summary>Where its device is reached. Null in a wanted peer or a change: wherever it was last dialled or heard.</summary>
    public IPEndPoint? Endpoint { get; init; }

    /// <summary>In a wanted peer without an endpoint: the last attempt to reach it. A new one sets the endpoint once, and starts a handshake if there is no session.</summary>
    public PeerDial? Dial { get; init; }

    /// <summary>The allowed IPs: accepted as sources from this peer, and routed to it. The first of a wanted peer identifies its host across a change of key.</summary>
    public ImmutableArray<IPNetwork> Allowed { get; init; } = [];

    /// <summary>The time of the last handshake; null: never. Peers rekey every two minutes while there is traffic.</summary>
    public DateTimeOffset? LastHandshake { get; init; }

    /// <summary>Bytes from the peer. Only read, never set.</summary>
    public long Received { get; init; }

    /// <summary>Bytes to the peer. Only read, never set.</summary>
    public long Sent { get; init; }

    /// <summary>The persistent keepalive interval; zero: off.</summary>
    public TimeSpan Keepalive { get; init; }

    /// <summary>
    /// Adapts the wanted peer to roaming. WireGuard sends to the source of a peer's last packet. If that differs from the advertised endpoint, the peer is
    /// behind NAT, whose mapping expires when idle: keep the learned endpoint while its session is live, and send keepalives.
    /// </summary>
    internal WireGuardPeer Following(WireGuardPeer wanted, DateTimeOffset now)
    {
        if (wanted.Endpoint is null)
        {
            return Endpoint is null ? wanted.Unheard() : wanted;
        }

        bool isElsewhere = Endpoint is not null && !Endpoint.Equals(wanted.Endpoint) && HasSession(now) && Underlay().SetEquals(wanted.Underlay());
        return isElsewhere ? wanted with { Endpoint = Endpoint, Keepalive = NatKeepalive } : wanted;
    }

    /// <summary>A keepalive without an endpoint counts as an attempt at a handshake, and would delay the first real one by five seconds.</summary>
    internal WireGuardPeer Unheard() => Endpoint is null ? this with { Keepalive = TimeSpan.Zero } : this;

    public bool HasSession(DateTimeOffset now) => now - LastHandshake < SessionLife;

    internal WireGuardPeer Without(Func<IPNetwork, bool> isLost) => Allowed.Any(isLost) ? this with { Allowed = [.. Allowed.Where(address => !isLost(address))] } : this;

    /// <summary>
    /// After a key rotation a host queues its packets until a handshake, which it retries only after five seconds. Setting a keepalive on the peer starts one
    /// at once; the next reconcile removes the keepalive.
    /// </summary>
    internal WireGuardPeer HandingOverTo(WireGuardPeer successor, DateTimeOffset now) =>
        (successor.Endpoint is null ? successor with { Endpoint = Endpoint } : Following(successor, now)) with { Keepalive = NatKeepalive };

    /// <summary>Whether this peer, as a device has it, is the wanted one. It may have further allowed IPs.</summary>
    internal bool Serves(WireGuardPeer wanted) =>
        Equals(Shared, wanted.Shared) && (wanted.Endpoint is null || wanted.Endpoint.Equals(Endpoint)) && Keepalive == wanted.Keepalive
        && !wanted.Allowed.Except(Allowed).Any();

    public override string ToString() => Endpoint is null ? $"{Key}" : $"{Key} at {Endpoint}";

    private HashSet<IPNetwork> Underlay() => [.. Allowed.Where(address => !TunnelAddresses.Contains(address.BaseAddress))];
}

/// <summary>What is to change on a device; null leaves a property as it is.</summary>
/// <param name="Set">New or changed peers, each with all its settings.</param>
/// <param name="Removed">Peers to remove, after those that take over their addresses are added.</param>
public sealed record WireGuardChange(WireGuardSecret? Private, ushort? Port, ImmutableArray<WireGuardPeer> Set, ImmutableArray<WireGuardKey> Removed)
{
    private const int NamedMax = 4;

    /// <summary>Those of <see cref="Set"/> that lose the allowed IPs that they do not list. The others only gain.</summary>
    public ImmutableHashSet<WireGuardKey> Replaced { get; init; } = [];

    public bool IsEmpty => Private is null && Port is null && Set.IsEmpty && Removed.IsEmpty;

    /// <summary>Whether the change only adjusts keepalives for NAT, and so repairs no drift.</summary>
    internal bool OnlyAdjustsKeepalives(WireGuardDevice device) => Private is null && Port is null && Removed.IsEmpty && Replaced.IsEmpty
        && Set.Join(device.Peers, due => due.Key, peer => peer.Key, (due, peer) => peer.Serves(due with { Keepalive = peer.Keepalive })).Count(same => same) == Set.Length;

    /// <summary>Describes the change, without secrets.</summary>
    public override string ToString()
    {
        string?[] parts =
        [
            Private is null ? null : "a new key",
            Port is { } port ? string.Create(CultureInfo.InvariantCulture, $"port {port}") : null,
            .. Some(Set, peer => $"peer {peer}"),
            .. Some(Removed, key => $"no peer {key}"),
        ];
        return string.Join(", ", parts.Where(part => part is not null));

        static IEnumerable<string> Some<T>(ImmutableArray<T> all, Func<T, string> name) =>
            all.Length <= NamedMax ? all.Select(name) : [.. all.Take(NamedMax).Select(name), $"and {all.Length - NamedMax} more"];
    }
}
