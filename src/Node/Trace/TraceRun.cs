using MeshNet.Node.Contracts;

namespace MeshNet.Node.Trace;

/// <summary>Has the hosts of two containers say what they have of the way between them, and judges that.</summary>
public static class TraceRun
{
    /// <summary>A host whose container hears nothing tries every way for four seconds.</summary>
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);

    /// <summary>What a host is asked for its half of the way.</summary>
    public static string PathOfHalf(TraceEnd own, TraceEnd peer) => $"trace/{own.Endpoint}/{peer.Endpoint}/half";

    /// <param name="ask">Asks the host of the first container for its half of the way to the other one.</param>
    public static async Task<TraceReport> FollowAsync(TraceEnds ends, Func<TraceEnd, TraceEnd, Task<TraceAnswer>> ask)
    {
        TraceAnswer[] answers = await Task.WhenAll(ask(ends.From, ends.To), ask(ends.To, ends.From)).ConfigureAwait(false);
        ImmutableArray<TraceStep> steps = TraceCheck.Evaluate(answers[0], answers[1]);
        TraceFault? fault = steps.Where(step => step.Fault is not null).Select(step => new TraceFault(step.Node, step.Fault!.What, step.Fault.Repair)).FirstOrDefault();
        return new(fault is null, fault, ends, steps, [.. answers.Select(answer => answer.Half).OfType<TraceHalf>()]);
    }
}
