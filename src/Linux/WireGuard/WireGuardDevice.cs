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
