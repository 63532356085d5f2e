using MeshNet.Simulation.Checks;
using MeshNet.Simulation.Faults;
using MeshNet.Simulation.Sabotages;
using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Runs;

/// <summary>One history from one seed: a cluster forms, lives through faults under use, is healed, and must come to rest.</summary>
internal sealed class SeedRun
{
    private static readonly TimeSpan TroubleTime = TimeSpan.FromSeconds(40);

    /// <summary>From the last fault to rest: a reservation that lapses, and a mirror's longest pause of 30 s.</summary>
    private static readonly TimeSpan RestMax = TimeSpan.FromSeconds(90);

    /// <summary>A /29 without its first and its last address, and its gateway.</summary>
    private const int AddressesOfFull = 5;

    private readonly Decisions _decisions = new();
    private readonly ulong _seed;
    private readonly Broken _broken;
    private readonly Action<string>? _trace;
    private readonly SplitMix64 _random;
    private readonly Menu _menu;
    private readonly World _world;

    public SeedRun(ulong seed, int nodes, Broken broken, Action<string>? trace = null)
    {
        (_seed, _broken, _trace) = (seed, broken, trace);
        _random = new SplitMix64(seed).Child("run");
        _menu = broken.Apply(Menu.Draw(_random)).DrawForSites(_random.Child("site faults"));
        _menu = broken == Broken.None ? _menu.DrawCopies(_random.Child("copies")) : _menu;
        WorldOptions options = new() { Places = _menu.Has(Fault.Sites) ? Placement.Draw(nodes, _random.Child("sites")) : [] };
        _world = new World(seed, nodes, broken, _menu.Has(Fault.PushTrees) ? options.WithPushTrees() : options, trace);
    }

    public Outcome Run() => OwnThread.Run(Play);

    private Outcome Play()
    {
        Violation? violation = null;
        try
        {
            if (_broken.Plot is { } plot)
            {
                plot(new Stage(_world), TextWriter.Null);
            }
            else
            {
                LiveThrough();
            }
        }
        catch (Violation found)
        {
            violation = found;
        }

        Outcome outcome = new(
            _seed, _menu, violation, _world.Now, _world.Loop.Hash, _world.Live.Started, _world.Underlay.Packets, _world.Underlay.InFlightMax)
        {
            Places = _world.Options.Places,
        };
        if (violation is not null)
        {
            // The report asks the actors, and those messages must not change the history's hash.
            _trace?.Invoke(Report.Of(_world));
        }

        return outcome;
    }

    private void LiveThrough()
    {
        ComeTogether(_menu.Has(Fault.LateJoins) ? (_world.Hosts.Count + 1) / 2 : _world.Hosts.Count);
        Workload workload = new(_world, _random.Child("workload"));
        FaultInjector faults = new(_world, _menu, workload, _random.Child("trouble"));
        Live(workload, faults);
        faults.Heal();
        faults.Copy?.Settle();
        ComeToRest(workload);
        if (!_menu.Has(Fault.Rollbacks))
        {
            Host any = _world.Members.First();
            workload.ResolveConflicts(any.Ask<MeshView>(any.Parts!.Mesh, GetMeshView.Instance));
            ComeToRest(workload);
            Serve(workload);
        }
    }

    private void ComeTogether(int hosts)
    {
        _world.Hosts[0].Start();
        _world.Pass(TimeSpan.FromMilliseconds(200));
        foreach (Host host in _world.Hosts.Take(hosts).Skip(1))
        {
            host.Start();
            _world.Pass(TimeSpan.FromMilliseconds(_random.Next(300)));
        }
    }

    private void Live(Workload workload, FaultInjector faults)
    {
        _world.Pass(TimeSpan.FromSeconds(1));
        workload.CreateNetwork(_world.Hosts[_random.Next(_world.Hosts.Count)].Engine, "net0", "172.30.2.0/24");
        _world.Pass(TimeSpan.FromSeconds(1));
        faults.Begin();
        TimeSpan end = _world.Now + TroubleTime;
        TimeSpan nextLook = _world.Now;
        while (_world.Now < end)
        {
            workload.Act();
            faults.Act();
            _world.Pass(TimeSpan.FromMilliseconds(20 + _random.Next(300)));
            if (_world.Now >= nextLook)
            {
                Look();
                nextLook = _world.Now + TimeSpan.FromSeconds(2);
            }
        }
    }

    private void Look()
    {
        Disks.CheckOwners(_world);
        Replicas.Check(_world);
        Disks.CheckNetworks(_world);
        _decisions.Check(_world);
        BestPaths.CheckNonePlain(_world);
    }

    private void ComeToRest(Workload workload)
    {
        Rest rest = new(_world);
        RemedyFollower follower = new(_world, workload);
        TimeSpan end = _world.Now + RestMax;
        _world.Pass(TimeSpan.FromSeconds(10));
        while (true)
        {
            Look();
            rest.TakeAwayRemoved();
            follower.Follow();
            workload.RestartLostContainers();
            string? unrest = workload.IsQuiet ? rest.FindUnrest() : "something that a user asked for is still under way";
            if (unrest is null)
            {
                return;
            }

            if (_world.Now > end)
            {
                throw new Violation("rest", unrest);
            }

            _world.Pass(TimeSpan.FromSeconds(2));
        }
    }

    /// <summary>After all that, every host still makes networks and runs containers on them, and a container restarts where no address is free.</summary>
    private void Serve(Workload workload)
    {
        Engine[] engines = [.. _world.Members.Select(host => host.Engine)];
        Task[] made = [workload.CreateNetwork(engines[^1], "last", ""), workload.CreateNetwork(engines[0], "full", "172.31.0.0/29")];
        _world.Pass(TimeSpan.FromSeconds(12));
        Task<Container>[] started = [.. engines.Select(engine => workload.Run(engine, "last", $"last-{engine.Host}"))];
        (Engine Engine, Task<Container> Started)[] full =
        [
            .. Enumerable.Range(0, AddressesOfFull).Select(number => engines[number % engines.Length])
                .Select((engine, number) => (engine, workload.Run(engine, "full", $"full{number}"))),
        ];
        _world.Pass(TimeSpan.FromSeconds(25));
        RequireDone([.. made, .. started, .. full.Select(one => one.Started)]);
        Task[] restarted = [.. full.Select(one => workload.Restart(one.Engine, one.Started.Result))];
        _world.Pass(TimeSpan.FromSeconds(25));
        RequireDone(restarted);
        if (_menu.Has(Fault.Sites))
        {
            SendPackets(new(_world, started.Select(container => container.Result)));
        }
    }

    /// <summary>Containers reach each other, also while a daemon is killed and starts again (I3).</summary>
    private void SendPackets(Flows flows)
    {
        flows.Run(500, step: 500);
        flows.RequireNoLoss("R26", "at rest");
        Host killed = _world.Members.ElementAt(_random.Next(_world.Members.Count()));
        killed.Crash();
        flows.Run(1000 + _random.Next(12_000), step: 100);
        killed.Start();
        flows.Run(6000, step: 100);
        flows.RequireNoLoss("I3", $"when the daemon of {killed.Name} was killed and started");
    }

    private static void RequireDone(Task[] deeds)
    {
        if (deeds.FirstOrDefault(deed => !deed.IsCompletedSuccessfully) is { } deed)
        {
            throw new Violation("service", $"at rest a deed failed: {deed.Exception?.InnerException?.Message ?? "it is not done yet"}");
        }
    }
}
