using MeshNet.Protocol.Bootstrap;
using Host = MeshNet.Protocol.Tests.Bootstrap.BootstrapSimulation.Host;

namespace MeshNet.Protocol.Tests.Bootstrap;

/// <summary>Seeded histories of hosts that start together: never two meshes, and one mesh once the faults end.</summary>
public sealed class BootstrapSimulationTests
{
    private const int Histories = 150;

    public enum Scenario
    {
        /// <summary>One list; cuts, crashes, and re-imaging of any host while some seed keeps the mesh, be it on or off.</summary>
        SameList,

        /// <summary>A command prints the hosts created so far, and each host sees it with its own delay.</summary>
        GrowingList,

        /// <summary>Names resolve differently, so that lists have only one host in common, which keeps crashing.</summary>
        DifferentLists,

        /// <summary>All seeds are re-imaged at once while other members run.</summary>
        SeedsReimaged,
    }

    [Theory]
    [InlineData(Scenario.SameList)]
    [InlineData(Scenario.GrowingList)]
    [InlineData(Scenario.DifferentLists)]
    [InlineData(Scenario.SeedsReimaged)]
    public void All_hosts_end_in_one_mesh_and_there_are_never_two(Scenario scenario)
    {
        for (ulong seed = 1; seed <= Histories; seed++)
        {
            BootstrapSimulation run = Play(scenario, seed, BootstrapSabotage.None);

            Assert.True(run.Violation is null, $"seed {seed}: {run.Violation}");
            Assert.True(run.IsOneMesh, $"seed {seed}: {string.Join("; ", run.Hosts.Select(host => $"{host.Address} {host.Mesh} {host.Reason}"))}");
        }
    }

    [Theory]
    [InlineData(BootstrapSabotage.IgnoreSilentSeeds, Scenario.SameList)]
    [InlineData(BootstrapSabotage.VoteTwice, Scenario.DifferentLists)]
    [InlineData(BootstrapSabotage.ForgetVote, Scenario.DifferentLists)]
    [InlineData(BootstrapSabotage.IgnoreMembersProbes, Scenario.SeedsReimaged)]
    public void A_broken_rule_leads_to_a_second_mesh(BootstrapSabotage sabotage, Scenario scenario) =>
        Assert.Contains(Enumerable.Range(1, Histories), seed => Play(scenario, (ulong)seed, sabotage).Violation is not null);

    [Fact]
    public void The_lowest_seed_founds_when_the_last_one_starts_an_hour_later_and_then_the_mesh_is_quiet()
    {
        BootstrapSimulation run = Started(hosts: 4, seeds: 3, except: 2);
        run.Run(3600);
        Assert.Equal(0, run.Founded);
        Assert.Equal(BootstrapProblems.SeedsSilent.Raise("", $"{run.Hosts[2].Address}"), run.Hosts[3].Reason);

        run.Start(run.Hosts[2]);
        run.Run(10, () => run.Founded > 0);
        Assert.Same(run.Hosts[..3].MinBy(host => host.Address.Address.GetAddressBytes()[3]), Assert.Single(run.Hosts, host => host.Mesh is not null));

        run.Run(10);
        int sent = run.Sent;
        run.Run(60);
        Assert.Equal((true, sent), (run.IsOneMesh, run.Sent));
    }

    [Fact]
    public void A_reimaged_founder_waits_while_the_others_are_off_and_then_joins_them()
    {
        BootstrapSimulation run = Started(hosts: 3, seeds: 3);
        run.Run(20, () => run.Founded > 0);
        Host founder = run.Hosts.Single(host => host.Mesh is not null);
        run.Run(10);
        Array.ForEach(run.Hosts, BootstrapSimulation.Crash);
        BootstrapSimulation.Reimage(founder);

        run.Start(founder);
        run.Run(600);
        Assert.Equal(BootstrapProblems.SeedsSilent, founder.Reason!.Type);

        Array.ForEach(run.Hosts, run.Start);
        run.Run(10);
        Assert.Equal((true, 1), (run.IsOneMesh, run.Founded));
    }

