using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.References;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// Handles one NetworkDriver.DeleteNetwork. It first reports the local containers' network references, because Docker's events may lag, and waits briefly for other hosts
/// to withdraw stale ones. dockerd only logs a plugin's refusal, removes the network anyway and reports success, so a refusal is also published as a notice.
/// </summary>
internal sealed class UnbindRequestActor(IEngine engine, IActorRef mesh, TimeSpan timeout, UnbindNetwork unbind, IActorRef caller)
    : RequestActor(timeout)
{
    /// <summary>Limit on waits for other hosts; a container's removal reaches all of them within milliseconds.</summary>
    private const int WaitsMax = 10;
    private const string AgainTimer = "again";

    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(50);

    protected override void Begin()
    {
        ListAsync().PipeTo(NextReply);
        Await<Listed>("the engine", listed => Ask<MeshView>(mesh, GetMeshView.Instance, view => Report(listed, view)), _ => Unbind());
    }

    protected override void Fail(string reason)
    {
        Context.System.EventStream.Publish(new Notice(DockerProblems.RemovalRefused.Raise("", reason)));
        End(new Refused(reason, RefusalCode.StepFailed));
    }

    /// <summary>Neither call needs a lock that dockerd holds during the plugin call.</summary>
    private async Task<Listed> ListAsync() => new(
        await engine.ListNetworksAsync(CancellationToken.None), await engine.ListContainersAsync(CancellationToken.None));

    private void Report(Listed listed, MeshView view)
    {
        ReportNetworkUses report = new(new NetworkReferences(listed.Networks, view).Uses(listed.Containers));
        Ask<Acknowledged>(mesh, report, _ => WaitForOthers(WaitsMax), _ => Unbind());
    }

    private void WaitForOthers(int left) => Ask<MeshView>(mesh, GetMeshView.Instance, view =>
    {
        if (left == 0 || !IsOnlyReferredToElsewhere(view))
        {
            Unbind();
            return;
        }

        Timers.StartSingleTimer(AgainTimer, new Again(), Wait);
        Await<Again>("the clock", _ => WaitForOthers(left - 1));
    });

    private bool IsOnlyReferredToElsewhere(MeshView view) =>
        view.Bindings.TryGetValue(unbind.EngineNetworkId, out NetworkId id)
        && view.Networks.TryGetValue(id, out NetworkView? network)
        && network.Endpoints.IsEmpty
        && !network.Uses.IsEmpty
        && !network.Uses.ContainsKey(view.Self);

    private void Unbind() => Ask<Acknowledged>(mesh, unbind, End);

    private void End(object answer)
    {
        caller.Tell(answer);
        Finish();
    }

    private sealed record Listed(ImmutableArray<EngineNetwork> Networks, ImmutableArray<EngineContainer> Containers);

    private sealed record Again;
}
