using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// Handles one IpamDriver.RequestAddress. A restarted container should get its previous address, never another's. Docker 29 names the requesting container. Earlier
/// engines do not, but have mounted its file system and hold its lock, which blocks inspection. If exactly one candidate is in that state, it is the requester; otherwise
/// the request is anonymous and gets an unused address.
/// </summary>
internal sealed class AddressRequestActor(
    MeshActors mesh, IEngine engine, IContainerProcesses processes, PluginOptions options, RequestAddress request, IActorRef caller)
    : RequestActor(options.Timeout)
{
    /// <limit of="Containers" beyond="the others get a new address">Stopped containers per network that are recognised at a restart, before Docker 29 on vfs, btrfs or zfs</limit>
    private const int ProbesMax = 16;

    private readonly PluginOptions _options = options;
    private readonly CancellationTokenSource _probes = new();

    protected override void Begin() =>
        Ask<FormerContainers>(mesh.Mesh, new GetFormerContainers(request.PoolId, request.Name), OnFormer, _ => ForwardToMesh(""));

    protected override void Fail(string reason)
    {
        caller.Tell(new Refused(reason, RefusalCode.StepFailed));
        Finish();
    }

    protected override void PostStop()
    {
        _probes.Cancel();
        _probes.Dispose();
    }

    private void OnFormer(FormerContainers former)
    {
        if (former.Containers.IsEmpty || former.Named.Length > 0)
        {
            ForwardToMesh(former.Named);
        }
        else if (request.Name.Length > 0)
        {
            // The container is new, or was renamed while stopped.
            LookUp(FindNamedAsync(), named => ForwardToMesh(named.FirstOrDefault("")));
        }
        else
        {
            FindStarting(former.Containers, starting => OnStarting(starting, former.EngineNetworkId));
        }
    }

    private void OnStarting(ImmutableArray<string> former, string network)
    {
        if (former is not [var only])
        {
            ForwardToMesh("");
            return;
        }

        // The API of a starting dockerd does not respond, so no new container can have been created either.
        LookUp(ListOthersAsync(network, only), others => FindStarting(others, starting => ForwardToMesh(starting.IsEmpty ? only : "")));
    }

    private async Task<ImmutableArray<string>> FindNamedAsync() =>
        await engine.FindContainerNamedAsync(request.Name, _probes.Token) is { } container ? [container.Id] : [];

    /// <summary>The other containers that would ask for an automatic address on the network if they started.</summary>
    private async Task<ImmutableArray<string>> ListOthersAsync(string networkId, string only)
    {
        CancellationToken token = _probes.Token;
        return networkId.Length == 0 || await engine.InspectNetworkAsync(networkId, token) is not { } network
            ? []
            : [.. (await engine.ListContainersAsync(token)).Where(other => other.Id != only && NeedsAddress(other, network)).Select(other => other.Id)];
    }

    private static bool NeedsAddress(EngineContainer container, EngineNetwork network) =>
        !container.Running
        && container.References.Any(reference =>
            reference.FixedAddress.Length == 0 && (reference.NetworkId == network.Id || reference.NetworkName == network.Name || reference.NetworkName == network.Id))
        && !network.Attachments.Any(attachment => attachment.ContainerName == container.Name);

    /// <summary>An engine error or timeout counts as an empty result.</summary>
    private void LookUp(Task<ImmutableArray<string>> containers, Action<ImmutableArray<string>> then)
    {
        containers.PipeTo(NextReply, success: found => new Found(found));
        Await<Found>("the engine", found => then(found.Containers), _ => then([]), _options.LookUp);
    }

    private void FindStarting(ImmutableArray<string> containers, Action<ImmutableArray<string>> then)
    {
        processes.FindMountedAsync(containers, _probes.Token).PipeTo(NextReply, success: mounted => new Found(mounted));
        Await<Found>("the host's mounts", mounted => FindLocked(mounted.Containers, then), _ => ForwardToMesh(""));
    }

    /// <summary>A container that can be inspected is not starting. A failed inspection proves nothing.</summary>
    private void FindLocked(ImmutableArray<string> containers, Action<ImmutableArray<string>> then)
    {
        if (containers.IsEmpty)
        {
            then([]);
            return;
        }

        ImmutableArray<string> locked = [.. containers.Take(ProbesMax)];
        int unanswered = locked.Length;
        IActorRef reply = NextReply;
        foreach (string id in locked)
        {
            engine.InspectContainerAsync(id, _probes.Token).PipeTo(
                reply, success: details => new Inspected(id, Answered: true, details is not null), failure: _ => new Inspected(id, Answered: false, Exists: true));
        }

        Await<Inspected>(
            "the engine",
            inspected =>
            {
                locked = inspected.Answered ? locked.Remove(inspected.Id) : locked;
                if (!inspected.Exists)
                {
                    mesh.Mesh.Tell(new ForgetContainer(inspected.Id), ActorRefs.NoSender);
                }

                if (--unanswered == 0)
                {
                    then(locked);
                }
            },
            _ => then(locked),
            _options.LockProbe);
    }

    /// <summary>The mesh replies to the caller directly, because it may have to ask other hosts first.</summary>
    private void ForwardToMesh(string container)
    {
        mesh.Mesh.Tell(request with { Container = container }, caller);
        Finish();
    }

    private sealed record Found(ImmutableArray<string> Containers);

    private sealed record Inspected(string Id, bool Answered, bool Exists);
}
