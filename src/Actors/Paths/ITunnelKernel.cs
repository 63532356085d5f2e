namespace MeshNet.Actors.Paths;

/// <summary>This host's WireGuard device, to which the VXLAN devices of encrypted networks are confined. Kernel errors are reported, not thrown.</summary>
public interface ITunnelKernel : IBlockingAdapter
{
    /// <summary>The UDP port at which other hosts reach it.</summary>
    ushort Port { get; }

    /// <summary>Its public key as of the last successful reconcile; null if there was none since it was removed.</summary>
    WireGuardKey? Key { get; }

    /// <summary>Why WireGuard is unavailable on this host, with the remedy; null if it is available.</summary>
    string? FindError();

    /// <param name="rotatesKey">Also generate a new key pair.</param>
    KernelResult Reconcile(TunnelPlan plan, bool rotatesKey);

    /// <summary>Removes it, if there is one.</summary>
    KernelResult Remove();
}

public static class TunnelProblems
{
    public static readonly ProblemType<string> Unavailable = new(
        "wireguard-unavailable",
        Severity.Notice,
        "containers of this host cannot be in encrypted networks, or reach hosts across a NAT: {reason}",
        Remedy.Inspect("meshnet doctor"))
    {
        Help = "The mesh has an encrypted network or a host behind NAT, and this host has no WireGuard. The daemon uses it within 10 s of its installation.",
    };
}
