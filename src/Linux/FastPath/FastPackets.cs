namespace MeshNet.Linux.FastPath;

/// <summary>Which of the packets from one container to another go past the bridge.</summary>
public enum FastPackets
{
    None,

    /// <summary>One of the two does not let in everything, so its rules have to see all others.</summary>
    EstablishedTcp,

    All,
}
