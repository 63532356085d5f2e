namespace MeshNet.Messages;

/// <summary>Why a reconciler runs.</summary>
public enum Pass
{
    /// <summary>The desired state may have changed, and only the difference is applied.</summary>
    Change,

    /// <summary>Everything is compared, for a retry or because the kernel reported a change.</summary>
    Resync,

    /// <summary>Everything is compared, because the interval has passed.</summary>
    Periodic,
}
