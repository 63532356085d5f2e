namespace MeshNet.Linux.WireGuard;

/// <summary>A WireGuard device as it is, or as it is to be.</summary>
/// <param name="Private">Null while it has none.</param>
/// <param name="Port">Its UDP port.</param>
public sealed record WireGuardDevice(WireGuardSecret? Private, ushort Port, ImmutableArray<WireGuardPeer> Peers)
{
    /// <summary>What makes this device the wanted one.</summary>
    /// <param name="keepsUnknown">Peers that are not wanted stay.</param>
    /// <param name="now">By this host's clock, as WireGuard tells times.</param>
    public WireGuardChange To(WireGuardDevice wanted, bool keepsUnknown, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(wanted);
        Dictionary<WireGuardKey, WireGuardPeer> known = Peers.ToDictionary(peer => peer.Key);
        // An address leads to one peer. While two hosts claim it, as when one was handed the other's, it stays with the one that has it.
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
    /// <summary>Keys that two ends agreed on are not used for longer (REJECT_AFTER_TIME in WireGuard's paper).</summary>
    private static readonly TimeSpan SessionLife = TimeSpan.FromMinutes(3);

    /// <summary>Translators remember a way for 30 s at least.</summary>
    public static readonly TimeSpan TranslatorTimeout = TimeSpan.FromSeconds(25);

    /// <summary>Null for none.</summary>
    public WireGuardSecret? Shared { get; init; }

    /// <summary>Where its device is reached.</summary>
    public IPEndPoint? Endpoint { get; init; }

    /// <summary>The addresses that it may send from, and is sent what is for them.</summary>
    public ImmutableArray<IPNetwork> Allowed { get; init; } = [];

    /// <summary>When the two last agreed on keys; null: never. They do so every two minutes while they have something to say.</summary>
    public DateTimeOffset? LastHandshake { get; init; }

    /// <summary>How often to send a packet although there is nothing to say; zero: never.</summary>
    public TimeSpan Keepalive { get; init; }

    /// <summary>
    /// What a device that has this peer is to make of the wanted one. WireGuard sends to where a peer's last packet came from. Where that is not
    /// where the peer said it is, something on the way translates addresses, and forgets how unless packets pass: the way is used as long as it
    /// carries packets, and kept open.
    /// </summary>
    internal WireGuardPeer Following(WireGuardPeer wanted, DateTimeOffset now)
    {
        bool isElsewhere = Endpoint is not null && !Endpoint.Equals(wanted.Endpoint) && now - LastHandshake < SessionLife && Allowed.SequenceEqual(wanted.Allowed);
        return isElsewhere ? wanted with { Endpoint = Endpoint, Keepalive = TranslatorTimeout } : wanted;
    }

    /// <summary>
    /// A host with a new key holds its packets back until there is a handshake, and its own next attempt comes after five seconds. A peer that
    /// gets a keepalive begins one at once; the next comparison takes the keepalive away again.
    /// </summary>
    internal WireGuardPeer HandingOverTo(WireGuardPeer successor, DateTimeOffset now) => Following(successor, now) with { Keepalive = TranslatorTimeout };

    /// <summary>Whether this peer, as a device has it, is the wanted one.</summary>
    internal bool Serves(WireGuardPeer wanted) =>
        Equals(Shared, wanted.Shared) && Equals(Endpoint, wanted.Endpoint) && Keepalive == wanted.Keepalive && Allowed.SequenceEqual(wanted.Allowed);

    public override string ToString() => $"{Key} at {Endpoint}";
}

/// <summary>What is to change on a device; null leaves a property as it is.</summary>
/// <param name="Set">Peers that are new or changed, each in whole.</param>
/// <param name="Removed">Peers that are to go, after those that take over their addresses have come.</param>
public sealed record WireGuardChange(WireGuardSecret? Private, ushort? Port, ImmutableArray<WireGuardPeer> Set, ImmutableArray<WireGuardKey> Removed)
{
    private const int NamedMax = 4;

    public bool IsEmpty => Private is null && Port is null && Set.IsEmpty && Removed.IsEmpty;

    /// <summary>It only keeps open the ways by which peers are heard: the device is as it was left.</summary>
    internal bool OnlyFollows(WireGuardDevice device) => Private is null && Port is null && Removed.IsEmpty
        && Set.Join(device.Peers, due => due.Key, peer => peer.Key, (due, peer) => peer.Serves(due with { Keepalive = peer.Keepalive })).Count(same => same) == Set.Length;

    /// <summary>In words, without any secret.</summary>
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
