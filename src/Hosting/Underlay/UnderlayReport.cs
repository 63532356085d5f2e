using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Health;

namespace MeshNet.Hosting.Underlay;

/// <summary>Reports the current underlay problems, at most one per concern. Thread-safe.</summary>
public sealed class UnderlayReport(ActorSystem system)
{
    private readonly ProblemReporter _reporter = new(system);
    private readonly Dictionary<UnderlayConcern, Problem?> _open = [];
    private readonly Lock _gate = new();

    /// <param name="problem">Null clears the problem.</param>
    public void Set(UnderlayConcern concern, Problem? problem)
    {
        lock (_gate)
        {
            if (_open.GetValueOrDefault(concern) == problem)
            {
                return;
            }

            _open[concern] = problem;
            _reporter.Report(_open.Values.OfType<Problem>());
        }

        if (problem is not null)
        {
            system.Log.Warning("{0}", problem);
        }
    }

    public void Clear() => _reporter.Clear();
}

/// <summary>The parts that can fail independently.</summary>
public enum UnderlayConcern
{
    /// <summary>The advertised address.</summary>
    Address,

    /// <summary>Persisting the address.</summary>
    Row,

    /// <summary>Netlink change notifications.</summary>
    Events,
}