    /// <summary>Nothing can tell the new seeds of a mesh whose members are all off.</summary>
    [Fact]
    public void A_member_that_slept_through_the_reimaging_of_all_seeds_stays_in_its_mesh_and_says_so()
    {
        BootstrapSimulation run = Started(hosts: 3, seeds: 2);
        run.Run(20);
        Host member = run.Hosts[2];
        BootstrapSimulation.Crash(member);
        Array.ForEach(run.Hosts[..2], BootstrapSimulation.Reimage);
        Array.ForEach(run.Hosts[..2], run.Start);
        run.Run(20);

        run.Start(member);
        run.Run(3);

        Assert.NotEqual(run.Hosts[0].Mesh, member.Mesh);
        Assert.Equal(BootstrapProblems.TwoMeshes, Assert.Single(member.Watch!.Problems).Type);
    }

    private static BootstrapSimulation Started(int hosts, int seeds, int except = -1)
    {
        BootstrapSimulation run = new(7, hosts, (seeds / 2) + 1);
        Array.ForEach(run.Hosts, host => host.Seeds = run.Hosts[..seeds]);
        Array.ForEach([.. run.Hosts.Where((_, index) => index != except)], run.Start);
        return run;
    }

    private static BootstrapSimulation Play(Scenario scenario, ulong seed, BootstrapSabotage sabotage)
    {
        BootstrapSimulation run = new(seed, 3 + (int)(seed % 4), seedsMin: 1, sabotage);
        Host[] seeds = scenario is Scenario.SameList or Scenario.SeedsReimaged ? run.Hosts[..Math.Max(2, run.Hosts.Length - 1 - run.Random.Next(2))] : run.Hosts;
        foreach ((int index, Host host) in run.Hosts.Index())
        {
            host.Seeds = scenario switch
            {
                Scenario.GrowingList => seeds[..(1 + run.Random.Next(index + 1))],
                Scenario.DifferentLists => [.. new[] { seeds[0], host, seeds[run.Random.Next(4) == 0 ? run.Random.Next(seeds.Length) : 0] }.Distinct()],
                _ => seeds,
            };
            run.After(run.Random.NextFraction() * (seed % 2 == 0 ? 0.5 : 15), () => run.Start(host));
        }

        run.Loss = seed % 3 * 0.05;
        if (scenario == Scenario.SeedsReimaged)
        {
            run.Run(120, () => run.IsOneMesh);
            Array.ForEach(seeds, BootstrapSimulation.Reimage);
            Array.ForEach(seeds, run.Start);
        }

        for (int step = 0; step < 40 && scenario != Scenario.SeedsReimaged; step++)
        {
            run.Run(run.Random.NextFraction() * 3);
            Disturb(run, scenario, seeds);
        }

        run.Cuts.Clear();
        Array.ForEach(run.Hosts, host => host.Seeds = seeds);
        Array.ForEach(run.Hosts, run.Start);
        run.Run(180, () => run.IsOneMesh);
        return run;
    }

    private static void Disturb(BootstrapSimulation run, Scenario scenario, Host[] seeds)
    {
        (Host host, Host other) = (run.Hosts[run.Random.Next(run.Hosts.Length)], run.Hosts[run.Random.Next(run.Hosts.Length)]);

        // The moment after a founding is the dangerous one: the founder is the only host that knows.
        if (run.Hosts.Where(any => any.Mesh is not null || any.IsEntering).ToArray() is [{ IsUp: true } founder] && run.Cuts.Count < run.Hosts.Length - 1)
        {
            run.Cuts.UnionWith(run.Hosts.Where(any => any != founder).Select(any => (founder, any)));
            host = scenario == Scenario.DifferentLists ? seeds[0] : host;
            Restart(run, host);
        }

        switch (run.Random.Next(16))
        {
            case 0:
                Restart(run, host);
                break;
            case 1 when host != other:
                run.Cuts.Add((host, other));
                break;
            case 2:
                run.Cuts.Clear();
                break;
            case 3 or 4 when scenario == Scenario.SameList && KeepsMesh(run, seeds, host):
                BootstrapSimulation.Reimage(host);
                Restart(run, host);
                break;
            case > 8 when scenario == Scenario.GrowingList:
                host.Seeds = seeds[..Math.Min(seeds.Length, host.Seeds.Length + 1)];
                break;
            default:
                break;
        }
    }

    /// <summary>Without this host, either no member is left or a seed is one.</summary>
    private static bool KeepsMesh(BootstrapSimulation run, Host[] seeds, Host host) =>
        seeds.Any(seed => seed != host && seed.Mesh is not null) || run.Hosts.All(any => any == host || any.Mesh is null);

    private static void Restart(BootstrapSimulation run, Host host)
    {
        BootstrapSimulation.Crash(host);
        run.After(run.Random.NextFraction() * 4, () => run.Start(host));
    }
}
