using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Connection;
using MeshNet.Actors.Docker.Describe;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Ownership;
using MeshNet.Simulation.Adapters;

namespace MeshNet.Simulation.Checks;

/// <summary>What must be true once all is well: equal replicas that engines, kernels and resolvers show (I5); no leaks.</summary>
internal sealed class Rest(World world)
{
    private Host[] _sound = [];

    private Host First => _sound[0];

    public string? FindUnrest()
    {
        foreach (Host host in world.Members)
        {
            if (!host.HasEntered || !host.Engine.IsUp)
            {
                return $"{host.Name} is not up: {host.StartRefusal ?? "it is starting or joining"}";
            }

            if (host.IsLeaving)
            {
                return $"{host.Name} is still leaving";
            }
        }

        if (world.Members.FirstOrDefault(host => Status(host).Standing.Phase == HostPhase.Removed) is { } removed)
        {
            return $"{removed.Name} was removed, and its heir has not taken over";
        }

        _sound = [.. world.Members.Where(host => !Status(host).Standing.IsRetired)];
        return _sound.Length == 0 ? "every host is in quarantine"
            : FindDifference() is { } difference ? difference
            : _sound.Length < world.Members.Count() ? null
            : FindUntruth() ?? BestPaths.FindDetour(world) ?? Admins.FindDivision(world) ?? _sound.Select(FindUnrestOn).FirstOrDefault(found => found is not null) ?? FindLoss();
    }

    /// <summary>Removed hosts whose estates are settled are taken away, to be installed anew some day.</summary>
    public void TakeAwayRemoved()
    {
        Host[] up = [.. world.Members.Where(host => host.Parts is not null)];
        Host[] removed = [.. up.Where(host => Status(host).Standing.Phase == HostPhase.Removed)];
        if (removed.Length == 0 || up.FirstOrDefault(host => !removed.Contains(host)) is not { } other)
        {
            return;
        }

        EpochReport report = other.Ask<EpochReport>(other.Parts!.Mesh, GetEpoch.Instance);
        foreach (Host host in removed.Where(host => report.Removals.Any(removal => removal.Node == host.Id && removal.Settled)))
        {
            host.Vanish();
        }
    }

    /// <summary>A host in quarantine has refused to go on, and what it holds of itself is what the others do not believe (R9).</summary>
    private string? FindDifference()
    {
        GossipStatus first = Status(First);
        string conflicts = Conflicts(View(First));
        foreach (Host host in _sound)
        {
            if (Status(host).RootHash != first.RootHash)
            {
                return $"the replicas of {host.Name} and {First.Name} differ";
            }

            KeyReport keys = host.Ask<KeyReport>(host.Parts!.Mesh, GetKeyReport.Instance);
            if (keys.Hosts.FirstOrDefault(other => _sound.Any(one => one.Id == other.Node) && other.Progress != KeyProgress.Switched) is { } late)
            {
                return $"{host.Name} sees that {late.Name} does not use the mesh's newest key: {late.Progress}, {keys.Error}";
            }

            if (Conflicts(View(host)) != conflicts)
            {
                return $"{host.Name} and {First.Name} take different sides in a conflict: {Conflicts(View(host))} and {conflicts}";
            }
        }

        return null;
    }

    private static string Conflicts(MeshView view) => string.Join(
        ' ', view.Networks.Values.Where(network => network.NameLoses).Select(network => network.Id.ToShortString()));

    /// <summary>The replica against what runs.</summary>
    private string? FindUntruth()
    {
        MeshView view = View(First);
        SortedSet<EndpointId> replicated = [];
        foreach (NetworkView network in view.Networks.Values)
        {
            if (network.Closing && network.Endpoints.IsEmpty)
            {
                return $"network {network.Record.Name} is still closing";
            }

            replicated.UnionWith(network.Endpoints.Keys);
        }

        foreach ((EndpointId endpoint, LiveContainer live) in world.Live.Containers)
        {
            if (!replicated.Remove(endpoint))
            {
                return $"{live.Container.Name} runs on {live.Host} and is in no replica";
            }
        }

        return replicated.Count > 0
            ? $"endpoint {replicated.Min} ({Describe(view, replicated.Min)}) is in all replicas and belongs to no container that runs"
            : null;
    }

