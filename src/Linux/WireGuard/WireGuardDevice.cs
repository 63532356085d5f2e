namespace MeshNet.Linux.WireGuard;

/// <summary>The actual or desired state of a WireGuard device.</summary>
/// <param name="Private">Null while it has none.</param>
/// <param name="Port">Its UDP port.</param>
public sealed record WireGuardDevice(WireGuardSecret? Private, ushort Port, ImmutableArray<WireGuardPeer> Peers)
{
    /// <summary>The change that turns this device into the wanted one.</summary>
    /// <param name="keepsUnknown">Peers that are not wanted stay.</param>
    /// <param name="now">This host's wall-clock time, which WireGuard's timestamps use.</param>
    public WireGuardChange To(WireGuardDevice wanted, bool keepsUnknown, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        Dictionary<WireGuardKey, WireGuardPeer> known = Peers.ToDictionary(peer => peer.Key);
        // An allowed IP belongs to one peer. While two hosts claim it, as after a reassignment, the current holder keeps it.
        WireGuardPeer[] peers =
        [
            .. wanted.Peers.OrderByDescending(peer => known.GetValueOrDefault(peer.Key)?.Allowed.SequenceEqual(peer.Allowed) == true)
                .DistinctBy(peer => peer.Allowed.FirstOrDefault()),
        ];
        HashSet<WireGuardKey> kept = [.. peers.Select(peer => peer.Key)];
        ILookup<IPNetwork, WireGuardPeer> inUse = Peers.Where(peer => peer.LastHandshake is not null).ToLookup(peer => peer.Allowed.FirstOrDefault());
        return new(
            wanted.Private is null || wanted.Private.Equals(Private) ? null : wanted.Private,
            wanted.Port == Port ? null : wanted.Port,
            [
                .. from peer in peers
                   let actual = known.GetValueOrDefault(peer.Key)
                   let due = actual?.Following(peer, now) ?? inUse[peer.Allowed.FirstOrDefault()].FirstOrDefault()?.HandingOverTo(peer, now) ?? peer
                   where actual?.Serves(due) != true
                   select due,
            ],
            keepsUnknown ? [] : [.. known.Keys.Where(key => !kept.Contains(key))]);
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

    /// <summary>Where its device is reached.</summary>
    public IPEndPoint? Endpoint { get; init; }

    /// <summary>The allowed IPs: accepted as sources from this peer, and routed to it.</summary>
    public ImmutableArray<IPNetwork> Allowed { get; init; } = [];

    /// <summary>The time of the last handshake; null: never. Peers rekey every two minutes while there is traffic.</summary>
    public DateTimeOffset? LastHandshake { get; init; }

    /// <summary>The persistent keepalive interval; zero: off.</summary>
    public TimeSpan Keepalive { get; init; }

    /// <summary>
    /// Adapts the wanted peer to roaming. WireGuard sends to the source of a peer's last packet. If that differs from the advertised endpoint, the peer is
    /// behind NAT, whose mapping expires when idle: keep the learned endpoint while its session is live, and send keepalives.
    /// </summary>
    internal WireGuardPeer Following(WireGuardPeer wanted, DateTimeOffset now)
    {
        bool isElsewhere = Endpoint is not null && !Endpoint.Equals(wanted.Endpoint) && now - LastHandshake < SessionLife && Allowed.SequenceEqual(wanted.Allowed);
        return isElsewhere ? wanted with { Endpoint = Endpoint, Keepalive = NatKeepalive } : wanted;
    }

    /// <summary>
    /// After a key rotation a host queues its packets until a handshake, which it retries only after five seconds. Setting a keepalive on the peer starts one
    /// at once; the next reconcile removes the keepalive.
    /// </summary>
    internal WireGuardPeer HandingOverTo(WireGuardPeer successor, DateTimeOffset now) => Following(successor, now) with { Keepalive = NatKeepalive };

    /// <summary>Whether this peer, as a device has it, is the wanted one.</summary>
    internal bool Serves(WireGuardPeer wanted) =>
        Equals(Shared, wanted.Shared) && Equals(Endpoint, wanted.Endpoint) && Keepalive == wanted.Keepalive && Allowed.SequenceEqual(wanted.Allowed);

    public override string ToString() => $"{Key} at {Endpoint}";
}

/// <summary>What is to change on a device; null leaves a property as it is.</summary>
/// <param name="Set">New or changed peers, each with all its settings.</param>
/// <param name="Removed">Peers to remove, after those that take over their addresses are added.</param>
public sealed record WireGuardChange(WireGuardSecret? Private, ushort? Port, ImmutableArray<WireGuardPeer> Set, ImmutableArray<WireGuardKey> Removed)
{
    private const int NamedMax = 4;

    public bool IsEmpty => Private is null && Port is null && Set.IsEmpty && Removed.IsEmpty;

    /// <summary>Whether the change only adjusts keepalives for NAT, and so repairs no drift.</summary>
    internal bool OnlyAdjustsKeepalives(WireGuardDevice device) => Private is null && Port is null && Removed.IsEmpty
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
