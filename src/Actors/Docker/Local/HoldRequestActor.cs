using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Local;

/// <summary>
/// Owns the hold of a starting container's process, until every join hook has its rules in place. However this actor
/// ends, the process is resumed.
/// </summary>
internal sealed class HoldRequestActor(ProcessSearch search, RuntimeStarting container) : RequestActor(s_timeout)
{
    /// <summary>Longer than a search, which has a limit of its own, as the hold has.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(30);

    private readonly ILoggingAdapter _log = Context.GetLogger();

    protected override void Begin() => Run(Steps());

    protected override void PostStop() => search.Dispose();

    protected override void Fail(string reason)
    {
        Warn(reason);
        Finish();
    }

    private IEnumerable<Step> Steps()
    {
        yield return TryAwait("the container's process", search.Result, out Answer<StartingProcess> found);
        if ((found.Error ?? found.Value.Error) is { Length: > 0 } error)
        {
            Warn(error);
        }

        foreach (IActorRef hook in container.Hooks)
        {
            yield return Ask<Acknowledged>(hook, new ContainerHeld(container.Id, search.ProcessId), out _);
        }
    }

    private void Warn(string reason) =>
        _log.Warning("container {0}: its egress list may apply late: {1}", container.Id, reason);
}
