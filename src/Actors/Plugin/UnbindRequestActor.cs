using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.References;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// One NetworkDriver.DeleteNetwork. The mesh is told first what this engine's containers refer to now, since the engine's events may be a
/// moment behind, and another host gets a moment to take back what has just ended there. dockerd writes a plugin's refusal to its own log,
/// removes the network all the same and tells the user that it did: so a refusal is also said where the user can find it.
/// </summary>
internal sealed class UnbindRequestActor(IEngine engine, IActorRef mesh, TimeSpan timeout, UnbindNetwork unbind, IActorRef caller)
    : RequestActor(timeout)
{
    /// <summary>How often others are waited for; a container's end is known to all within milliseconds.</summary>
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
        Context.System.EventStream.Publish(new Notice(
            $"the removal of a network was refused, although Docker reported success, and the network is back on this host: {reason}"));
        End(new Refused(reason));
    }

    /// <summary>Neither waits for a lock that dockerd holds while it waits for us.</summary>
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
