namespace MeshNet.Actors.Driver;

/// <summary>
/// What all overlays need of the underlay: the allowlist of the VXLAN port, and the MTUs of narrow paths. It covers the members with a plain path, as the replica has
/// them, regardless of liveness (I2).
/// </summary>
/// <param name="Own">This host's underlay address.</param>
/// <param name="Members">In the order of their bytes.</param>
public sealed record UnderlayGuard(IPAddress Own, ValueArray<IPAddress> Members)
{
    /// <summary>Keep existing entries until the replica is synced: they may be members whose records were lost here.</summary>
    public bool KeepsUnknown { get; init; }

    /// <summary>
    /// The hosts that must not send in clear, whose addresses <see cref="KeepsUnknown"/> does not keep.
    /// </summary>
    public ValueArray<IPAddress> Forbidden { get; init; } = [];

    /// <summary>The hosts whose path carries less than containers may send, with its MTU.</summary>
    public ValueArray<(IPAddress Destination, int Mtu)> Narrow { get; init; } = [];

    /// <inheritdoc cref="HostPaths.OtherSource"/>
    public IPAddress? OtherSource { get; init; }

    /// <returns>Null until this host has announced its VTEP; no overlay uses the port before that.</returns>
    public static UnderlayGuard? Of(MeshView view) => view.Nodes.TryGetValue(view.Self, out NodeRecord? self)
        ? new(
            self.Vtep,
            [
                .. Senders(view).Where(address => !address.Equals(self.Vtep)).Distinct().Order(AddressOrder.Instance),
            ])
        {
            KeepsUnknown = view.KeepsUnknown,
            Forbidden = view.KeepsUnknown ? [.. RequiringEncryption(view)] : [],
            Narrow = new MeshMtus(view).Narrow(isEncrypted: false),
            OtherSource = new HostPaths(view).OtherSource,
        }
        : null;

    private static IEnumerable<IPAddress> RequiringEncryption(MeshView view)
    {
        HostPaths paths = new(view);
        return view.Nodes.Where(host => host.Key != view.Self && paths.Privacy.Forbids(view.Self, host.Key))
            .SelectMany(host => paths.RecordOf(host.Key).Addresses.Prepend(host.Value.Vtep));
    }

    /// <summary>A tunnelled host's private address may belong to a stranger at this site, so it is left out.</summary>
    private static IEnumerable<IPAddress> Senders(MeshView view)
    {
        HostPaths paths = new(view);
        return view.Nodes.Where(host => host.Key != view.Self && paths.IsPlain(view.Self, host.Key)).SelectMany(host => OtherAddresses(host.Key).Prepend(host.Value.Vtep));

        IPAddress[] OtherAddresses(NodeId peer) => view.Paths.IsEmpty ? [] :
        [
            .. paths.LinkBetween(view.Self, peer) is { } ours ? [ours.Remote.Address] : Array.Empty<IPAddress>(),
            .. paths.LinkBetween(peer, view.Self) is { IsPlain: true } theirs ? [theirs.Local] : Array.Empty<IPAddress>(),
            .. paths.RecordOf(peer) is { Inbound: Inbound.Open, Addresses: { IsEmpty: false } listed } && LeavesSourceToRoutes(peer) ? listed : [],
        ];

        bool LeavesSourceToRoutes(NodeId peer) =>
            view.Nodes.Keys.Any(other => paths.LinkBetween(peer, other) is { IsPlain: true } link && !link.Local.Equals(view.Nodes[peer].Vtep));
    }
}

/// <summary>Packets that this host's kernel dropped as unauthorized or spoofed.</summary>
/// <param name="Strangers">To the VXLAN port, from addresses that belong to no member.</param>
/// <param name="Containers">To the VXLAN port of any host, from containers of this one.</param>
/// <param name="Spoofed">Within overlays, from a MAC or address that is not the container's, as of the last read.</param>
public sealed record RefusedPackets(long Strangers = 0, long Containers = 0, long Spoofed = 0);
