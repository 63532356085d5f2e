namespace MeshNet.Actors.Driver;

/// <summary>To the driver. Reply: <see cref="DriverStatus"/>, immediately; only the drop counters are read from the kernel.</summary>
public sealed record GetDriverStatus;

/// <summary>To the driver: a cheap alternative to the status, for frequent polling. Reply: <see cref="OverlayCount"/>.</summary>
public sealed record CountOverlays;

/// <summary>How many networks have an overlay on this host.</summary>
public sealed record OverlayCount(int Count);

/// <summary>The state of this host's data path.</summary>
/// <param name="Networks">In the order of their ids.</param>
public sealed record DriverStatus(ImmutableArray<NetworkStatus> Networks, RefusedPackets Refused);

/// <summary>One network's data path on this host.</summary>
/// <param name="IsProgrammed">The kernel has all of it.</param>
/// <param name="Direct">Which hosts it reaches without VXLAN; null unless it is in direct mode.</param>
/// <param name="FastPathError">Why the eBPF fast path is off; empty if it is on, null while there is no overlay.</param>
public sealed record NetworkStatus(string Name, bool IsProgrammed, DirectMode? Direct, string? FastPathError);
