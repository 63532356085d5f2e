using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tunnel;

/// <summary>This host's WireGuard device, to which the VXLAN devices of encrypted networks are confined.</summary>
public interface ITunnelKernel : IBlockingAdapter
{
    /// <summary>The UDP port at which other hosts reach it.</summary>
    ushort Port { get; }

    /// <summary>Why this host can have none, and what to do about it; null when it can.</summary>
    string? FindError();

    /// <summary>Makes it as planned. It is idempotent, and reports rather than throws what the kernel refuses.</summary>
    /// <param name="rotatesKey">Besides, it gets a new key pair.</param>
    TunnelReport Reconcile(TunnelPlan plan, bool rotatesKey);

    /// <summary>Removes it, if there is one.</summary>
    TunnelReport Remove();
}

/// <summary>What has become of a plan.</summary>
/// <param name="Key">The device's own; null where there is none.</param>
/// <param name="Edits">In words.</param>
public sealed record TunnelReport(WireGuardKey? Key, ImmutableArray<string> Edits, ImmutableArray<KernelFault> Faults)
{
    public static readonly TunnelReport Nothing = new(null, [], []);
}
