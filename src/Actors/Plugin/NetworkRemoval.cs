using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Plugin;

/// <summary>Tells whether one DeleteNetwork is a prune's. The calls that overlap read each other's result.</summary>
/// <param name="earlier">The calls that had no answer yet when this one came.</param>
internal sealed class NetworkRemoval(NetworkRemoval[] earlier)
{
    private volatile bool _isPrune;
    private volatile bool _isUsers;
    private volatile bool _isAnswered;

    public bool IsAnswered => _isAnswered;

    public void End() => _isAnswered = true;

    /// <param name="activity">That of the engine just after the call came.</param>
    /// <returns>Null if the engine does not show the call. True also in doubt, which keeps the network.</returns>
    public bool? IsPrune(EngineActivity? activity)
    {
        if (activity is null or { Removals: 0, IsPruneRemoving: false })
        {
            return null;
        }

        _isUsers = !activity.IsPruneRemoving || earlier.Any(one => one._isPrune);
        _isPrune = !_isUsers && activity.Removals <= earlier.Count(one => one._isUsers && !one._isAnswered);
        return !_isUsers;
    }
}
