using Akka.Actor;
using MeshNet.Actors.Gossip;
using MeshNet.Deterministic;

namespace MeshNet.Simulation.Scenarios;

/// <summary>
/// All daemons share one machine, on which each has as much CPU as one of 150 on two cores, or more in a large mesh. Slowness causes suspicions and retries,
/// and those must not keep the machine full once the fault is over.
/// </summary>
internal sealed class Overload
{
    public const int JoinsAtOnce = 8;

    public static readonly TimeSpan PauseTime = TimeSpan.FromSeconds(8);
    public static readonly TimeSpan HogTime = TimeSpan.FromSeconds(60);
    public static readonly TimeSpan RecoveryMax = TimeSpan.FromSeconds(60);

    /// <summary>How long the load is watched at a time.</summary>
    public static readonly TimeSpan Look = TimeSpan.FromSeconds(2);

    private const int Cores = 2;
    private const double DaemonsOnFullMachine = 150;

    /// <summary>A fault costs each host work for every member. Above this size a host has as much CPU as in <see cref="MembershipOverload"/>.</summary>
    private const int CrowdedHostsMax = 200;

    /// <summary>What a CPU hog leaves: less than the daemons need at rest.</summary>
    private const double ShareBesideHog = 0.1;

    /// <summary>At rest the daemons use about half as much of their CPU.</summary>
    private const double RestLoadMax = 0.3;

    /// <summary>How long <c>meshnet join</c> waits for the mesh's state.</summary>
    private static readonly TimeSpan SyncMax = TimeSpan.FromSeconds(30);

    private readonly World _world;
    private readonly Processor _processor;
    private readonly double _share;

    /// <summary>The share at 150 daemons on two cores. The hog and the load at rest are measured by it at every size.</summary>
    private readonly double _crowdedShare;
    private readonly TextWriter _output;
    private int _failedJoins;

    private Overload(World world, TextWriter output)
    {
        (_world, _output, _crowdedShare) = (world, output, world.Hosts.Count / DaemonsOnFullMachine);
        _share = world.Hosts.Count <= CrowdedHostsMax ? _crowdedShare : world.Hosts.Count * MembershipOverload.Share / Cores;
        _processor = new Processor(world.Loop, Cores, MessageCosts.Of) { Share = _share };
        foreach (Host host in world.Hosts)
        {
            // The imitation of Akka.Cluster has other messages than the real one, so their cost would mean nothing.
            (host.Processor, host.HasAdmin, host.JoinsThrough) = (_processor, false, world.Hosts[0]);
        }
    }

    public static void Play(int nodes, ulong seed, TextWriter output)
    {
        using Interning interning = Interning.Open();
        Play(new Stage(nodes, seed), output);
    }

    public static void Play(Stage stage, TextWriter output)
    {
        Cost cost = new();
        Overload overload = new(stage.World, output);
        overload.Survive("joins, eight at a time", overload.JoinAll);
        overload.Survive("a third stand still for 8 s", overload.PauseAThird);
        overload.Survive("all restart at once", overload.RestartAll);
        overload.Survive("a CPU hog for 60 s", overload.RunHog);
        Stage.Require(overload._failedJoins == 0, "overload", $"{overload._failedJoins} joins failed");
        output.WriteLine(cost.Describe());
    }

    private void Survive(string name, Action fault)
    {
        (TimeSpan begin, TimeSpan used) = (_world.Now, _processor.Used);
        fault();
        TimeSpan end = _world.Now;
        while (FindUnrest() is { } unrest)
        {
            Stage.Require(_world.Now - end < RecoveryMax, "overload", $"{RecoveryMax.TotalSeconds} s after {name}: {unrest}");
        }

        _output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{name}: took {(end - begin).TotalSeconds:F0} s, whole and at rest {(_world.Now - end).TotalSeconds:F0} s later, "
            + $"for {(_processor.Used - used).TotalSeconds / _world.Hosts.Count:F2} s of CPU on each host"));
    }

    private void JoinAll()
    {
        _world.Hosts[0].Start();
        _world.Pass(TimeSpan.FromSeconds(1));
        foreach (Host[] joiners in _world.Hosts.Skip(1).Chunk(JoinsAtOnce))
        {
            Array.ForEach(joiners, host => host.Start());
            AwaitStart(joiners);
            _failedJoins += joiners.Length - AwaitJoins(joiners);
        }
    }

    /// <summary>How many are admitted and get the mesh's state in time. The others try again, so that the collapse can be seen too.</summary>
    private int AwaitJoins(Host[] joiners)
    {
        _world.Loop.RunFor(2 * SyncMax, () => joiners.All(host => host.Joining!.IsCompleted));
        return joiners.Count(host => host.Joining is { IsCompleted: true, Result: null });
    }

    private void PauseAThird()
    {
        List<Host> third = [.. _world.Hosts.Where(host => host.Index % 3 == 2)];
        third.ForEach(host => host.Pause());
        _world.Pass(PauseTime);
        third.ForEach(host => host.Resume());
    }

    private void RestartAll()
    {
        _world.Hosts.ForEach(host => host.Crash());
        _world.Hosts.ForEach(host => host.Start());
        AwaitStart(_world.Hosts);
    }

    private void RunHog()
    {
        _processor.Share = _crowdedShare * ShareBesideHog;
        _world.Pass(HogTime);
        _processor.Share = _share;
    }

    private void AwaitStart(IReadOnlyList<Host> hosts) =>
        Stage.Require(_world.Loop.RunFor(SyncMax, () => hosts.All(host => host.Parts is not null)), "overload", "a daemon did not start");

    /// <summary>Watches the load for a moment, then asks every host. Gives what is wrong as a sentence, or null.</summary>
    private string? FindUnrest()
    {
        TimeSpan used = _processor.Used;
        _world.Pass(Look);
        double load = (_processor.Used - used) / (Look * Cores * _crowdedShare);
        if (load > RestLoadMax)
        {
            return string.Create(CultureInfo.InvariantCulture, $"the cores are {100 * load:F0} % busy");
        }

        int alive = AskAll<MembershipView>(_world.Hosts, host => host.Parts!.Membership, new GetMembershipView())
            .Min(view => view.Members.Values.Count(member => member.Status == MemberStatus.Alive));
        return alive < _world.Hosts.Count ? $"a host sees {alive} of {_world.Hosts.Count} alive"
            : Statuses(_world.Hosts).DistinctBy(status => status.RootHash).Count() > 1 ? "the replicas differ"
            : null;
    }

    private GossipStatus[] Statuses(IReadOnlyList<Host> hosts) => AskAll<GossipStatus>(hosts, host => host.Parts!.Mesh, new GetGossipStatus());

    /// <summary>All at once, because each answer takes time.</summary>
    private T[] AskAll<T>(IReadOnlyList<Host> hosts, Func<Host, IActorRef> actor, object question)
    {
        Task<T[]> answers = Task.WhenAll(hosts.Select(host => _world.Loop.Ask<T>(actor(host), question, SyncMax)));
        _world.Loop.RunFor(SyncMax, () => answers.IsCompleted);
        Stage.Require(answers.IsCompletedSuccessfully, "overload", $"a daemon did not answer {question} within {SyncMax.TotalSeconds} s");
        return answers.Result;
    }
}
