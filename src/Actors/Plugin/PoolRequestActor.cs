using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// Handles one IpamDriver.RequestPool, the first call of a network's creation. Mirrors that may have the same name are
/// removed before it is answered (docs/internals/design/networks.md).
/// </summary>
internal sealed class PoolRequestActor(
    IEngine engine, IActorRef mesh, TimeSpan timeout, RequestPool request, IActorRef caller)
    : RequestActor(timeout)
{
    protected override void Begin() => Ask<RacingMirrors>(mesh, new BeginCreation(request.Pool), racing =>
    {
        if (racing.Networks.IsEmpty)
        {
            ForwardToMesh();
            return;
        }

        SelectAsync(racing).PipeTo(NextReply);
        Await<WithdrawMirrors>("the engine", withdraw => Ask<MirrorsWithdrawn>(mesh, withdraw, Remove), GiveUp);
    });

    protected override void Fail(string reason)
    {
        caller.Tell(new Refused(reason, RefusalCode.StepFailed));
        Finish();
    }

    private async Task<WithdrawMirrors> SelectAsync(RacingMirrors racing)
    {
        List<NetworkId> shown = [];
        foreach ((NetworkId network, string? id) in racing.Networks)
        {
            if (id is not null && await engine.InspectNetworkAsync(id, CancellationToken.None) is not null)
            {
                shown.Add(network);
            }
        }

        return new(request.Pool, [.. racing.Networks.Select(mirror => mirror.Network)], [.. shown]);
    }

    private void Remove(MirrorsWithdrawn withdrawn)
    {
        Task.WhenAll(withdrawn.EngineNetworkIds.Select(id => engine.RemoveNetworkAsync(id, CancellationToken.None)))
            .PipeTo(NextReply, success: () => Acknowledged.Instance);
        Await<Acknowledged>("the engine", _ => ForwardToMesh(), GiveUp);
    }

    private void GiveUp(string reason)
    {
        Context.GetLogger().Info("a mirror stays while Docker creates a network: {0}", reason);
        ForwardToMesh();
    }

    private void ForwardToMesh()
    {
        mesh.Tell(request, caller);
        Finish();
    }
}
