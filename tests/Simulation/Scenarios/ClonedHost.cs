namespace MeshNet.Simulation.Scenarios;

/// <summary>Images of a running host boot at other addresses (R9): one on the network, and one that is connected only later.</summary>
internal static class ClonedHost
{
    private const string Network = "demo";
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(20);

    public static void Play(int nodes, ulong seed, TextWriter output)
    {
        Stage stage = new(nodes, seed);
        stage.Gather();
        stage.CreateNetwork(stage.Hosts[0], Network, "10.77.0.0/24");
        Host original = stage.Hosts[^1];
        stage.Run(stage.Hosts[0], Network, "left");
        stage.Run(original, Network, "right");
        stage.ComeToRest(60);

        Host clone = Clone(stage, original, nodes);
        clone.Start();
        stage.Until(Bound, () => clone.Parts is null ? "the clone is starting" : null, stepMilliseconds: 1);
        RequireRefusal(clone);
        TimeSpan named = stage.Until(Bound, () => Stage.Members(original).Problems.IsEmpty ? "the original does not name its clone" : null);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"the original names its clone after {named.TotalSeconds:F2} s"));
        stage.Run(original, Network, "beside");

        original.Crash();
        clone.Crash();
        clone.Start();
        stage.Pass(10_000);
        RequireRefusal(clone);
        original.Start();
        stage.ComeToRest(60);

        Host late = Clone(stage, original, nodes + 1);
        foreach (Host host in stage.Hosts)
        {
            stage.World.Underlay.Cut(late.Index, host.Index);
        }

        late.Start();
        stage.Pass(30_000);
        stage.World.Underlay.HealCuts();
        stage.Pass(3000);
        RequireRefusal(late);
        stage.Run(original, Network, "after");
        stage.ComeToRest(60);
        Stage.Require(stage.Hosts.All(host => !Stage.Status(host).Standing.IsRetired), "R9", "a clone has stopped a member");
    }

    /// <summary>It is none of the world's hosts, so the checks at rest hold only if it has changed nothing there.</summary>
    private static Host Clone(Stage stage, Host original, int index)
    {
        Host clone = new(stage.World, index, stage.World.Random.Child($"clone {index}"));
        clone.BecomeCloneOf(original);
        return clone;
    }

    private static void RequireRefusal(Host clone)
    {
        Refused refused = Stage.Ask<Refused>(clone, new AttachContainer(Network, new EndpointId(1), "copy", "copy", [], null));
        Stage.Require(refused.Reason.Contains("it is a clone", StringComparison.Ordinal), "R9", $"the clone refuses for another reason: {refused.Reason}");
    }
}
