namespace MeshNet.Actors.Events;

/// <summary>The ordered, bounded history of events on this host and in its mesh.</summary>
public interface IEventJournal : IBlockingAdapter
{
    /// <summary>Appends events. A disk error is not a failure: they stay available until the daemon stops.</summary>
    void Add(IReadOnlyCollection<MeshEvent> events);
}