    private string? FindUnrestOn(Host host) =>
        FindKernelDrift(host) ?? FindStaleOverlay(host) ?? FindDeafName(host) ?? FindMissingMirror(host) ?? FindWrongUse(host)
            ?? FindStarved(host) ?? FindLeak(host);

    private string? FindKernelDrift(Host host)
    {
        foreach ((NetworkId network, Overlay overlay) in host.Kernel.Overlays)
        {
            SortedDictionary<uint, RemoteEndpoint> wanted = [];
            foreach (LiveContainer live in world.Live.Containers.Values.Where(live => live.Network == network && live.Host != host.Name))
            {
                wanted[live.Link.Address] = new(live.Link.Address, live.Link.Endpoint, live.Link.Mac, VtepOf(live, host));
            }

            foreach ((uint address, RemoteEndpoint entry) in wanted)
            {
                if (overlay.Entries.GetValueOrDefault(address) != entry)
                {
                    return $"{host.Name} does not know {Ipv4.ToText(address)} of network {network.ToShortString()} as it is";
                }
            }

            if (overlay.Entries.Count > wanted.Count)
            {
                return $"{host.Name} has {overlay.Entries.Count - wanted.Count} stale entries on network {network.ToShortString()}";
            }
        }

        return null;
    }

    private string? FindStaleOverlay(Host host)
    {
        LiveContainer[] locals = [.. world.Live.Containers.Values.Where(live => live.Host == host.Name)];
        int veths = 0;
        foreach ((NetworkId network, Overlay overlay) in host.Kernel.Overlays)
        {
            veths += overlay.Veths.Count;
            if (!locals.Any(live => live.Network == network))
            {
                return $"{host.Name} has an overlay of network {network.ToShortString()} and no container on it";
            }
        }

        foreach (LiveContainer live in locals)
        {
            if (host.Kernel.Find(live.Link.Endpoint) is null)
            {
                return $"{live.Container.Name} on {host.Name} has no veth";
            }
        }

        return veths == locals.Length ? null : $"{host.Name} has {veths} veths for {locals.Length} containers";
    }

    /// <summary>Every container finds every other of its network by name, unless several have the name.</summary>
    private string? FindDeafName(Host host)
    {
        foreach (LiveContainer asker in world.Live.Containers.Values.Where(live => live.Host == host.Name))
        {
            if (!host.Names.Serves(asker.Container.SandboxPath))
            {
                continue;
            }

            foreach (IGrouping<string, LiveContainer> named in world.Live.Containers.Values
                .Where(live => live.Network == asker.Network)
                .GroupBy(live => live.Container.Name, StringComparer.Ordinal)
                .Where(named => named.Count() == 1))
            {
                if (host.Names.Resolve(asker.Container.SandboxPath, named.Key) != named.First().Link.Address)
                {
                    return $"{asker.Container.Name} on {host.Name} does not resolve {named.Key}";
                }
            }
        }

        return null;
    }

    /// <summary>The host's user has created it again with another definition while other hosts still use the old one, and the host reports that.</summary>
    private static bool IsRedefined(Host host, string network) =>
        Reports(host, DockerProblems.NetworkRedefined.Code, network);

    private static bool Reports(Host host, string code, string network) =>
        ProblemBoard.Of(host.System!).Reported.Any(problem => problem.Type.Code == code && problem.Subject == network);

    /// <summary>
    /// A user's network that was served in place of the mirror cannot be removed while it has containers. The host must
    /// report that.
    /// </summary>
    private static bool IsTakenByAnotherName(Host host, MeshView view, NetworkView network) =>
        host.Engine.Networks.Values
            .Where(engine => view.Bindings.GetValueOrDefault(engine.Id) == network.Id && !engine.Attachments.IsEmpty)
            .Any(engine => Reports(host, DockerProblems.NetworkNotEvicted.Code, engine.Name));

