namespace MeshNet.Actors.AdminCluster;

/// <summary>The admin system's scheduler.</summary>
public interface IIdleScheduler
{
    /// <summary>No periodic action runs more often than this. Once it is lowered, each runs within its new period.</summary>
    TimeSpan IntervalMin { set; }
}
