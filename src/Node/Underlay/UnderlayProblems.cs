using System.Collections.Concurrent;
using Akka.Event;

namespace MeshNet.Node.Underlay;

/// <summary>What is wrong with this host's place in the underlay, as long as it is: one sentence at most for each concern.</summary>
internal sealed class UnderlayProblems(ILoggingAdapter log)
{
    private readonly ConcurrentDictionary<UnderlayConcern, string> _open = new();

    public ImmutableArray<string> All => [.. _open.OrderBy(problem => problem.Key).Select(problem => problem.Value)];

    /// <param name="problem">Null where all is well.</param>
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

/// <summary>What can be wrong by itself.</summary>
internal enum UnderlayConcern
{
    /// <summary>The address that the others reach this host at.</summary>
    Address,

    /// <summary>Its row on the disk.</summary>
    Row,

    /// <summary>The kernel's word on changes.</summary>
    Events,

    /// <summary>What the paths to the others carry.</summary>
    Paths,
}
