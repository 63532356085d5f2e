namespace MeshNet.Actors.Tests.Docker;

public sealed class ReconnectionTests : EngineTestKit
{
    [Fact]
    public void After_a_rejoin_running_containers_are_connected_again_eight_at_once()
    {
        const string Containers = "0123456789";
        string network = Mesh.EngineId('a');
        View = Mesh.Empty.With(Mesh.Network(Mesh.Net(7), "demo")).Bound(network, Mesh.Net(7)) with
        {
            Rejoin = RejoinStage.Pending,
        };
        EngineAttachment[] attachments =
            [.. Containers.Select(one => new EngineAttachment(new(one, 64), Mesh.EngineId(one), $"web{one}", ""))];
        Engine.Networks.Add(Mesh.Engine(network, "demo", Mesh.Net(7)) with { Attachments = [.. attachments] });
        foreach (char one in Containers)
        {
            Engine.Containers.Add(Mesh.Container(one, $"web{one}", mode: "demo"));
            Engine.Details[Mesh.EngineId(one)] = Mesh.Details(one, $"web{one}");
            Engine.Configs[Mesh.EngineId(one)] = new($"web{one}", Running: true, "", [new("demo", [])]);
            Engine.Hold($"connect {one}");
        }

        StartTracker();
        Start();
        Advance(TimeSpan.FromSeconds(5));

        Assert.Equal(8, Engine.Calls.Count(call => call.StartsWith("connect ", StringComparison.Ordinal)));
    }
}
