using System.Collections.Concurrent;
using Akka.Event;

namespace MeshNet.Node.Underlay;

/// <summary>The current underlay problems, at most one per concern.</summary>
internal sealed class UnderlayProblems(ILoggingAdapter log)
{
    private readonly ConcurrentDictionary<UnderlayConcern, string> _open = new();

    public ImmutableArray<string> All => [.. _open.OrderBy(problem => problem.Key).Select(problem => problem.Value)];

    /// <param name="problem">Null clears the problem.</param>
    public void Set(UnderlayConcern concern, string? problem)
    {
        if (problem is null)
        {
            _open.TryRemove(concern, out _);
        }
        else if (_open.GetValueOrDefault(concern) != problem)
        {
            _open[concern] = problem;
            log.Warning("{0}", problem);
        }
    }
}

/// <summary>The parts that can fail independently.</summary>
internal enum UnderlayConcern
{
    /// <summary>The advertised address.</summary>
    Address,

    /// <summary>Persisting the address.</summary>
    Row,

    /// <summary>Netlink change notifications.</summary>
    Events,

    /// <summary>Path MTU discovery.</summary>
    Paths,
}
