namespace MeshNet.Linux.Links;

/// <summary>A network interface as the kernel describes it.</summary>
public sealed record Link
{
    /// <summary>Unique in its network namespace.</summary>
    public required int Index { get; init; }

    public required string Name { get; init; }

    /// <summary>The driver's name, such as "bridge", "vxlan" or "veth"; null for hardware and the loopback.</summary>
    public string? Kind { get; init; }

    /// <summary>The IFF_* bits of linux/if.h.</summary>
    public uint Flags { get; init; }

    public int Mtu { get; init; }

    /// <summary>The bridge, or other master, that it is enslaved to.</summary>
    public int? MasterIndex { get; init; }

    /// <summary>Null when the link has no Ethernet address.</summary>
    public MacAddress? Mac { get; init; }

    /// <summary>The lower device or a veth's peer, as numbered in <see cref="PeerNamespaceId"/> if that is set.</summary>
    public int? PeerIndex { get; init; }

    /// <summary>The nsid of the namespace that <see cref="PeerIndex"/> is in; null when that is this one.</summary>
    public int? PeerNamespaceId { get; init; }

    /// <summary>Free text (ip link set … alias …).</summary>
    public string? Alias { get; init; }

    /// <summary>The link group (ip link set … group …), 0 by default.</summary>
    public uint Group { get; init; }

    /// <summary>Set for a VXLAN.</summary>
    public VxlanSettings? Vxlan { get; init; }

    /// <summary>Set for a bond: BOND_MODE_* of linux/if_bonding.h.</summary>
    public byte? BondMode { get; init; }

    /// <summary>Set for a bridge port: whether it is blocked from other isolated ports.</summary>
    public bool? IsIsolated { get; init; }

    /// <summary>Set for a bridge port: whether a frame may leave by it after arriving on it.</summary>
    public bool? IsHairpin { get; init; }

    public bool IsUp => (Flags & LinkConstants.IFF_UP) != 0;

    /// <summary>The link is up, and so is its lower device or peer.</summary>
    public bool HasCarrier => (Flags & LinkConstants.IFF_LOWER_UP) != 0;

    public bool IsLoopback => (Flags & LinkConstants.IFF_LOOPBACK) != 0;
}
