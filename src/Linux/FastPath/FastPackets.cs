namespace MeshNet.Linux.FastPath;

/// <summary>Which packets from one container to another take the eBPF fast path.</summary>
public enum FastPackets
{
    None,

    /// <summary>One of the two has a network policy, whose rules must see all other packets.</summary>
    EstablishedTcp,

    All,
}
