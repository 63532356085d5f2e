namespace MeshNet.Actors.AdminCluster;

/// <summary>The admin system's scheduler.</summary>
public interface IIdleScheduler
{
    /// <summary>Whether repeated actions may wait. Once they may not, each is done within its own interval again.</summary>
    bool IsCalm { set; }
}
