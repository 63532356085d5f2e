namespace MeshNet.Actors;

/// <summary>The host's processes. They show which containers run even while the engine is down or hangs. Thread-safe.</summary>
public interface IProcessTable : IBlockingAdapter
{
    /// <summary>Those of the containers that have a process.</summary>
    IReadOnlySet<string> FindRunning(IReadOnlyCollection<string> containerIds);
}
