using Akka.Actor;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Simulation.Checks;
using static MeshNet.Simulation.Cluster.Placement;

namespace MeshNet.Simulation.Scenarios;

/// <summary>The only open host is lost, and is replaced as docs/operations/replace-a-server.md says.</summary>
internal static class LostServer
{
    public static void Play(int nodes, ulong seed, TextWriter output)
    {
        Placement[][] layouts =
        [
            [Cone(1)],
            [Firewall(1)],
            [Cone(1), Cone(1)],
            [Symmetric(1), .. Enumerable.Range(2, nodes - 2).Select(Cone)],
        ];
        foreach (Placement[] sites in layouts)
        {
            foreach (bool keepsAddress in (bool[])[false, true])
            {
                output.WriteLine($"{string.Join<Placement>(", ", sites)}; {(keepsAddress ? "same" : "new")} address");
                Replace(new NatMesh(sites.Length + 1, seed, [Open, .. sites]), keepsAddress);
            }
        }
    }

    /// <summary>Each site has locked the server out, and so has a key of its own.</summary>
    public static void PlayWithRivalKeys(int nodes, ulong seed, TextWriter output)
    {
        foreach (bool keepsAddress in (bool[])[false, true])
        {
            output.WriteLine($"{(keepsAddress ? "same" : "new")} address");
            Placement[] sites = [.. Enumerable.Range(1, nodes - 1).Select(host => Cone(Math.Min(host, 2)))];
            Replace(new NatMesh(nodes, seed++, [Open, .. sites]), keepsAddress, hasRivalKey: true);
        }
    }

    private static void Replace(NatMesh mesh, bool keepsAddress, bool hasRivalKey = false)
    {
        Stage stage = mesh.Stage;
        Host lost = mesh.Hosts[0];
        Host home = mesh.Hosts[1];
        RemoveNodes removal = new([lost.Name], AssertOff: true, Force: true);
        lost.Die();
        stage.Pass(20_000);
        Stage.Ask<NodesRemoved>(home, removal);
        stage.Pass(15_000);
        if (hasRivalKey)
        {
            Stage.Ask<NodesRemoved>(mesh.Hosts[2], removal);
            Stage.Ask<KeyReport>(home, RotateKey.Instance);
            stage.Pass(30_000);
        }

        Host server = new(stage.World, mesh.Hosts.Count, stage.World.Random.Child("server"), Open)
        {
            JoinsThrough = home,
        };
        stage.World.Hosts.Add(server);
        if (keepsAddress)
        {
            IPEndPoint address = lost.Address;
            lost.Move(Adapters.Addresses.Of(100, isPublic: true));
            server.Move(address);
        }

        server.Start();
        Call(stage, [home], server);
        StepFailure? join = stage.Await(server.Joining!);
        Stage.Require(join is null, "R26", $"the new server does not join: {join}");
        Stage.Require(!Stage.Members(server).Members[server.Id].IsOutboundOnly, "R26", "the new server is not open");
        Call(stage, [.. stage.World.Members.Except([home, server])], server);
        stage.Until(TimeSpan.FromSeconds(60), stage.FindStranger, stepMilliseconds: 500);
        Stage.Ask<NodesRemoved>(home, removal);
        stage.Run(server, NatMesh.Network, "edge");
        stage.ComeToRest(60);
        Flows flows = new(stage.World, stage.World.Live.Containers.Values.Select(live => live.Container));
        flows.Run(1000, step: 500);
        flows.RequireNoLoss("R26", "after the server was replaced");
    }

    /// <summary><c>meshnet join ADDRESS</c> on members.</summary>
    public static void Call(Stage stage, Host[] callers, Host server)
    {
        for (int second = 0; second < 15; second++)
        {
            stage.Pass(1000);
            foreach (Host caller in callers)
            {
                caller.Parts!.Membership.Tell(new TryAddress(server.Address), ActorRefs.NoSender);
            }
        }
    }
}
