using Akka.Actor;
using MeshNet.Actors.Gossip;
using MeshNet.Protocol.Paths;
using MeshNet.Simulation.Adapters;
using MeshNet.Simulation.Checks;
using MeshNet.Simulation.Coincidences;
using MeshNet.Simulation.Sabotages;
using static MeshNet.Simulation.Cluster.Placement;

namespace MeshNet.Simulation.Scenarios;

/// <summary>Hosts that were joined at public addresses, and share private networks (I12).</summary>
internal static class PrivatePaths
{
    private const int Step = 20;

    public static void Find(int nodes, ulong seed, TextWriter output)
    {
        World world = new(seed, nodes, Broken.None, new() { Places = Places(nodes) });
        HostNetwork one = world.Hosts[1].Network;
        one.IsLanDown = true;
        NatMesh mesh = new(new Stage(world));

        one.IsLanDown = false;
        Watch("the provider's network comes up", gapMax: 0.1);
        mesh.RequireBestPaths("with the provider's network");

        for (int seconds = 2; seconds <= 10; seconds += 2)
        {
            one.IsLanDown = true;
            mesh.NewFlows().Run(seconds * 1000, Step);
            one.IsLanDown = false;
            mesh.NewFlows().Run(30_000, Step);
            mesh.RequireBestPaths($"after it failed for {seconds} s");
        }

        one.IsLanDown = true;
        Watch("it fails", gapMax: 10);
        mesh.RequireBestPaths("without the provider's network");

        CloseWireGuardOnLan(mesh, true);
        one.IsLanDown = false;
        Watch("it returns with WireGuard's port closed", gapMax: 1.5);

        void Watch(string what, double gapMax)
        {
            Flows flows = mesh.NewFlows();
            for (int passed = 0; passed < 40_000; passed += Step)
            {
                flows.Run(Step, Step);
                RequireNoneClear(mesh.Hosts, $"when {what}");
            }

            RequireGap(flows, gapMax, $"when {what}", output);
        }
    }

    /// <summary>The mesh is one that 0.2.0 founded, so its public paths are in clear too.</summary>
    public static void Upgrade(int nodes, ulong seed, TextWriter output)
    {
        World world = new(seed, nodes, Broken.None, new() { Places = Places(nodes), StartsInClear = true });
        NatMesh mesh = new(new Stage(world));
        (Host walled, HostNetwork neighbour) = (mesh.Hosts[2], mesh.Hosts[1].Network);
        CloseWireGuardOnLan(mesh, true);

        Flows flows = mesh.NewFlows();
        foreach (Host[] hosts in mesh.Hosts.Reverse().Chunk(2))
        {
            Array.ForEach(hosts, Inherit);
            flows.Run(200, Step);
            Array.ForEach(hosts, Restart);
            flows.Run(15_000, Step);
        }

        Restart(walled);
        flows.Run(15_000, Step);
        bool isKept = KernelChecks.ClearPeers(walled).Contains(neighbour.LanAddress);
        Stage.Require(isKept, "R26", "a working path was given up");
        RequireNoneClear([mesh.Hosts[0], .. mesh.Hosts.Skip(3)], "although its tunnels answer");
        Stage.Require(PrivacyProblems.Of(Stage.View(walled)).Count() == 1, "I10", "the path in clear is not reported");

        CloseWireGuardOnLan(mesh, false);
        flows.Run(15_000, Step);
        RequireGap(flows, 0.1, "during the upgrade", output);
        RequireNoneClear(mesh.Hosts, "after all tunnels have answered");
        mesh.RequireBestPaths("after the upgrade");

        CloseWireGuardOnLan(mesh, true);
        Restart(walled);
        flows.Run(30_000, Step);
        RequireNoneClear(mesh.Hosts, "after its tunnel has failed");

        static void Restart(Host host)
        {
            host.Crash();
            host.Start();
        }
    }

    /// <summary>Publishes what 0.7.0 does at its first start: the paths in clear, and then the node record.</summary>
    private static void Inherit(Host host)
    {
        MeshView view = Stage.View(host);
        HostPaths paths = new(view);
        IEnumerable<InheritedPath> clear =
            from peer in view.Nodes.Keys
            where peer != host.Id && paths.IsPlain(host.Id, peer)
            from own in new[] { paths.LinkBetween(host.Id, peer)?.Local, paths.AddressOf(host.Id, peer) }
            where own is not null
            select new InheritedPath(peer, own);
        host.IsUpgraded = true;
        host.Parts!.Mesh.Tell(new DescribeInheritedPaths([.. clear.Distinct()]), ActorRefs.NoSender);
        host.Parts.Mesh.Tell(new DescribeHost(host.Record), ActorRefs.NoSender);
    }

    private static ImmutableArray<Placement> Places(int nodes) =>
        [Open, TwoAddresses, TwoAddresses, Cone(1), Cone(1), .. Enumerable.Repeat(Open, nodes - 5)];

    private static void CloseWireGuardOnLan(NatMesh mesh, bool isClosed)
    {
        mesh.Hosts[1].Network.DropsWireGuardOnLan = isClosed;
        mesh.Hosts[2].Network.DropsWireGuardOnLan = isClosed;
    }

    private static void RequireNoneClear(IEnumerable<Host> hosts, string when)
    {
        foreach (Host host in hosts)
        {
            IPAddress? peer = KernelChecks.ClearPeers(host).FirstOrDefault();
            Stage.Require(peer is null, "I12", $"{host.Name} has a path in clear to {peer} {when}");
        }
    }

    private static void RequireGap(Flows flows, double secondsMax, string when, TextWriter output)
    {
        (TimeSpan gap, string pair) = flows.LongestGap;
        string text = string.Create(
            CultureInfo.InvariantCulture, $"{when}, traffic stops for {gap.TotalSeconds:F2} s at most, {pair}");
        output.WriteLine(text);
        Stage.Require(gap.TotalSeconds <= secondsMax, "R26", text);
    }
}
