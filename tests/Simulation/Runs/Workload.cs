using Akka.Actor;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Simulation.Checks;

namespace MeshNet.Simulation.Runs;

/// <summary>What users do, everywhere at once. Names and subnets are few, so that they meet, and small, so that they fill up.</summary>
internal sealed class Workload(World world, SplitMix64 random)
{
    /// <summary>The third is two subnets of one network.</summary>
    private static readonly string[] Subnets = ["", "", "172.30.0.0/29 172.30.3.0/29", "172.30.1.0/29", "172.30.2.0/24"];

    private static readonly ImmutableSortedDictionary<string, string> NoOptions =
        ImmutableSortedDictionary<string, string>.Empty.WithComparers(StringComparer.Ordinal);

    private readonly List<Task> _pending = [];

    /// <summary>Nothing that a user asked for is still under way.</summary>
    public bool IsQuiet
    {
        get
        {
            _pending.RemoveAll(task => task.IsCompleted);
            return _pending.Count == 0;
        }
    }

    public int Refused { get; private set; }

    public string LastRefusal { get; private set; } = "";

    /// <summary>One deed of some user on some host.</summary>
    public void Act()
    {
        Host host = world.Hosts[random.Next(world.Hosts.Count)];
        Engine engine = host.Engine;
        if (!engine.IsUp || host.IsLeaving || host.HasLeft)
        {
            return;
        }

        int dice = random.Next(100);
        if (dice < 46)
        {
            Run(engine);
        }
        else if (dice < 50)
        {
            CreateContainer(engine);
        }
        else if (dice < 52)
        {
            StartExisting(engine);
        }
        else if (dice < 76)
        {
            Stop(engine);
        }
        else if (dice < 86)
        {
            Restart(engine);
        }
        else if (dice < 94)
        {
            CreateNetwork(engine, $"net{random.Next(4)}", Subnets[random.Next(Subnets.Length)]);
        }
        else if (dice < 98)
        {
            RemoveNetwork(engine);
        }
        else
        {
            Prune(engine);
        }
    }

    public Task CreateNetwork(Engine engine, string name, string subnet) => Begin(CreateNetworkAsync(engine, name, subnet));

    public Task<Container> Run(Engine engine, string network, string name, uint? address = null) =>
        Begin(engine.RunAsync(name, network, address, restartsAlways: false));

    public Task Restart(Engine engine, Container container) => Begin(engine.RestartAsync(container));

    /// <summary>What the status asks people to do: containers on networks that are closing, or that lost, are removed, and such networks too.</summary>
    public void ResolveConflicts(MeshView view)
    {
        NetworkView[] losers =
        [
            .. view.Networks.Values.Where(network => network.Closing || network.NameLoses || Overlapped(view, network)),
        ];
        foreach (LiveContainer live in world.Live.Containers.Values.Where(live => losers.Any(network => network.Id == live.Network)).ToArray())
        {
            Begin(world.Hosts.First(host => host.Name == live.Host).Engine.RemoveAsync(live.Container));
        }
    }

    /// <summary>What the status asks people to do after a rollback that no peer could detect: containers that the store has lost are restarted.</summary>
    public void RestartLostContainers()
    {
        foreach (Host host in world.Members.Where(host => host is { WasRolledBack: true, Parts: not null } && !Scenarios.Stage.Status(host).Standing.IsRetired))
        {
            string[] links = [.. ProblemBoard.Of(host.System!).Reported.Where(problem => problem.Type.Code == DriverProblems.UnknownLink.Code).Select(problem => problem.Subject)];
            foreach (LiveContainer live in world.Live.Containers.Values.Where(live => links.Contains(live.Link.Name) && !live.Container.IsLocked).ToArray())
            {
                Restart(host.Engine, live.Container);
            }
        }
    }

    private async Task CreateNetworkAsync(Engine engine, string name, string subnet)
    {
        string[] subnets = subnet.Split(' ');
        string id = await engine.CreateNetworkAsync(new(name, Internal: false, subnets[0], "", NoOptions, NoOptions)
        {
            Further = [.. subnets.Skip(1).Select(further => new EnginePool(further, "", "", NoOptions))],
        });
        Host host = world.Hosts.First(host => host.Engine == engine);
        if (subnet.Length == 0
            && engine.Networks.TryGetValue(id, out MeshNet.Messages.EngineNetwork? made)
            && Block.TryParse(made.Subnets[0], out Block automatic)
            && automatic.Overlaps(host.Routes.Own))
        {
            world.Report(new("R17", $"network {name}, made on {host.Name}, has {automatic} out of the automatic pool, which that host has a route to"));
        }
    }

    private static bool Overlapped(MeshView view, NetworkView network) => view.Networks.Values.Any(
        other => other.Id != network.Id && other.Record.Overlaps(network.Record));

    /// <summary>Takes a host out of the mesh: its containers are removed, and it leaves as soon as it may.</summary>
    public void Leave(Host host) => Begin(LeaveAsync(host));

    /// <summary><c>meshnet node rm</c>, repeated only if it asks for <c>--force</c> for a reachable host.</summary>
    public void Remove(Host by, Host target) => Begin(RemoveAsync(by, new([$"{target.Id}"], AssertOff: false)));

    /// <summary><c>meshnet key rotate</c>: refused while another change goes on.</summary>
    public void RotateKey(Host by)
    {
        if (by.Parts is { } parts)
        {
            Begin(AskAsync(parts.Mesh, MeshNet.Messages.RotateKey.Instance));
        }
    }

