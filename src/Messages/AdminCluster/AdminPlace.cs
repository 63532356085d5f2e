namespace MeshNet.Messages;

/// <summary>
/// Where a host's admin system is, as membership tells the others. Akka.Cluster never makes one cluster of two, so after a cut there may be
/// several, like islands.
/// </summary>
/// <param name="Start">A random number that this start of the admin system has drawn; 0 while none runs.</param>
/// <param name="Partition">The start of the first member of its cluster, which names the cluster; 0 while it is in none.</param>
public readonly record struct AdminPlace(uint Start, uint Partition)
{
    /// <summary>It takes no part: it is switched off, or this host's version has none, or it is about to begin anew.</summary>
    public static readonly AdminPlace None;

    public override string ToString() => $"{Start:x8} in {Partition:x8}";
}
