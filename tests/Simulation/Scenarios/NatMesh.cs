using MeshNet.Simulation.Checks;

namespace MeshNet.Simulation.Scenarios;

/// <summary>A mesh with sites, at rest, with a container on each host.</summary>
internal sealed class NatMesh
{
    public const string Network = "demo";

    private readonly List<(Host Host, Container Container)> _containers = [];

    /// <param name="nodes">Those beyond <paramref name="places"/> are open.</param>
    public NatMesh(int nodes, ulong seed, params ImmutableArray<Placement> places)
        : this(new Stage(seed, [.. places, .. Enumerable.Repeat(Placement.Open, nodes - places.Length)]))
    {
    }

    public NatMesh(Stage stage)
    {
        Stage = stage;
        Stage.Gather();
        Stage.CreateNetwork(Hosts[0], Network, "10.77.0.0/24");
        _containers.AddRange(Hosts.Select(host => (host, Stage.Run(host, Network, $"c{host.Index}"))));
        Stage.ComeToRest(60);
    }

    public Stage Stage { get; }

    public IReadOnlyList<Host> Hosts => Stage.Hosts;

    /// <summary>Between the containers of all hosts whose engines run.</summary>
    public Flows NewFlows() => new(Stage.World, _containers.Where(one => one.Host.Engine.IsUp).Select(one => one.Container));

    public Host RelayOf(Host from, Host to) => Hosts.First(host => host.Id == BestPaths.StatusOf(from).Peers[to.Id].Relay);

    public void RequireBestPaths(string when) => Stage.Require(BestPaths.FindDetour(Stage.World) is null, "R26", $"{when}, {BestPaths.FindDetour(Stage.World)}");

    /// <summary>Traffic stops for no longer than the bound.</summary>
    public void RequireHealing(int seconds, string after, TextWriter output)
    {
        Flows flows = NewFlows();
        flows.Run((seconds + 10) * 1000, step: 50);
        (TimeSpan gap, string pair) = flows.LongestGap;
        string text = string.Create(CultureInfo.InvariantCulture, $"after {after}, traffic stops for {gap.TotalSeconds:F2} s at most, {pair}");
        output.WriteLine(text);
        Stage.Require(gap.TotalSeconds <= seconds, "R26", text);
    }
}
