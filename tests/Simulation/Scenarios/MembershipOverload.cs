using MeshNet.Protocol.Tests.Membership;

namespace MeshNet.Simulation.Scenarios;

/// <summary>The faults of <see cref="Overload"/> for membership without actors, which has room for more hosts. Each host has its own CPU.</summary>
internal static class MembershipOverload
{
    public const double Share = 0.1;

    /// <summary>Less than membership needs at rest.</summary>
    private const double ShareBesideHog = 0.0005;

    /// <summary>At rest a host sends four datagrams a second.</summary>
    private const double RestDatagramsMax = 6;

    public static void Play(int nodes, ulong seed, TextWriter output)
    {
        Cost cost = new();
        SwimCluster cluster = new(seed) { SkipsCodec = true, Cost = message => MessageCosts.Of(message) / Share };
        Survive(cluster, output, "joins, eight at a time", () => JoinAll(cluster, nodes));
        Survive(cluster, output, "a third stand still for 8 s", () =>
        {
            cluster.Nodes.Where((_, index) => index % 3 == 2).ToList().ForEach(node => node.Stall(Overload.PauseTime));
            cluster.RunFor(Overload.PauseTime);
        });
        Survive(cluster, output, "a CPU hog for 60 s", () =>
        {
            cluster.Cost = message => MessageCosts.Of(message) / ShareBesideHog;
            cluster.RunFor(Overload.HogTime);
            cluster.Cost = message => MessageCosts.Of(message) / Share;
        });
        Survive(cluster, output, "all restart at once", () =>
        {
            cluster.Nodes.ForEach(node => node.Crash());
            cluster.Nodes.ForEach(node => node.Start());
        });
        output.WriteLine(cost.Describe());
    }

    private static void JoinAll(SwimCluster cluster, int nodes)
    {
        cluster.Add().Start();
        while (cluster.Nodes.Count < nodes)
        {
            List<SwimNode> joiners = [.. Enumerable.Range(0, Math.Min(Overload.JoinsAtOnce, nodes - cluster.Nodes.Count)).Select(_ => cluster.Add())];
            joiners.ForEach(node => node.Start());
            joiners.ForEach(node => node.Do(swim => swim.Join(cluster.Now, cluster.Nodes[0].Address)));
            bool HaveJoined() => joiners.All(node => node.Events.OfType<MembershipEvent.JoinSucceeded>().Any());
            Stage.Require(cluster.RunUntil(HaveJoined, cluster.Options.JoinTimeout), "overload", $"one of the joins up to {joiners[^1]} failed");
        }
    }

    private static void Survive(SwimCluster cluster, TextWriter output, string name, Action fault)
    {
        cluster.Nodes.ForEach(node => node.Events.Clear());
        (TimeSpan begin, long before) = (cluster.Now, cluster.Nodes.Sum(node => node.DatagramsSent));
        fault();
        TimeSpan end = cluster.Now;
        while (FindUnrest(cluster) is { } unrest)
        {
            Stage.Require(cluster.Now - end < Overload.RecoveryMax, "overload", $"{Overload.RecoveryMax.TotalSeconds} s after {name}: {unrest}");
        }

        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture,
            $"{name}: took {(end - begin).TotalSeconds:F0} s, whole and at rest {(cluster.Now - end).TotalSeconds:F0} s later, "
            + $"for {(cluster.Nodes.Sum(node => node.DatagramsSent) - before) / cluster.Nodes.Count} datagrams from each host"));
    }

    private static string? FindUnrest(SwimCluster cluster)
    {
        long before = cluster.Nodes.Sum(node => node.DatagramsSent);
        cluster.RunFor(Overload.Look);
        double rate = (cluster.Nodes.Sum(node => node.DatagramsSent) - before) / Overload.Look.TotalSeconds / cluster.Nodes.Count;
        return rate > RestDatagramsMax ? string.Create(CultureInfo.InvariantCulture, $"each host sends {rate:F0} datagrams a second")
            : cluster.Nodes.Find(node => node.View.Members.Values.Count(member => member.Status == MemberStatus.Alive) < cluster.Nodes.Count) is { } node
                ? $"{node} does not see all alive"
            : null;
    }
}
