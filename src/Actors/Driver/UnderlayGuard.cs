namespace MeshNet.Actors.Driver;

/// <summary>The allowlist of the VXLAN port: the other members' underlay addresses in the replica, regardless of liveness (I2).</summary>
/// <param name="Own">This host's underlay address.</param>
/// <param name="Members">In the order of their bytes.</param>
public sealed record UnderlayGuard(IPAddress Own, ImmutableArray<IPAddress> Members)
{
    /// <summary>Keep existing entries until the replica is synced: they may be members whose records were lost here.</summary>
    public bool KeepsUnknown { get; init; }

    /// <returns>Null until this host has announced its VTEP; no overlay uses the port before that.</returns>
    public static UnderlayGuard? Of(MeshView view) => view.Nodes.TryGetValue(view.Self, out NodeRecord? self)
        ? new(
            self.Vtep,
            [
                .. view.Nodes.Values.Select(node => node.Vtep).Where(vtep => !vtep.Equals(self.Vtep))
                    .Distinct().OrderBy(vtep => vtep, AddressOrder.Instance),
            ])
        {
            KeepsUnknown = !view.IsSynced,
        }
        : null;

    public bool Equals(UnderlayGuard? other) =>
        other is not null && Own.Equals(other.Own) && KeepsUnknown == other.KeepsUnknown && Members.AsSpan().SequenceEqual(other.Members.AsSpan());

    public override int GetHashCode() => HashCode.Combine(Own, Members.Length, KeepsUnknown);
}

/// <summary>Packets that this host's kernel dropped as unauthorized or spoofed.</summary>
/// <param name="Strangers">To the VXLAN port, from addresses that belong to no member.</param>
/// <param name="Containers">To the VXLAN port of any host, from containers of this one.</param>
/// <param name="Spoofed">Within overlays, from a MAC or address that is not the container's, as of the last read.</param>
public sealed record RefusedPackets(long Strangers = 0, long Containers = 0, long Spoofed = 0);
