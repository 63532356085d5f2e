using MeshNet.Actors.Driver;

namespace MeshNet.Actors.Tunnel;

/// <summary>This host's WireGuard device, to which the VXLAN devices of encrypted networks are confined.</summary>
public interface ITunnelKernel : IBlockingAdapter
{
    /// <summary>The UDP port at which other hosts reach it.</summary>
    ushort Port { get; }

    /// <summary>Why WireGuard is unavailable on this host, with the remedy; null if it is available.</summary>
    string? FindError();

    /// <summary>Applies the plan. Idempotent; kernel errors are reported, not thrown.</summary>
    /// <param name="rotatesKey">Also generate a new key pair.</param>
    TunnelReport Reconcile(TunnelPlan plan, bool rotatesKey);

    /// <summary>Removes it, if there is one.</summary>
    TunnelReport Remove();
}

/// <summary>The result of applying a plan.</summary>
/// <param name="Key">The device's public key; null if there is no device.</param>
/// <param name="Edits">Descriptions of the changes.</param>
public sealed record TunnelReport(WireGuardKey? Key, ImmutableArray<string> Edits, ImmutableArray<KernelFault> Faults)
{
    public static readonly TunnelReport Nothing = new(null, [], []);
}
