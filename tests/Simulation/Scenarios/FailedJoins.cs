namespace MeshNet.Simulation.Scenarios;

/// <summary>Joins that must fail, and one that must not: the mesh ends with just one more member and voter.</summary>
internal static class FailedJoins
{
    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(40);

    /// <summary>Between neighbours a millisecond apart: the contact has connected back, and has not yet got the request.</summary>
    private static readonly TimeSpan BetweenCheckAndAnswer = TimeSpan.FromMicroseconds(3500);

    public static void Play(int nodes, ulong seed, TextWriter output)
    {
        Stage stage = new(nodes, seed);
        stage.Gather();
        stage.ComeToRest(60);
        Host contact = stage.Hosts[0];
        Host[] joiners = [.. Enumerable.Range(nodes, 4).Select(index =>
            new Host(stage.World, index, stage.World.Random.Child($"joiner {index}")) { JoinsThrough = contact })];
        (Host one, Host other, Host deaf, Host sound) = (joiners[0], joiners[1], joiners[2], joiners[3]);

        (one.JoinsThrough, other.JoinsThrough) = (other, one);
        stage.World.Loop.Schedule(BetweenCheckAndAnswer, () => stage.Hosts.ToList().ForEach(host => stage.World.Underlay.Cut(host.Index, deaf.Index)));
        Array.ForEach([one, other, deaf], joiner => joiner.Start());
        stage.Pass(4000);
        Stage.Require(Stage.Members(one).Members.Count + Stage.Members(other).Members.Count == 2, "join", "two joiners have admitted each other");
        Stage.Require(Stage.Members(contact).Members.ContainsKey(deaf.Id), "join", "the contact has not heard the deaf joiner");
        Array.ForEach([one, other, deaf], joiner => joiner.LosePower());
        TimeSpan gone = stage.Until(Bound, () => stage.Hosts.FirstOrDefault(host => Stage.Members(host).Members[deaf.Id].Status != MemberStatus.Left) is { } host
            ? $"{host.Name} still waits for a host whose join failed"
            : null);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"nobody waits for a joiner {gone.TotalSeconds:F0} s after it died"));

        stage.World.Hosts.Add(sound);
        sound.Start();
        stage.Until(Bound, stage.FindStranger);
        stage.ComeToRest(60);
        stage.Until(Bound, () => Stage.Ask<EpochReport>(contact, GetEpoch.Instance).Voters.Count is int voters && voters != nodes + 1 ? $"there are {voters} voters" : null);
    }
}
