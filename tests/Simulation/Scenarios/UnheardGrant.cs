using Akka.Actor;
using MeshNet.Simulation.Checks;

namespace MeshNet.Simulation.Scenarios;

/// <summary>
/// A host gives addresses to another while nobody else hears either of them, and loses its power for good. Its heir must not use them before the
/// other has been heard, however long that one is cut off (R20).
/// </summary>
internal static class UnheardGrant
{
    private const string Network = "demo";

    public static void Play(Stage stage, TextWriter output)
    {
        stage.Gather();
        Host donor = stage.Hosts[0];
        Host grantee = stage.Hosts[1];
        stage.CreateNetwork(donor, Network, "10.77.0.0/24");
        stage.ComeToRest(60);

        stage.Part([donor, grantee]);
        Container unheard = stage.Run(grantee, Network, "unheard");
        donor.Die();
        Host[] others = [.. stage.Hosts.Skip(2)];
        others[0].Parts!.Mesh.Tell(new RemoveNodes([donor.Id.ToString()], AssertOff: true), ActorRefs.NoSender);
        for (int seconds = 0; seconds < 30; seconds++)
        {
            stage.Pass(1000);
            Disks.CheckOwners(stage.World);
        }

        stage.World.Underlay.HealCuts();
        TimeSpan rest = stage.ComeToRest(60);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"{Ipv4.ToText(unheard.Address!.Value)} is one host's, {rest.TotalSeconds:F0} s after all heard each other again"));
    }
}