    /// <summary>A host burns down, and operators remove it until it is removed, asserting that it is off.</summary>
    public void RemoveForGood(Host host)
    {
        host.Die();
        Begin(RemoveForGoodAsync(host));
    }

    private static async Task RemoveAsync(Host by, RemoveNodes command)
    {
        if (await by.Remove(command) is { Code: RefusalCode.HostReachable })
        {
            await by.Remove(command with { Force = true });
        }
    }

    private async Task RemoveForGoodAsync(Host target)
    {
        while (true)
        {
            Host by = world.Hosts[random.Next(world.Hosts.Count)];
            StepFailure? failure = await by.Remove(new([$"{target.Id}"], AssertOff: true));
            if (failure is null || (failure.Code == RefusalCode.BadArgument && IsKnownToNobody(target)))
            {
                return;
            }

            await target.Plugin.PassAsync(TimeSpan.FromSeconds(1));
        }
    }

    /// <summary>Its join never got as far as a record on any member's disk, so there is nothing to remove.</summary>
    private bool IsKnownToNobody(Host host) =>
        world.Members.All(member => member.Parts is not null && !Disks.HasNodeRecordOf(member, host.Id));

    private static async Task LeaveAsync(Host host)
    {
        host.IsLeaving = true;
        while (!host.HasLeft && !IsRemoved(host))
        {
            foreach (Container container in host.Engine.Containers.Values.ToArray())
            {
                await Quietly(host.Engine.RemoveAsync(container));
            }

            if (await host.Leave() is not null)
            {
                await host.Plugin.PassAsync(TimeSpan.FromSeconds(1));
            }
        }
    }

    /// <summary>Others have removed it while it was leaving.</summary>
    private static bool IsRemoved(Host host)
    {
        bool isRemoved = Disks.IsWithdrawn(host);
        host.IsLeaving &= !isRemoved;
        return isRemoved;
    }

    /// <summary>Null when the daemon died meanwhile.</summary>
    private async Task<object?> AskAsync(IActorRef mesh, IMeshRequest request)
    {
        TaskCompletionSource<object?> answered = new();
        world.Loop.Schedule(TimeSpan.FromSeconds(20), () => answered.TrySetResult(null));
        _ = world.Loop.Ask<object>(mesh, request, TimeSpan.FromSeconds(15)).ContinueWith(
            asked => answered.TrySetResult(asked.IsCompletedSuccessfully ? asked.Result : null),
            CancellationToken.None,
            TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default);
        return await answered.Task;
    }

    private static async Task Quietly(Task deed)
    {
        try
        {
            await deed;
        }
        catch (Exception refusal) when (refusal is EngineException or EngineGone)
        {
            // It is tried again until it is done.
        }
    }

    private void Run(Engine engine)
    {
        if (Pick(engine.Networks.Values.ToArray()) is not { } network)
        {
            return;
        }

        uint? address = null;
        if (random.Next(10) == 0 && Block.TryParse(network.Subnets[0], out Block subnet))
        {
            address = subnet.Start + (uint)random.Next((int)Math.Min(subnet.Size, 40));
        }

        Begin(engine.RunAsync($"c{random.Next(200)}", network.Name, address, restartsAlways: random.Next(4) == 0));
    }

    private void CreateContainer(Engine engine)
    {
        if (Pick(engine.Networks.Values.ToArray()) is { } network)
        {
            engine.Create($"c{random.Next(200)}", network.Name);
        }
    }

    private void StartExisting(Engine engine)
    {
        if (Pick(engine.Containers.Values.Where(container => !container.IsRunning && !container.IsLocked).ToArray()) is { } container)
        {
            container.IsLeftToUser = true;
            Begin(engine.StartAsync(container));
        }
    }

    /// <summary><c>docker network prune</c>: all that no container of this engine has an endpoint on.</summary>
    private void Prune(Engine engine)
    {
        foreach (EngineNetwork network in engine.Networks.Values.Where(network => network.Attachments.IsEmpty).ToArray())
        {
            Begin(engine.RemoveNetworkAsync(network.Id));
        }
    }

    private void Stop(Engine engine)
    {
        if (Pick(engine.Containers.Values.Where(container => !container.IsLocked).ToArray()) is { } container)
        {
            Begin(engine.RemoveAsync(container));
        }
    }

    private void Restart(Engine engine)
    {
        if (Pick(engine.Containers.Values.Where(container => !container.IsLocked && container.IsRunning).ToArray()) is { } container)
        {
            Begin(container.RestartsAlways ? engine.ExitAsync(container) : engine.RestartAsync(container));
        }
    }

    private void RemoveNetwork(Engine engine)
    {
        if (Pick(engine.Networks.Values.ToArray()) is { } network)
        {
            Begin(engine.RemoveNetworkAsync(network.Id));
        }
    }

    private T? Pick<T>(T[] items)
        where T : class => items.Length == 0 ? null : items[random.Next(items.Length)];

    private T Begin<T>(T deed)
        where T : Task
    {
        _pending.Add(WatchAsync(deed));
        return deed;
    }

    /// <summary>Docker may refuse anything, in words; nothing else may come of it.</summary>
    private async Task WatchAsync(Task deed)
    {
        try
        {
            await deed;
        }
        catch (EngineException refusal)
        {
            Refused++;
            LastRefusal = refusal.Message;
        }
        catch (EngineGone gone)
        {
            LastRefusal = gone.Message;
        }
        catch (Violation violation)
        {
            world.Report(violation);
        }
        catch (Exception unexpected)
        {
            world.Report(new("simulator", unexpected.ToString()));
        }
    }
}
