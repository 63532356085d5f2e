using MeshNet.Actors.Docker;
using MeshNet.Deterministic;
using MeshNet.Simulation.Adapters;
using MeshNet.Simulation.Checks;

namespace MeshNet.Simulation.Docker;

/// <summary>
/// A Docker Engine, as far as networks go: calls the plugin in dockerd's order, ignores what dockerd ignores, repeats what dockerd
/// repeats, and is told of nothing that dockerd is not told. Its networks and containers are on its disk; what runs does not survive it.
/// </summary>
internal sealed partial class Engine(
    string host, DeterministicLoop loop, SplitMix64 random, OverlayKernel kernel, LiveAddresses live, PluginSocket plugin)
{
    private static readonly ImmutableSortedDictionary<string, string> s_noOptions =
        ImmutableSortedDictionary<string, string>.Empty.WithComparers(StringComparer.Ordinal);

    private readonly SortedSet<string> _removing = new(StringComparer.Ordinal);
    private readonly SortedSet<string> _creating = new(StringComparer.Ordinal);
    private int _life;

    public SortedDictionary<string, EngineNetwork> Networks { get; } = new(StringComparer.Ordinal);

    /// <summary>The pool of each network, as our IPAM named it.</summary>
    public SortedDictionary<string, ImmutableArray<string>> Pools { get; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, Container> Containers { get; } = new(StringComparer.Ordinal);

    public EngineEvents Events { get; } = new(loop);

    public bool IsUp { get; private set; } = true;

    /// <summary>Attempts to make a network that fail because a route or a name is in the way; to be reset when the fault is over.</summary>
    public bool RefusesNetworks { get; set; }

    /// <summary>dockerd takes its time between two calls, now and then longer than a reservation lives.</summary>
    public bool IsSlow { get; set; }

    /// <summary>Calls that give something back are now and then repeated long after they were answered (R4, R14).</summary>
    public bool RepeatsLate { get; set; }

    /// <summary>dockerd takes as long as a real one to store a new network, and then to answer.</summary>
    public bool HasLatency { get; set; }

    /// <summary>
    /// It locks a network's name during its creation, names the container that needs an address, and drops the network
    /// of one whose join fails.
    /// </summary>
    public bool Is29 { get; init; }

    public bool IsPruning { get; private set; }

    public string Host => host;

    /// <summary>Differs for each run of dockerd.</summary>
    public string StartedAt => $"{_life}";

    /// <summary>dockerd dies, and without live-restore its containers do too. Nobody tells the plugin.</summary>
    public void Crash()
    {
        _life++;
        IsUp = false;
        _creating.Clear();
        Events.Break();
        foreach (Container container in Containers.Values.ToArray())
        {
            Stopped(container);
            container.EngineEndpointId = "";
            container.Unlock();
        }

        foreach (string id in Networks.Keys.ToArray())
        {
            Networks[id] = Networks[id] with { Attachments = [] };
        }
    }

    /// <summary>dockerd comes up and starts what is to run always; each start may fail for want of the plugin, and is not repeated.</summary>
    public void Start()
    {
        IsUp = true;
        foreach (Container container in Containers.Values.ToArray())
        {
            if (container.RestartsAlways)
            {
                container.IsLeftToUser = false;
                _ = StartAsync(container);
            }
            else
            {
                Containers.Remove(container.Id);
            }
        }
    }

    /// <summary><c>docker network create</c>.</summary>
    /// <exception cref="EngineException">Refused.</exception>
    public async Task<string> CreateNetworkAsync(EngineNetworkSpec spec)
    {
        while (Is29 && !_creating.Add(spec.Name))
        {
            await plugin.PassAsync(TimeSpan.FromMilliseconds(10));
        }

        try
        {
            return await CreateCoreAsync(spec);
        }
        finally
        {
            _creating.Remove(spec.Name);
        }
    }

    private async Task<string> CreateCoreAsync(EngineNetworkSpec spec)
    {
        CheckUp();
        if (Networks.Values.Any(network => network.Name == spec.Name))
        {
            throw new EngineException(EngineFault.Refused, $"network with name {spec.Name} already exists");
        }

        if (RefusesNetworks)
        {
            throw new EngineException(EngineFault.Refused, "Pool overlaps with other one on this address space");
        }

        await WorkAsync(3);
        string id = NewId();
        List<PoolGranted> pools = [];
        try
        {
            foreach (string subnet in spec.Further.Select(further => further.Subnet).Prepend(spec.Subnet))
            {
                pools.Add(await InLifeAsync(plugin.CallAsync<PoolGranted>(new RequestPool(subnet, "", s_noOptions, V6: false))));
                await DawdleAsync();
            }

            BindNetwork bind = new(id, pools[0].Subnet, pools[0].Gateway, spec.Internal, spec.Options)
            {
                Further = [.. pools.Skip(1).Select(pool => new NetworkSubnet(pool.Subnet, pool.Gateway))],
            };
            await InLifeAsync(plugin.CallAsync<NetworkBound>(bind));
        }
        catch (EngineException)
        {
            foreach (PoolGranted pool in pools)
            {
                await GiveBackAsync(new ReleasePool(pool.PoolId));
            }

            throw;
        }

        await WorkAsync(25);
        Pools[id] = [.. pools.Select(pool => pool.PoolId)];
        Networks[id] = new(
            id, spec.Name, EngineNames.Driver, EngineNames.Driver, spec.Internal, [.. pools.Select(pool => pool.Subnet.ToString())],
            [.. pools.Select(pool => Ipv4.ToText(pool.Gateway))], s_noOptions, spec.Options, spec.Labels, []);
        await WorkAsync(80);
        Events.Emit(EngineEventKind.NetworkCreated, id);
        return id;
    }

    /// <summary>A second creation that was past the look for its name when the first one ended; gives its id.</summary>
    public string Double(string networkName)
    {
        string id = NewId();
        EngineNetwork first = Networks.Values.First(network => network.Name == networkName);
        Networks[id] = first with { Id = id, Attachments = [] };
        Pools[id] = Pools[first.Id];
        Events.Emit(EngineEventKind.NetworkCreated, id);
        return id;
    }

    /// <summary><c>docker network rm</c>: a plugin's refusal is logged, and the network removed all the same (R14).</summary>
    public async Task RemoveNetworkAsync(string id)
    {
        CheckUp();
        if (!Networks.TryGetValue(id, out EngineNetwork? network))
        {
            return;
        }

        if (!network.Attachments.IsEmpty)
        {
            throw new EngineException(EngineFault.Refused, $"network {network.Name} has active endpoints");
        }

        if (!_removing.Add(id))
        {
            return;
        }

        try
        {
            await RemoveCoreAsync(id);
        }
        finally
        {
            _removing.Remove(id);
        }
    }

    /// <summary><c>docker network prune</c>.</summary>
    public async Task PruneAsync()
    {
        IsPruning = true;
        try
        {
            foreach (EngineNetwork network in Networks.Values.Where(network => network.Attachments.IsEmpty).ToArray())
            {
                await RemoveNetworkAsync(network.Id);
            }
        }
        finally
        {
            IsPruning = false;
        }
    }

    private async Task RemoveCoreAsync(string id)
    {
        // dockerd hides a network before it tells the driver.
        Networks.Remove(id);
        await GiveBackAsync(new UnbindNetwork(id));
        if (Pools.Remove(id, out ImmutableArray<string> pools))
        {
            foreach (string pool in pools)
            {
                await GiveBackAsync(new ReleasePool(pool));
            }
        }

        Events.Emit(EngineEventKind.NetworkDestroyed, id);
    }

    private void CheckUp()
    {
        if (!IsUp)
        {
            throw new EngineException(EngineFault.Unreachable, "no Docker daemon listens there");
        }
    }

    /// <summary>What dockerd waits for in vain when it dies meanwhile.</summary>
    private async Task<T> InLifeAsync<T>(Task<T> call)
    {
        int life = _life;
        T answer;
        try
        {
            answer = await call;
        }
        catch (EngineException) when (life != _life)
        {
            // Nobody is left who could act on a refusal: by now the container may have been started anew.
            throw new EngineGone();
        }

        return life == _life ? answer : throw new EngineGone();
    }

    /// <summary>dockerd logs the failures of calls that give something back, and goes on.</summary>
    private async Task GiveBackAsync(object call)
    {
        int life = _life;
        await TryAsync(call);
        if (RepeatsLate && random.Next(4) == 0)
        {
            _ = RepeatAsync(call, TimeSpan.FromMilliseconds(2000 + random.Next(12_000)));
        }

        if (life != _life)
        {
            throw new EngineGone();
        }
    }

    private async Task RepeatAsync(object call, TimeSpan after)
    {
        await plugin.PassAsync(after);
        if (IsUp)
        {
            await TryAsync(call);
        }
    }

    private async Task TryAsync(object call)
    {
        try
        {
            await plugin.CallAsync<Acknowledged>(call);
        }
        catch (EngineException refused)
        {
            Events.Log(refused.Message);
        }
    }

    private Task WorkAsync(int millisecondsMax) =>
        HasLatency ? plugin.PassAsync(TimeSpan.FromMilliseconds(1 + random.Next(millisecondsMax))) : Task.CompletedTask;

    private async Task DawdleAsync()
    {
        if (IsSlow && random.Next(4) == 0)
        {
            int life = _life;
            await plugin.PassAsync(TimeSpan.FromMilliseconds(random.Next(25_000)));
            if (life != _life)
            {
                throw new EngineGone();
            }
        }
    }

    private string NewId() => $"{random.NextUInt128():x32}{random.NextUInt128():x32}";
}
