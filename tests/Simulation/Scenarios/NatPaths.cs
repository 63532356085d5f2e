using MeshNet.Protocol.Membership;
using MeshNet.Simulation.Adapters;
using MeshNet.Simulation.Checks;
using static MeshNet.Simulation.Cluster.Placement;

namespace MeshNet.Simulation.Scenarios;

/// <summary>
/// What becomes of the containers' packets when paths change or fail (docs/internals/design/paths.md).
/// </summary>
internal static class NatPaths
{
    private const int TenMinutes = 600_000;

    public static void Change(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, Open, Open, Cone(1), Cone(2), Symmetric(3));
        mesh.Stage.World.Underlay.Weather = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromMilliseconds(15));
        Host puncher = mesh.Hosts[2];
        Step("hole punching is turned off", 5, () => Set(puncher, network => network.Punches = false));
        Step("hole punching is turned on", 20, () => Set(puncher, network => network.Punches = true));
        Step("a relay declines", 8, () => Set(mesh.RelayOf(puncher, mesh.Hosts[4]), network => network.Relays = false));
        foreach (Host host in new[] { mesh.RelayOf(puncher, mesh.Hosts[4]), puncher, mesh.Hosts[4] })
        {
            Step($"the daemon of {host.Name} is killed, and starts after 35 s", 45, () =>
            {
                host.Crash();
                mesh.Stage.World.Loop.Schedule(TimeSpan.FromSeconds(35), host.Start);
            });
        }

        void Step(string what, int seconds, Action act)
        {
            Flows flows = mesh.NewFlows();
            flows.Run(100, step: 20);
            act();
            flows.Run(seconds * 1000, step: 20);
            mesh.Stage.Pass(100);
            flows.RequireNoLoss("I3", $"when {what}");
            mesh.RequireBestPaths($"{seconds} s after {what}");
            output.WriteLine($"no packet is lost when {what}");
        }
    }

    public static void Heal(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, Open, Open, Cone(1), Cone(1), Cone(2), Symmetric(3));
        foreach (Site site in new[] { mesh.Hosts[2], mesh.Hosts[5] }.Select(host => host.Network.Site!))
        {
            site.ChangePublicAddress();
            mesh.RequireHealing(5, $"a {site.Router} NAT gets another public address", output);
            mesh.Stage.ComeToRest(30);
            site.ForgetMappings();
            mesh.RequireHealing(5, $"a {site.Router} NAT forgets its mappings", output);
            mesh.Stage.ComeToRest(30);
        }

        mesh.RelayOf(mesh.Hosts[2], mesh.Hosts[5]).LosePower();
        mesh.RequireHealing(10, "a relay loses power", output);
    }

    /// <summary>A host leaves its neighbour for a mobile network, and returns while its daemon is down.</summary>
    public static void Roam(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, Open, Cone(1), Cone(1), Cone(2));
        (Underlay underlay, Host roamer) = (mesh.Stage.World.Underlay, mesh.Hosts[2]);
        roamer.Network.MoveTo(underlay.Sites[3] = new(3, Router.Symmetric));
        roamer.TellAddress();
        mesh.RequireHealing(5, "the default route moves to a mobile network", output);
        mesh.Stage.ComeToRest(60);

        roamer.Crash();
        roamer.Network.MoveTo(underlay.Sites[1]);
        roamer.Start();
        mesh.RequireHealing(5, "the daemon starts on its first LAN again", output);
        mesh.Stage.ComeToRest(60);
    }

    public static void Idle(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, Open, Cone(1), Firewall(2), Symmetric(3));
        Wait("ten idle minutes");
        mesh.Hosts.ToList().ForEach(host => host.Crash());
        Wait("ten more without any daemon");

        void Wait(string what)
        {
            mesh.Stage.Pass(TenMinutes);
            Flows flows = mesh.NewFlows();
            flows.Run(100, step: 100);
            flows.RequireNoLoss("R26", $"after {what}");
            output.WriteLine($"the first packets arrive after {what}");
        }
    }

    /// <summary>The measured host is alone behind its NAT. Of ten peers, two are open and one is behind a symmetric NAT.</summary>
    public static void IdleTraffic(int nodes, ulong seed, TextWriter output)
    {
        Require(new(2, seed, Open, Cone(1)), host: 1, bytesMax: 350);
        IEnumerable<Placement> others = Enumerable.Range(3, nodes - 4).Select(Cone);
        Require(new(nodes, seed, [Open, Open, Cone(1), Symmetric(2), .. others]), host: 2, bytesMax: 1200);

        void Require(NatMesh mesh, int host, int bytesMax)
        {
            // A whole period of the rarest probe.
            const int Seconds = 180;
            mesh.NewFlows().Run(1000, step: 100);
            mesh.Stage.Pass(60_000);
            long before = mesh.Hosts[host].Network.WireBytes;
            mesh.Stage.Pass(Seconds * 1000);
            long rate = (mesh.Hosts[host].Network.WireBytes - before) / Seconds;
            string text = $"an idle host behind NAT in a mesh of {mesh.Hosts.Count} sends and receives {rate} bytes a second";
            output.WriteLine(text);
            Stage.Require(rate <= bytesMax, "R26", text);
        }
    }

    /// <summary>Hosts of a quiet mesh are killed at several points between two heartbeats.</summary>
    public static void QuietDeaths(int nodes, ulong seed, TextWriter output)
    {
        NatMesh pair = new(2, seed, Open, Cone(1));
        Require(pair, "the host behind NAT of a pair", () => [pair.Hosts[1]]);
        Require(pair, "the open host of a pair", () => [pair.Hosts[0]]);
        NatMesh mesh = new(nodes, seed, [Open, Open, Open, .. Enumerable.Range(1, nodes - 3).Select(Cone)]);
        Host home = mesh.Hosts[3];
        Require(mesh, "a host behind NAT", () => [home]);
        Require(mesh, "an open host", () => [mesh.Hosts.First(host => !IsRelay(host))]);
        Require(mesh, "a host and its relay", () => [home, mesh.Hosts.First(IsRelay)], secondsMax: 7);

        // Hosts behind NAT that lose both relays can confirm nothing for a while, with or without heartbeats.
        mesh = new(nodes, seed, [.. Enumerable.Repeat(Open, nodes - 1), Cone(1)]);
        home = mesh.Hosts[^1];
        Require(mesh, "a host and both its relays", () => [home, .. mesh.Hosts.Where(IsRelay)], secondsMax: 6.5);

        bool IsRelay(Host host) => Stage.Members(home).Members[home.Id].Reach.Relays.Contains(host.Id);

        void Require(NatMesh mesh, string who, Func<Host[]> choose, double secondsMax = 5.2)
        {
            const int Rounds = 3;
            List<double> times = [];
            for (int round = 0; round < Rounds; round++)
            {
                mesh.Stage.Pass(30_000 + (round * 1000 / Rounds));
                Host[] victims = choose();
                Array.ForEach(victims, victim => victim.Crash());
                times.Add(mesh.Stage.Until(TimeSpan.FromSeconds(60), () => FindUnaware(victims), 50).TotalSeconds);
                Array.ForEach(victims, victim => victim.Start());
            }

            string text = string.Create(
                CultureInfo.InvariantCulture,
                $"the death of {who} is known to all in {times.Average():F1} s, and in {times.Max():F1} s at most");
            output.WriteLine(text);
            Stage.Require(times.Max() <= secondsMax, "R26", text);

            string? FindUnaware(Host[] victims) => mesh.Hosts.Except(victims)
                .Where(host => victims.Any(one => Stage.Members(host).Members[one.Id].Status != MemberStatus.Dead))
                .Select(host => $"{host.Name} does not know of the death of {who}")
                .FirstOrDefault();
        }
    }

    public static void BadWan(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, Open, Open, Cone(1), Cone(2), Symmetric(3));
        mesh.Stage.World.Underlay.Weather = Weather.BadWan;
        Flows flows = mesh.NewFlows();
        for (int passed = 0; passed < TenMinutes; passed += 200)
        {
            flows.Run(200, step: 200);
            Member? dead = mesh.Hosts.SelectMany(host => Stage.Members(host).Members.Values).FirstOrDefault(member => member.Status == MemberStatus.Dead);
            Stage.Require(dead is null, "R26", $"{dead?.Name} is declared dead after {passed / 1000} s");
        }

        long suspicions = mesh.Hosts.Max(host => host.Ask<SwimStatus>(host.Parts!.Membership, new GetMembershipStatus()).Suspicions);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"in ten minutes: {suspicions} suspicions, no death, and at most {flows.LongestGap.Time.TotalSeconds:F1} s between two packets"));
        Stage.Require(flows.LongestGap.Time < TimeSpan.FromSeconds(5), "R26", $"the path {flows.LongestGap.Pair} was down");
    }

    public static void FailOver(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, Open, TwoAddresses, TwoAddresses);
        mesh.Hosts[1].Network.IsLanDown = true;
        mesh.RequireHealing(10, "the private LAN fails", output);
        mesh.RequireBestPaths("without the private LAN");
        mesh.Hosts[1].Network.IsLanDown = false;
        Flows flows = mesh.NewFlows();
        flows.Run(25_000, step: 20);
        flows.RequireNoLoss("R26", "on the way back to the private LAN");
        mesh.RequireBestPaths("with the private LAN back");
    }

    private static void Set(Host host, Action<HostNetwork> change)
    {
        change(host.Network);
        host.TellAddress();
    }

    /// <summary>Only the device knows which peers are relayed, so it must not be written before it was read.</summary>
    public static void FailReads(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, Open, Symmetric(1), Symmetric(2));
        Host host = mesh.Hosts[1];
        Flows flows = mesh.NewFlows();
        host.Crash();
        host.Network.Tunnel.UnreadableUntil = mesh.Stage.World.Now + TimeSpan.FromSeconds(2);
        host.Start();
        flows.Run(15_000, step: 250);
        flows.RequireNoLoss("I3", "after a failed read of the WireGuard device");
        output.WriteLine($"all is at rest after {mesh.Stage.ComeToRest(60).TotalSeconds:F0} s more");
    }
}
