namespace MeshNet.Actors.Events;

/// <summary>What has happened on this host and in its mesh, in order, as far back as it reaches.</summary>
public interface IEventJournal : IBlockingAdapter
{
    /// <summary>Writes down what has just happened. A disk that takes nothing is no failure: the events are there for as long as the daemon runs.</summary>
    void Add(IReadOnlyCollection<MeshEvent> events);
}
