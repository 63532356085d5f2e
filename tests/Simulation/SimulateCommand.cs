using System.CommandLine;
using System.Security.Cryptography;
using MeshNet.Simulation.Coincidences;
using MeshNet.Simulation.Runs;
using MeshNet.Simulation.Sabotages;

namespace MeshNet.Simulation;

/// <summary>The command line of <c>tests/simulate</c>. Exit code 0: what was to be shown was shown; 1: it was not; 2: bad usage.</summary>
internal static class SimulateCommand
{
    private const int SabotageSeeds = 200;

    /// <summary>So many histories between two lines that say how far a long run has come.</summary>
    private const int SeedsPerLine = 100;

    private static readonly Option<int> Seeds = new("--seeds") { Description = "How many histories to run", DefaultValueFactory = _ => 100 };

    private static readonly Option<int[]> Nodes = new("--nodes")
    {
        Description = "Hosts per history, 2 to 2000; of several numbers each gets its share of the histories. A scenario has its own default",
        DefaultValueFactory = _ => [9],
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<ulong?> BaseSeed = new("--base-seed") { Description = "The first seed; default: a random one, which is printed" };

    private static readonly Option<ulong?> Seed = new("--seed") { Description = "Run this one history again" };

    private static readonly Option<bool> Nat = new("--nat") { Description = "Put hosts into sites behind NATs and firewalls, and check the paths" };

    private static readonly Option<bool> Copies =
        new("--copies") { Description = "Restore or clone a host in each history, amid partitions" };

    private static readonly Option<bool> Trace = new("--trace") { Description = "With --seed: print every delivery, and what every host believes at the end" };

    private static readonly Option<string> Scenario = new("--scenario") { Description = "Run the scenario of this name; 'list' names them", DefaultValueFactory = _ => "" };

    private static readonly Option<string> Sabotage =
        new("--sabotage") { Description = "Break a rule on purpose, which must be caught: a name, or 'all'; 'list' names them", DefaultValueFactory = _ => "" };

    private static readonly Option<string[]> Coincidences = new("--coincidences")
    {
        Description = "Run the coincidences whose names contain one of these texts, or 'all'",
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = true,
    };

    private static readonly Option<ushort?> Sample = new("--sample")
    {
        Description = "With --coincidences: run only so many, drawn by --base-seed",
    };

    private static readonly Option<int> Jobs =
        new("--jobs") { Description = "How many histories to run at the same time", DefaultValueFactory = _ => Environment.ProcessorCount };

    public static RootCommand Create()
    {
        RootCommand root = new("Simulates whole clusters of MeshNet's real actors in virtual time, under faults, and checks its invariants.")
        {
            Seeds, Nodes, BaseSeed, Seed, Nat, Copies, Trace, Scenario, Sabotage, Coincidences, Sample, Jobs,
        };
        root.SetAction(Run);
        return root;
    }

    private static int Run(ParseResult parsed)
    {
        int[] sizes = parsed.GetValue(Nodes)!;
        int nodes = sizes[0];
        int seeds = parsed.GetValue(Seeds);
        if (sizes.Any(size => size is < 2 or > 2000) || seeds < 1)
        {
            Console.Error.WriteLine("--nodes must be 2 to 2000, and --seeds at least 1");
            return 2;
        }

        if (parsed.GetValue(Coincidences) is [_, ..] texts)
        {
            ulong draw = parsed.GetValue(BaseSeed) ?? 1;
            List<Coincidence> cases = Enumeration.Select(texts, parsed.GetValue(Sample), draw);
            return Enumeration.Run(cases, parsed.GetValue(Jobs), parsed.GetValue(Trace), Console.Out);
        }

        if (parsed.GetValue(Scenario) is { Length: > 0 } scenario)
        {
            int? asked = parsed.GetResult(Nodes) is { Implicit: false } ? nodes : null;
            ulong seed = parsed.GetValue(Seed) ?? parsed.GetValue(BaseSeed) ?? 1;
            return Enumerable.Range(0, parsed.GetResult(Seeds) is { Implicit: false } ? seeds : 1)
                .Max(index => Scenarios.Scenario.Run(scenario, asked, seed + (ulong)index, Console.Out));
        }

        ulong first = parsed.GetValue(BaseSeed) ?? (BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(8)) % 1_000_000_000);
        if (parsed.GetValue(Sabotage) is { Length: > 0 } sabotage)
        {
            return SabotageRun.Run(sabotage, nodes, parsed.GetValue(BaseSeed) ?? 1, SabotageSeeds, parsed.GetValue(Jobs), Console.Out);
        }

        Broken none = (parsed.GetValue(Nat), parsed.GetValue(Copies)) switch
        {
            (true, true) => Broken.NoneWithSitesAndCopies,
            (true, false) => Broken.NoneWithSites,
            (false, true) => Broken.NoneWithCopies,
            (false, false) => Broken.None,
        };
        return parsed.GetValue(Seed) is { } one ? RunOne(one, nodes, none, parsed.GetValue(Trace)) : RunMany(first, seeds, sizes, none, parsed.GetValue(Jobs));
    }

    private static int RunOne(ulong seed, int nodes, Broken none, bool trace)
    {
        Outcome outcome = new SeedRun(seed, nodes, none, trace ? Console.WriteLine : null).Run();
        Console.WriteLine(outcome.Describe());
        return outcome.Violation is null ? 0 : 1;
    }

    private static int RunMany(ulong first, int seeds, int[] sizes, Broken none, int jobs)
    {
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"base seed {first}"));
        int violations = 0;
        for (int place = 0; place < sizes.Length; place++)
        {
            int nodes = sizes[place];
            int share = (seeds + place) / sizes.Length;
            int done = 0;
            Tally tally = SeedRunner.Run(first, share, nodes, none, jobs, outcome =>
            {
                if (outcome.Violation is not null)
                {
                    Console.WriteLine($"{nodes} nodes, {outcome.Describe()}");
                }

                if (++done % SeedsPerLine == 0 && done < share)
                {
                    Console.Error.WriteLine($"{nodes} nodes: {done} of {share} seeds are done");
                }

                return false;
            });
            Console.WriteLine(tally.Describe(first, nodes));
            violations += tally.Violations;
            first += (ulong)share;
        }

        return violations == 0 ? 0 : 1;
    }
}
