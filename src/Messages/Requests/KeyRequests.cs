namespace MeshNet.Messages;

/// <summary>Makes a new key for the mesh and sends it to all members. Answer: <see cref="KeyReport"/>.</summary>
public sealed record RotateKey : IMeshRequest
{
    public static readonly RotateKey Instance = new();
}

/// <summary>Answer: <see cref="KeyReport"/>.</summary>
public sealed record GetKeyReport : IMeshRequest
{
    public static readonly GetKeyReport Instance = new();
}

/// <summary>With what another host can join now. Answer: <see cref="JoinSecret"/>; refused while the key is being changed.</summary>
public sealed record GetJoinSecret : IMeshRequest
{
    public static readonly GetJoinSecret Instance = new();
}

public sealed record JoinSecret(ClusterSecret Secret);

/// <summary>The mesh's newest key that this host knows of, and how far each member is with it.</summary>
/// <param name="MadeBy">The name of the host that made it; empty for the one that the mesh was founded with.</param>
/// <param name="Since">How long this host has had it, in this start.</param>
/// <param name="Error">Why this host has no newer key although there is one, or null.</param>
public sealed record KeyReport(KeyId Key, string MadeBy, TimeSpan Since, string? Error, ImmutableArray<HostKey> Hosts);

/// <param name="Reachable">Only those who can be reached are waited for.</param>
public sealed record HostKey(NodeId Node, string Name, bool Reachable, KeyProgress Progress);

/// <summary>How far a host is with the mesh's newest key.</summary>
public enum KeyProgress
{
    /// <summary>It has not said that it has the key.</summary>
    Lacking,

    /// <summary>It has the key and still seals with the old one.</summary>
    Installed,

    /// <summary>It seals with the key.</summary>
    Switched,

    /// <summary>It lacks the key and gets none: it joined with an older token while the key was being changed.</summary>
    LeftOut,
}