    /// <summary>Such a network is a copy of the one in whose place it was served, not of the one with its name.</summary>
    private static bool IsOfAnotherName(Host host, MeshView view, EngineNetwork engine) =>
        view.Networks.GetValueOrDefault(view.Bindings.GetValueOrDefault(engine.Id)) is { } bound
        && bound.Record.Name != engine.Name
        && IsTakenByAnotherName(host, view, bound);

    /// <summary>The loser of a name conflict keeps its containers (R16), and is no second copy of the winner.</summary>
    private static bool IsLoserInUse(MeshView view, EngineNetwork engine) =>
        !engine.Attachments.IsEmpty
        && view.Bindings.TryGetValue(engine.Id, out NetworkId id)
        && view.Networks.GetValueOrDefault(id) is { NameLoses: true };

    private static string? FindMissingMirror(Host host)
    {
        MeshView view = View(host);
        foreach (NetworkView network in view.Networks.Values.Where(network => !network.NameLoses && !network.Closing))
        {
            // A network that is closing, or lost its name, and still has containers here keeps the name in this engine; and one that the
            // engine made twice stays twice while both have containers.
            EngineNetwork[] named = [.. host.Engine.Networks.Values.Where(engine => engine.Name == network.Record.Name)];
            bool isMirrored = named.Any(engine => view.Bindings.GetValueOrDefault(engine.Id) == network.Id);
            bool isInTheWay = named.Any(engine => !engine.Attachments.IsEmpty) || IsRedefined(host, network.Record.Name);
            isInTheWay |= IsTakenByAnotherName(host, view, network);

            // A reported redefinition takes no containers, and stays beside an old copy that has some.
            bool isSurplus = named.Count(one => !IsLoserInUse(view, one) && !IsOfAnotherName(host, view, one)) > 1
                && named.Any(engine => engine.Attachments.IsEmpty && (view.Bindings.ContainsKey(engine.Id) || !IsRedefined(host, engine.Name)));
            if (isSurplus || (!isMirrored && !isInTheWay))
            {
                DockerStatus told = host.Ask<DockerStatus>(host.Parts!.Of<DockerActor>(), new GetDockerStatus());
                string there = string.Join(", ", named.Select(engine =>
                    $"{engine.Id[..6]} (bound: {view.Bindings.GetValueOrDefault(engine.Id) == network.Id}, attachments: {engine.Attachments.Length})"));
                string why = string.Join("; ", told.Networks.Where(line => line.Name == network.Record.Name).Select(line => line.Error));
                return $"network {network.Record.Name} is not once in the engine of {host.Name}: there are [{there}]; {why}";
            }
        }

        DockerStatus status = host.Ask<DockerStatus>(host.Parts!.Of<DockerActor>(), new GetDockerStatus());
        foreach (EngineNetwork engine in host.Engine.Networks.Values)
        {
            bool isKnown = view.Bindings.TryGetValue(engine.Id, out NetworkId id) && view.Networks.ContainsKey(id);
            if (!isKnown && !IsRedefined(host, engine.Name) && !status.Networks.Any(told => told.EngineNetworkId == engine.Id && told.Error.Length > 0))
            {
                return $"network {engine.Name} of the engine of {host.Name} is none of the mesh's, and nobody is told";
            }
        }

        return null;
    }

    /// <summary>What a host's engine refers to is what it has told the others, and leads to networks that are there (R13, R14).</summary>
    private static string? FindWrongUse(Host host)
    {
        MeshView view = View(host);
        EngineContainer[] containers = [.. host.Engine.Containers.Values.Select(EngineAdapter.Row)];
        NetworkReferences references = new(host.Engine.Networks.Values, view);
        ImmutableSortedDictionary<NetworkId, NetworkUse> uses = references.Report(containers).Uses;
        foreach (NetworkView network in view.Networks.Values)
        {
            // The containers of a host that has redefined a network wait for the new one, and must not keep the old one alive.
            NetworkUse? told = network.Uses.GetValueOrDefault(host.Id);
            told = told is { HasContainers: false, Services.IsEmpty: true } ? null : told;
            told = told?.WithServices(told.Services.Select(one => one with { Aliases = null, Since = 0 }));
            if (told != (IsRedefined(host, network.Record.Name) ? null : uses.GetValueOrDefault(network.Id)))
            {
                return $"{host.Name} has not told what refers to network {network.Record.Name} as it is";
            }
        }

        return containers.FirstOrDefault(container => !container.Running && IsStale(container)) is { } broken
            ? $"container {broken.Name} on {host.Name} refers to a network as it was"
            : null;

        bool IsStale(EngineContainer container) => references.Broken(container).Any(one => !Waits(one.Reference));

        // Before Docker 25, a redefinition can exist beside the old network. Its containers must not move to that one.
        bool Waits(EngineReference reference) =>
            host.Engine.Networks.ContainsKey(reference.NetworkId) && IsRedefined(host, reference.NetworkName);
    }

