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
internal sealed class UnbindRequestActor(
    IEngine engine, IActorRef mesh, TimeSpan timeout, UnbindNetwork unbind, IActorRef caller, NetworkRemoval removal)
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

    /// <summary>A prune has the same effect on this network as a user's removal.</summary>
    private bool _isSameForPrune;

    protected override void Begin() => Run(Steps());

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

    private IEnumerable<Step> Steps()
    {
        Task<EngineActivity?> reading = engine.ReadActivityAsync(CancellationToken.None);
        yield return TryAwait("the engine", reading, out Answer<EngineActivity?> activity);
        bool? isPrune = removal.IsPrune(activity.Value);
        yield return Sequence(ReportUses());
        if (isPrune is null && !_isSameForPrune)
        {
            yield return TryAwait("the engine", engine.IsPruningAsync(CancellationToken.None), out Answer<bool> isAny);
            isPrune = isAny.Value;
        }

        _isPrune = isPrune == true && !_isSameForPrune;
        yield return TryAsk(mesh, unbind with { IsPrune = _isPrune }, out Answer<Acknowledged> done);
        if (done.Error is { } refusal)
        {
            yield return Sequence(_isPrune ? AwaitReturn() : []);
            yield return Abort(refusal);
        }

        yield return Exchange();
        End(done.Value);
    }

    private IEnumerable<Step> ReportUses()
    {
        yield return TryAwait("the engine", ListAsync(), out Answer<Listed> listed);
        if (listed.Error is not null)
        {
            yield break;
        }

        yield return Ask(mesh, GetMeshView.Instance, out Answer<MeshView> view);
        NetworkId bound = view.Value.Bindings.GetValueOrDefault(unbind.EngineNetworkId);
        if (view.Value.Networks.GetValueOrDefault(bound) is { Closing: false } open
            && view.Value.Bindings.Values.Count(id => id == open.Id) == 1)
        {
            _open = open.Id;
            _name = open.Record.Name;
        }

        // Of several hosts that remove the network at once, the last thus sees that none uses it.
        NetworkReferences references = new(listed.Value.Networks, view.Value);
        yield return TryAsk(mesh, references.Report(listed.Value.Containers), out Answer<Acknowledged> reported);
        if (reported.Error is not null)
        {
            yield break;
        }

        yield return Exchange();
        yield return Ask(mesh, GetMeshView.Instance, out view);
        for (int left = WaitsMax; left > 0 && IsOnlyReferredToElsewhere(view.Value); left--)
        {
            yield return Pause;
            yield return Ask(mesh, GetMeshView.Instance, out view);
        }

        _isSameForPrune = IsSameForPrune(view.Value);
    }

    private Step Exchange() => _open is null ? Sequence([]) : TryAsk<Acknowledged>(mesh, new AwaitPeers(_open), out _);

    private bool IsSameForPrune(MeshView view)
    {
        NetworkView? network = _open is { } id ? view.Networks.GetValueOrDefault(id) : null;
        bool isIdle = network is { Endpoints.IsEmpty: true } && !network.Users.Any();
        bool isSame = network is null || (isIdle && KeepLabel.MayPrune(view.Self, network));

        // dockerd hides the network before this call, so a listing may have dropped its binding.
        return isSame && view.Bindings.ContainsKey(unbind.EngineNetworkId);
    }

    private IEnumerable<Step> AwaitReturn()
    {
        for (int left = ReturnWaitsMax; left > 0; left--)
        {
            yield return Pause;
            yield return Ask(mesh, GetMeshView.Instance, out Answer<MeshView> view);
            yield return TryAwait("the engine", ListAsync(), out Answer<Listed> listed);
            if (listed.Error is not null || IsBack(listed.Value, view.Value))
            {
                yield break;
            }
        }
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

    private void End(object answer)
    {
        removal.End();
        caller.Tell(answer);
        Finish();
    }

    private sealed record Listed(ImmutableArray<EngineNetwork> Networks, ImmutableArray<EngineContainer> Containers);

    private sealed record Again;
}
