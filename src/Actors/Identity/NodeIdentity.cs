namespace MeshNet.Actors.Identity;

/// <summary>This host's permanent identity, created by <c>init</c> or <c>join</c>.</summary>
/// <param name="Fingerprint">Identifies the machine that it was created on; see <see cref="NodeIdentityStore"/>.</param>
/// <param name="Secret">The mesh's secret at creation or at the last start; the keyring has the current one.</param>
public sealed record NodeIdentity(NodeId Id, string Name, ClusterId Cluster, ClusterSecret Secret, string Fingerprint);

/// <summary>The identity and epoch of this run.</summary>
/// <param name="Epoch">Higher than in every earlier run, and fsynced (R7).</param>
public sealed record StartedIdentity(NodeIdentity Node, uint Epoch)
{
    /// <summary>The epoch of the run before this one.</summary>
    public uint FormerEpoch { get; init; }
}