    /// <summary>What is to run always must not stay down for want of an address while there is one.</summary>
    private string? FindStarved(Host host)
    {
        MeshView view = View(host);
        foreach (Container container in host.Engine.Containers.Values.Where(container => container is { RestartsAlways: true, HasRun: true, IsRunning: false }))
        {
            if (container.StartError.Contains("has no free address", StringComparison.Ordinal)
                && !container.IsLeftToUser
                && view.Bindings.TryGetValue(container.EngineNetworkId, out NetworkId id)
                && view.Networks.TryGetValue(id, out NetworkView? network)
                && network is { Closing: false, NameLoses: false }
                && (ulong)TakenOf(network) < network.Record.Subnet.Size - 3)
            {
                return $"{container.Name} on {host.Name} stays down although network {network.Record.Name} has an address for it: {container.StartError}";
            }
        }

        return null;
    }

    /// <summary>How many addresses running containers have, or stopped ones ask for.</summary>
    private int TakenOf(NetworkView network) =>
        world.Live.Containers.Values.Where(live => live.Network == network.Id).Select(live => live.Container.Address!.Value)
            .Union(network.Uses.Values.SelectMany(use => use.Fixed)).Count();

    private string? FindLeak(Host host)
    {
        foreach ((byte[] key, byte[] value) in host.Disk.Read(Buckets.Address))
        {
            (SpaceId space, uint address) = AddressRows.ReadKey(key);
            AddressState state = AddressRows.ReadValue(value);
            bool isLeaked = state.Phase switch
            {
                AddressPhase.Bound => !world.Live.Containers.ContainsKey(state.Endpoint),
                AddressPhase.Kept => !host.Engine.Containers.ContainsKey(state.Container),
                _ => true,
            };
            if (isLeaked)
            {
                return $"{host.Name} keeps {Ipv4.ToText(address)} of {space} {state.Phase} for nobody";
            }
        }

        return host.Disk.Read(Buckets.Pool).Any() ? $"{host.Name} keeps a pool for nobody"
            : host.Disk.Read(Buckets.Endpoint).Any() ? $"{host.Name} keeps an endpoint that was never joined"
            : null;
    }

    private string? FindLoss()
    {
        foreach (NetworkView network in View(First).Networks.Values)
        {
            if (Disks.FindLoss(world, SpaceId.Of(network.Id), network.Record.Subnet, $"network {network.Record.Name}") is { } lost)
            {
                return lost;
            }
        }

        return Disks.FindLoss(world, SpaceId.AutomaticPool, world.Options.Mesh.AutomaticPool, "the automatic pool")
            ?? Disks.FindLoss(world, SpaceId.Vni, VniSpace.Root, "the VNIs");
    }

    private static string Describe(MeshView view, EndpointId endpoint)
    {
        EndpointView found = view.Networks.Values.Select(network => network.Endpoints.GetValueOrDefault(endpoint)).First(one => one is not null)!;
        return $"{found.Record.Name} of {view.Nodes.GetValueOrDefault(found.Owner)?.Name}";
    }

    private IPAddress VtepOf(LiveContainer live, Host from) => BestPaths.VtepOf(world.Hosts.First(host => host.Name == live.Host), from);

    private static MeshView View(Host host) => host.Ask<MeshView>(host.Parts!.Mesh, GetMeshView.Instance);

    private static GossipStatus Status(Host host) => host.Ask<GossipStatus>(host.Parts!.Mesh, new GetGossipStatus());
}
