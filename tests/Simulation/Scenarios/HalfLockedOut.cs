namespace MeshNet.Simulation.Scenarios;

/// <summary>Half of the voters or more are locked out while they are away, so that no majority can return.</summary>
internal static class HalfLockedOut
{
    public static void Play(int nodes, ulong seed, TextWriter output)
    {
        foreach (bool areOff in (bool[])[true, false])
        {
            output.WriteLine(areOff ? "their daemons are down" : "they are behind a partition");
            Play(new Stage(nodes, seed), areOff);
        }
    }

    private static void Play(Stage stage, bool areOff)
    {
        stage.Gather();
        stage.ComeToRest(60);
        Host author = stage.Hosts[0];
        Host[] away = [.. stage.Hosts.Skip(stage.Hosts.Count / 2)];
        stage.Part(away);
        Array.ForEach(areOff ? away : [], host => host.Crash());
        foreach (Host host in away)
        {
            stage.Pass(15_000);
            object? failure = stage.Await(author.Remove(new([host.Name], AssertOff: false, Force: true)));
            Stage.Require(failure is null, "service", $"{host.Name} is not locked out: {failure}");
        }

        stage.Pass(15_000);
        stage.World.Underlay.HealCuts();
        Array.ForEach(away, host => host.Start());
        stage.Pass(60_000);
        foreach (Host host in away)
        {
            bool isReady = Stage.Status(host).Standing.Phase == HostPhase.Member;
            Stage.Require(!isReady, "I10", $"{host.Name} is locked out, and says that it is ready");
        }

        Stage.Require(stage.FollowRemedies(author), "R19", "no voter is left");
        stage.ComeToRest(60);
    }
}
