namespace MeshNet.Actors;

/// <summary>Reports the repairs of one part of the kernel: in the log, as an event and in the metrics.</summary>
public sealed class RepairLog
{
    private readonly ActorSystem _system;
    private readonly ILoggingAdapter _log;
    private readonly string _part;

    /// <param name="part">The metric's label.</param>
    public RepairLog(ActorSystem system, ILoggingAdapter log, string part)
    {
        (_system, _log, _part) = (system, log, part);
        RepairCounters.Of(system).Add(part, 0);
    }

    /// <summary>Call it only after the effect of the edits was read back from the kernel (I10).</summary>
    /// <param name="title">The part's name in messages.</param>
    /// <param name="subject">The subject of the event.</param>
    /// <param name="about">The fields of the log entry.</param>
    public void Add(string title, string subject, About about, KernelResult repair)
    {
        RepairCounters.Of(_system).Add(_part, repair.Count);
        string edits = about.Container is { Length: > 0 } container ? $"{repair} (container {container})" : repair.ToString();
        string text = $"{title}: kernel state was changed outside meshnet and repaired: {edits}";
        _log.Warning("{0}", about.Says(text));
        _system.EventStream.Publish(new MeshEvent(EventKind.Repaired, subject, text));
    }
}
