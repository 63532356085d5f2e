using MeshNet.Node.Contracts;

namespace MeshNet.Node.Trace;

/// <summary>Collects the trace reports of two containers' hosts and evaluates them.</summary>
public static class TraceRun
{
    /// <summary>A host whose container gets no reply probes all paths for four seconds.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    /// <summary>The API route for a host's half of the trace.</summary>
    public static string PathOfHalf(TraceEnd own, TraceEnd peer) => $"trace/{own.Endpoint}/{peer.Endpoint}/half";

    /// <param name="ask">Requests the half of the first container's host.</param>
    public static async Task<TraceReport> FollowAsync(TraceEnds ends, Func<TraceEnd, TraceEnd, Task<TraceAnswer>> ask)
    {
        TraceAnswer[] answers = await Task.WhenAll(ask(ends.From, ends.To), ask(ends.To, ends.From)).ConfigureAwait(false);
        ImmutableArray<TraceStep> steps = TraceCheck.Evaluate(answers[0], answers[1]);
        TraceFault? fault = steps.Where(step => step.Fault is not null)
            .Select(step => new TraceFault(step.Node, step.Fault!.What, step.Fault.Repair, step.Fault.Command))
            .FirstOrDefault();
        return new(fault is null, fault, ends, steps, [.. answers.Select(answer => answer.Half).OfType<TraceHalf>()]);
    }
}
