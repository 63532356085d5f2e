using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Describe;
using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// Handles one NetworkDriver.DeleteNetwork. It first reports the local containers' network references, because Docker's
/// events may lag, and waits briefly for other hosts to withdraw stale ones. dockerd only logs a plugin's refusal,
/// removes the network anyway and reports success, so a refusal is also published as a notice. The reply waits until
/// the next command can rely on the outcome: other hosts have followed a removal, and a pruned network that the mesh
/// keeps is back (docs/internals/design/networks.md).
/// </summary>
internal sealed class UnbindRequestActor(IEngine engine, IActorRef mesh, TimeSpan timeout, UnbindNetwork unbind, IActorRef caller)
    : RequestActor(timeout)
{
    /// <summary>Limit on waits for other hosts; a container's removal reaches all of them within milliseconds.</summary>
    private const int WaitsMax = 10;

    /// <summary>Limit on waits for a pruned network's return, well within the timeout of a plugin call.</summary>
    private const int ReturnWaitsMax = 60;
    private const string AgainTimer = "again";

    private static readonly TimeSpan Wait = TimeSpan.FromMilliseconds(50);

    private NetworkId? _open;
    private string _name = "";
    private bool _isPrune;

    protected override void Begin()
    {
        ListAsync().PipeTo(NextReply);
        Await<Listed>(
            "the engine",
            listed => Ask<MeshView>(mesh, GetMeshView.Instance, view => Report(listed, view)),
            _ => CheckForPrune());
    }

    protected override void Fail(string reason)
    {
        // A prune leaves what is not its own, as it leaves a bridge that is in use.
        if (_isPrune)
        {
            End(Acknowledged.Instance);
            return;
        }

        Context.System.EventStream.Publish(new Notice(DockerProblems.RemovalRefused.Raise(_name, reason)));
        End(new Refused(reason, RefusalCode.StepFailed));
    }

    /// <summary>Neither call needs a lock that dockerd holds during the plugin call.</summary>
    private async Task<Listed> ListAsync() => new(
        await engine.ListNetworksAsync(CancellationToken.None), await engine.ListContainersAsync(CancellationToken.None));

    private void Report(Listed listed, MeshView view)
    {
        ReportNetworkUses report = new NetworkReferences(listed.Networks, view).Report(listed.Containers);
        NetworkId bound = view.Bindings.GetValueOrDefault(unbind.EngineNetworkId);
        if (view.Networks.GetValueOrDefault(bound) is { Closing: false } open
            && view.Bindings.Values.Count(id => id == open.Id) == 1)
        {
            _open = open.Id;
            _name = open.Record.Name;
        }

        // Of several hosts that remove the network at once, the last thus sees that none uses it.
        Ask<Acknowledged>(mesh, report, _ => Exchange(() => WaitForOthers(WaitsMax)), _ => CheckForPrune());
    }

    private void Exchange(Action then)
    {
        if (_open is null)
        {
            then();
        }
        else
        {
            Ask<Acknowledged>(mesh, new AwaitPeers(_open), _ => then(), _ => then());
        }
    }

    private void WaitForOthers(int left) => Ask<MeshView>(mesh, GetMeshView.Instance, view =>
    {
        if (left == 0 || !IsOnlyReferredToElsewhere(view))
        {
            FindCause(view);
            return;
        }

        Pause(() => WaitForOthers(left - 1));
    });

    private void FindCause(MeshView view)
    {
        NetworkView? network = _open is { } id ? view.Networks.GetValueOrDefault(id) : null;
        bool isIdle = network is { Endpoints.IsEmpty: true } && !network.Users.Any();
        bool isSameForPrune = network is null || (isIdle && KeepLabel.MayPrune(view.Self, network));

        // dockerd hides the network before this call, so a listing may have dropped its binding.
        if (isSameForPrune && view.Bindings.ContainsKey(unbind.EngineNetworkId))
        {
            Unbind();
        }
        else
        {
            CheckForPrune();
        }
    }

    private void CheckForPrune()
    {
        engine.IsPruningAsync(CancellationToken.None).PipeTo(NextReply);
        Await<bool>("the engine", Unbind, _ => Unbind());
    }

    private void AwaitReturn(string refusal, int left)
    {
        if (left == 0)
        {
            Fail(refusal);
            return;
        }

        Pause(() => Ask<MeshView>(mesh, GetMeshView.Instance, view =>
        {
            ListAsync().PipeTo(NextReply);
            Await<Listed>(
                "the engine", listed => AwaitReturn(refusal, IsBack(listed, view) ? 0 : left - 1), _ => Fail(refusal));
        }));
    }

    private bool IsBack(Listed listed, MeshView view) =>
        listed.Networks.Any(network => view.Bindings.GetValueOrDefault(network.Id) == _open)
        && !listed.Containers.SelectMany(one => one.References).Any(one => one.NetworkId == unbind.EngineNetworkId);

    private void Pause(Action then)
    {
        Timers.StartSingleTimer(AgainTimer, new Again(), Wait);
        Await<Again>("the clock", _ => then());
    }

    private bool IsOnlyReferredToElsewhere(MeshView view) =>
        view.Bindings.TryGetValue(unbind.EngineNetworkId, out NetworkId id)
        && view.Networks.TryGetValue(id, out NetworkView? network)
        && network.Endpoints.IsEmpty
        && network.Users.Any()
        && !network.Users.Contains(view.Self);

    private void Unbind(bool isPrune = false)
    {
        _isPrune = isPrune;
        Ask<Acknowledged>(
            mesh,
            unbind with { IsPrune = isPrune },
            done => Exchange(() => End(done)),
            refusal => AwaitReturn(refusal, isPrune ? ReturnWaitsMax : 0));
    }

    private void End(object answer)
    {
        caller.Tell(answer);
        Finish();
    }

    private sealed record Listed(ImmutableArray<EngineNetwork> Networks, ImmutableArray<EngineContainer> Containers);

    private sealed record Again;
}
