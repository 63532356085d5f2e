using MeshNet.Actors.Docker;

namespace MeshNet.Actors.Plugin;

/// <summary>
/// Handles one IpamDriver.RequestAddress. A restarted container should get its previous address, never another's.
/// Docker 29 names the requesting container. Earlier engines do not, but have mounted its file system and hold its
/// lock, which blocks inspection. If exactly one candidate is in that state, it is the requester; otherwise the request
/// is anonymous and gets an unused address. A new container is identified only if it has the name of one that has
/// ended, whose address it then gets (docs/internals/design/networks.md).
/// </summary>
/// <param name="isConnected">False while dockerd starts its containers at a boot, before its API answers.</param>
internal sealed class AddressRequestActor(
    MeshActors mesh, IEngine engine, IContainerProcesses processes, PluginOptions options, RequestAddress request, IActorRef caller,
    bool isConnected, AddressTurn turn)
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
        turn.End(null);
        _probes.Cancel();
        _probes.Dispose();
    }

    private void OnFormer(FormerContainers former)
    {
        if ((former.Containers.IsEmpty && (former.Names.IsEmpty || request.Name.Length > 0)) || former.Named.Length > 0)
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
            FindStarting(former.Containers, starting => OnStarting(starting, former));
        }
    }

    private void OnStarting(ImmutableArray<string> starting, FormerContainers former)
    {
        if (starting is [var only])
        {
            // The API of a starting dockerd does not respond, so no new container can have been created either.
            LookUp(ListOthersAsync(former.EngineNetworkId, only), others =>
                FindStarting(others, rivals => ForwardToMesh(rivals.IsEmpty ? only : "")));
        }
        else if (!starting.IsEmpty && !isConnected)
        {
            // They share their former addresses. A refused start would count as stopped, and a prune would delete it.
            mesh.Mesh.Tell(request with { Candidates = starting }, caller);
            Finish();
        }
        else if (starting.IsEmpty && !former.Names.IsEmpty)
        {
            FindSuccessor(former);
        }
        else
        {
            ForwardToMesh("");
        }
    }

    private void FindSuccessor(FormerContainers former)
    {
        ListNewAsync(former).PipeTo(NextReply);
        TimeSpan timeout = isConnected ? _options.StartProbe : _options.LookUp;
        Await<EngineContainer[]>("the engine", OnListed, _ => ForwardToMesh(""), timeout);

        void OnListed(EngineContainer[] all) => FindMounted([.. all.Select(one => one.Id)], mounted =>
        {
            if (mounted.Length > 1)
            {
                FindLocked(mounted, locked => Forward(all, locked));
            }
            else
            {
                Forward(all, mounted);
            }
        });

        void Forward(EngineContainer[] all, ImmutableArray<string> ids)
        {
            EngineContainer[] starting = [.. ids.Select(id => all.First(one => one.Id == id))];
            if (starting.Length < 2)
            {
                ServeNext(starting, []);
                return;
            }

            turn.Earlier.PipeTo(NextReply);
            Await<ServedContainer[]>(
                "earlier requests", served => ServeNext(starting, served), _ => ServeNext([], []), _options.StartProbe);
        }
    }

    /// <summary>
    /// Containers nearly always ask in the order in which their starts advance. That is no proof, so one of several
    /// gets the address by its name alone, and its join says who holds it.
    /// </summary>
    private void ServeNext(EngineContainer[] starting, ServedContainer[] served)
    {
        if (starting.FirstOrDefault(one => !served.Contains(new(request.PoolId, one.Id))) is not { } next)
        {
            ForwardToMesh("");
            return;
        }

        turn.End(new(request.PoolId, next.Id));
        ForwardToMesh(starting.Length == 1 ? next.Id : "", next.Name);
    }

    /// <summary>The new containers that need an address on the network; none unless one has a predecessor.</summary>
    private async Task<EngineContainer[]> ListNewAsync(FormerContainers former)
    {
        CancellationToken token = _probes.Token;
        ImmutableArray<EngineContainer> all = await engine.ListNewContainersAsync(token);
        return former.EngineNetworkId.Length > 0
            && all.Any(one => former.Names.Contains(one.Name))
            && await engine.InspectNetworkAsync(former.EngineNetworkId, token) is { } network
                ? [.. all.Where(one => NeedsAddress(one, network))]
                : [];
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

    private void FindStarting(ImmutableArray<string> containers, Action<ImmutableArray<string>> then) =>
        FindMounted(containers, mounted => FindLocked(mounted, then));

    private void FindMounted(ImmutableArray<string> containers, Action<ImmutableArray<string>> then)
    {
        if (containers.IsEmpty)
        {
            then([]);
            return;
        }

        processes.FindMountedAsync(containers, _probes.Token).PipeTo(NextReply, success: mounted => new Found(mounted));
        Await<Found>("the host's mounts", mounted => then(mounted.Containers), _ => ForwardToMesh(""));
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
    private void ForwardToMesh(string container, string likelyName = "")
    {
        mesh.Mesh.Tell(request with { Container = container, LikelyName = likelyName }, caller);
        Finish();
    }

    private sealed record Found(ImmutableArray<string> Containers);

    private sealed record Inspected(string Id, bool Answered, bool Exists);
}
