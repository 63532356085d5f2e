namespace MeshNet.Simulation.Scenarios;

/// <summary>A host joins a mesh that has run for long: it takes in the records of all others once, and from as few as it can.</summary>
internal static class Newcomer
{
    public const int Endpoints = 100_000;

    private const int Networks = 100;
    private const double BytesPerEndpointMax = 400;

    private static readonly TimeSpan Bound = TimeSpan.FromSeconds(5);

    public static void Play(int nodes, ulong seed, TextWriter output) => Play(Endpoints, nodes, seed, output);

    public static void Play(int endpoints, int nodes, ulong seed, TextWriter output)
    {
        Stage stage = new(nodes, seed);
        Host newcomer = stage.Hosts[^1];
        Host[] members = [.. stage.Hosts.SkipLast(1)];
        Acquaintance.Describe(stage.World);
        foreach (Host host in stage.Hosts)
        {
            // An engine would tell that it has no such containers.
            host.Engine.Crash();
        }

        int records = members.Sum(host => ManyEndpoints.Fill(host, endpoints / members.Length, Networks, stage.World.Random));
        Acquaintance.Introduce(members);
        Array.ForEach(members, host => host.Start());
        stage.Until(TimeSpan.FromMinutes(1), () => members.FirstOrDefault(host => !IsSynced(host)) is { } late ? $"{late.Name} is not synced" : null, stepMilliseconds: 1000);

        Cost cost = new();
        Traffic traffic = new(stage.World);
        newcomer.JoinsThrough = members[0];
        TimeSpan before = Environment.CpuUsage.TotalTime;
        newcomer.Start();
        TimeSpan even = stage.Until(Bound, stage.FindStranger, stepMilliseconds: 50);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"the newcomer has all {records} records after {even.TotalSeconds:F2} s, for which {traffic.Bytes / 1e6:F1} MB were sent "
            + $"and all hosts together worked for {(Environment.CpuUsage.TotalTime - before).TotalSeconds:F1} s; {cost.Describe()}"));
        double bytesMax = endpoints * BytesPerEndpointMax;
        Stage.Require(traffic.Bytes <= bytesMax, "newcomer", $"{traffic.Bytes / 1e6:F1} MB were sent, and may be {bytesMax / 1e6} MB at most");
    }

    private static bool IsSynced(Host host) => host.Parts is not null && Stage.Status(host) is { Synced: true };
}
