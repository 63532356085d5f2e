using Akka.Actor;

namespace MeshNet.Simulation.Scenarios;

/// <summary>
/// A host is cut off until it is declared dead. Its container leaves a shared name and keeps its FDB entry (I2), and another host takes its
/// container's name over. Then it returns, and the name is taken over back and forth.
/// </summary>
internal static class DeadHostNames
{
    private const string Network = "demo";

    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(60);

    public static void Play(int nodes, ulong seed, TextWriter output)
    {
        Stage stage = new(nodes, seed);
        stage.Gather();
        (Host asker, Host dead, Host spare) = (stage.Hosts[0], stage.Hosts[1], stage.Hosts[2]);
        stage.CreateNetwork(asker, Network, "10.77.0.0/24");
        Container client = stage.Run(asker, Network, "client");
        Container lost = Serve(stage, dead, "api1");
        Container left = Serve(stage, spare, "api2");
        Answers(stage, asker, client, "api", lost, left);

        stage.Part([dead]);
        TimeSpan took = Answers(stage, asker, client, "api", left);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"api is without {dead.Name}'s container {took.TotalSeconds:F1} s after the cut"));
        Answers(stage, asker, client, "api1", lost);
        string? missing = Stage.FindMissingEntry(asker, Stage.View(asker).Networks.Keys.Single(), lost.Address!.Value, lost.Endpoint, dead);
        Stage.Require(missing is null, "I2", missing ?? "");
        stage.World.Underlay.HealCuts();
        Answers(stage, asker, client, "api", lost, left);

        Container holder = stage.Run(dead, Network, "db");
        for (int round = 0; round < 6; round++, (dead, spare) = (spare, dead))
        {
            holder = FailOver(stage, asker, client, (dead, holder), spare);
        }

        stage.ComeToRest(60);
    }

    private static Container FailOver(Stage stage, Host asker, Container client, (Host Host, Container Container) former, Host spare)
    {
        stage.Until(Bound, stage.FindStranger);
        stage.Part([former.Host]);
        stage.Until(Bound, () => Endpoint(spare, former.Container).IsOnDeadHost ? null : $"{spare.Name} does not hold {former.Host.Name} for dead");
        Container successor = stage.Run(spare, Network, "db");
        Answers(stage, asker, client, "db", successor);

        stage.World.Underlay.HealCuts();
        stage.Until(Bound, stage.FindStranger);
        Stage.Require(stage.Hosts.All(host => Endpoint(host, former.Container).NameLoses), "R16", "the name has gone back to the host that returned");
        Stage.Require(
            Stage.View(former.Host).Conflicts.Any(conflict => conflict.Message.Contains("container db ", StringComparison.Ordinal)),
            "R16",
            $"{former.Host.Name} does not report the conflict");
        stage.Remove(former.Host, former.Container);
        return successor;
    }

    private static EndpointView Endpoint(Host at, Container container) => Stage.View(at).Networks.Values.Single().Endpoints[container.Endpoint];

    private static Container Serve(Stage stage, Host host, string name)
    {
        Container container = stage.Run(host, Network, name);
        stage.ComeToRest(60);
        host.Parts!.Mesh.Tell(new DescribeEndpoint(container.Endpoint, name, container.Id, ["api"], EndpointHealth.None), ActorRefs.NoSender);
        return container;
    }

    private static TimeSpan Answers(Stage stage, Host host, Container client, string name, params Container[] expected) => stage.Until(Bound, () =>
        host.Names.ResolveAll(client.SandboxPath, name) is var found && found.Order().SequenceEqual(expected.Select(container => container.Address!.Value).Order())
            ? null
            : $"{name} is {string.Join(", ", found.Select(Ipv4.ToText))} on {host.Name}");
}
