using MeshNet.Simulation.Scenarios;
using MeshNet.Testing;

namespace MeshNet.Simulation.Tests;

/// <summary>Each scenario with few hosts; <c>tests/simulate --scenario</c> plays them with as many as one likes.</summary>
public sealed class ScenarioTests
{
    public static TheoryData<string> Names => [.. Scenario.All.Select(scenario => scenario.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_invariants_hold_in_the_scenario(string name)
    {
        StringWriter output = new();
        Scenario scenario = Scenario.All.Single(one => one.Name == name);
        if (name == "newcomer")
        {
            scenario = scenario with { Play = (nodes, seed, writer) => Newcomer.Play(Effort.Of(Newcomer.Endpoints), nodes, seed, writer) };
        }

        Assert.True(scenario.Holds(Few(scenario), seed: 1, output), output.ToString());
    }

    /// <summary>More than 64 hosts tell each other through trees.</summary>
    private static int Few(Scenario scenario) => scenario.Name switch
    {
        "converge" => 66,
        "many-endpoints" => 4,
        "join-storm" => 30,
        "overload" => 24,
        "membership-overload" => 40,
        _ => scenario.Nodes,
    };
}
