namespace MeshNet.Actors.AdminCluster;

/// <summary>The admin system's scheduler.</summary>
public interface IIdleScheduler
{
    /// <summary>Whether periodic actions may be deferred. Once cleared, each runs within its own interval again.</summary>
    bool IsCalm { set; }
}
