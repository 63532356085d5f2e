namespace MeshNet.Messages;

/// <summary>Which admin cluster a host's admin system belongs to; gossiped by membership. Akka.Cluster never merges two clusters, so a partition may leave several.</summary>
/// <param name="Start">Random id of this run of the admin system; 0 while none runs.</param>
/// <param name="Partition">The <paramref name="Start"/> of its cluster's founder, which identifies the cluster; 0 while it is in none.</param>
public readonly record struct AdminPosition(uint Start, uint Partition)
{
    /// <summary>No admin system: it is disabled, missing from this host's version, or about to restart.</summary>
    public static readonly AdminPosition None;

    public override string ToString() => $"{Start:x8} in {Partition:x8}";
}
