using Akka.Actor;
using MeshNet.Simulation.Checks;
using static MeshNet.Simulation.Cluster.Placement;

namespace MeshNet.Simulation.Scenarios;

/// <summary>Hosts that come to a mesh with sites.</summary>
internal static class NatJoins
{
    private const int Endpoints = 20_000;
    private const int Networks = 10;

    /// <summary>The hosts of one LAN take themselves for open, until a host on the internet joins through a forwarded port.</summary>
    public static void PublicHost(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, [.. Enumerable.Repeat(Cone(1), nodes)]);
        (Stage stage, Host contact) = (mesh.Stage, mesh.Hosts[0]);
        contact.Network.Site!.Forwarded = contact.Network;
        Host joiner = new(stage.World, nodes, stage.World.Random.Child("joiner"), Open) { JoinsThrough = contact };
        Flows flows = mesh.NewFlows();
        stage.World.Hosts.Add(joiner);
        joiner.Start();
        flows.Run(30_000, step: 20);
        flows.RequireNoLoss("I3", "on the LAN while its hosts found out that they are behind NAT");
        Stage.Require(stage.FindStranger() is null, "R26", $"30 s after the join {stage.FindStranger()}");
        mesh.RequireBestPaths("30 s after the join");
        stage.Run(joiner, NatMesh.Network, "public");
        output.WriteLine($"all is at rest after {stage.ComeToRest(60).TotalSeconds:F0} s more");
        flows = new(stage.World, stage.World.Live.Containers.Values.Select(live => live.Container));
        flows.Run(100, step: 100);
        flows.RequireNoLoss("R26", "at rest");
    }

    public static void Ipv6Host(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, DualStack, DualStack, Ipv6Only, Open, Cone(1));
        mesh.RequireBestPaths("at rest");
        mesh.RequireHealing(1, "the join", output);
        mesh.Hosts[2].Crash();
        mesh.Hosts[2].Start();
        mesh.RequireHealing(1, "the daemon of the IPv6 host restarts", output);
        mesh.RelayOf(mesh.Hosts[2], mesh.Hosts[3]).LosePower();
        mesh.RequireHealing(10, "its relay loses power", output);
    }

    /// <summary>Hosts behind NAT cannot be told the new address. Each finds it in DNS, and calls it every 5 s as its daemon does.</summary>
    public static void OpenHostMoves(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, Open, Cone(1), Cone(2), Symmetric(3));
        Host open = mesh.Hosts[0];
        foreach ((int round, int dnsDelay) in ((int[])[1, 120]).Index())
        {
            open.Move(Adapters.Addresses.Of(100 + round, isPublic: true));
            mesh.Stage.Pass(dnsDelay * 1000);
            foreach (Host host in mesh.Hosts.Skip(1))
            {
                foreach (int after in (int[])[0, 5, 10])
                {
                    mesh.Stage.World.Loop.Schedule(TimeSpan.FromSeconds(after), () => host.Parts!.Membership.Tell(new TryAddress(open.Address), ActorRefs.NoSender));
                }
            }

            mesh.RequireHealing(25, $"DNS has the new address {dnsDelay} s late", output);
            mesh.Stage.ComeToRest(60);
        }
    }

    /// <summary>The router has no NAT loopback, so the neighbour never reaches the address that the server advertises.</summary>
    public static void ForwardedServer(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, Forwarded(1), Cone(1), Open, Symmetric(2));
        mesh.RequireHealing(1, "the joins", output);
        foreach (Host host in mesh.Hosts.Take(2))
        {
            host.Crash();
            host.Start();
            mesh.RequireHealing(1, $"the daemon of {host.Name} restarts", output);
            mesh.Stage.ComeToRest(60);
        }

        (Host server, Host neighbour, Host open) = (mesh.Hosts[0], mesh.Hosts[1], mesh.Hosts[2]);
        server.Network.Site!.ForgetMappings();
        server.Network.Site.Leave(mesh.Stage.World.Now, neighbour.Address, open.Address, isStream: false);
        mesh.RequireHealing(5, "the router restarts, and the neighbour takes the gossip port's mapping", output);
        mesh.Stage.CreateNetwork(server, "later", "10.78.0.0/30");
        mesh.Stage.Run(open, "later", "asker");
    }

    /// <summary>A silent contact may be of an earlier version, so the joiner sends its request, which says that it is open.</summary>
    public static void LateAnswer(int nodes, ulong seed, TextWriter output)
    {
        Stage stage = new(seed, [.. Enumerable.Range(0, nodes).Select(host => host == 0 ? Open : host == 1 ? Cone(1) : Firewall(host))]);
        Host contact = stage.Hosts[0];
        stage.Hosts.ToList().ForEach(host => stage.World.Underlay.Cut(contact.Index, host.Index));
        stage.GatherAtOnce();
        stage.Pass(1500);
        Stage.Require(Stage.Members(contact).Members.Count == 1, "R26", "a host was admitted before it knew whether it is open");
        stage.World.Underlay.HealCuts();
        output.WriteLine($"all is at rest {stage.ComeToRest(60).TotalSeconds:F0} s after the first answer");
    }

    /// <summary>Megabytes reach a host behind NAT in bad weather, although the host that it joins through loses power meanwhile.</summary>
    public static void LargeState(int nodes, ulong seed, TextWriter output)
    {
        Stage stage = new(seed, [.. Enumerable.Repeat(Open, nodes - 2), Cone(1), Symmetric(2)]);
        (Host[] members, Host owner, Host newcomer) = ([.. stage.Hosts.SkipLast(1)], stage.Hosts[2], stage.Hosts[^1]);
        Acquaintance.Describe(stage.World);

        // Their owner stays off: it would find that it has no such containers.
        int records = members.Sum(host => ManyEndpoints.Fill(host, host == owner ? Endpoints : 0, Networks, stage.World.Random));
        Acquaintance.Introduce(members);
        Array.ForEach([.. members.Where(host => host != owner)], host => host.Start());
        stage.Pass(20_000);

        stage.World.Underlay.Weather = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(30), Lost: 20);
        newcomer.JoinsThrough = members[0];
        newcomer.Start();
        TimeSpan taken = stage.Until(TimeSpan.FromSeconds(30), () => newcomer.Network.BytesReceived < 500_000 ? "the transfer has not begun" : null);
        members[0].LosePower();
        taken += stage.Until(TimeSpan.FromSeconds(90), () => newcomer.Parts is null || Stage.Status(newcomer).Records < records ? "the newcomer lacks records" : null, 250);
        output.WriteLine(string.Create(
            CultureInfo.InvariantCulture, $"the newcomer has {records} records after {taken.TotalSeconds:F1} s, and has received {newcomer.Network.BytesReceived / 1e6:F1} MB"));
    }

    /// <summary>Copies of a host behind NAT boot behind its public address, in another site, and on the internet (R9).</summary>
    public static void Clones(int nodes, ulong seed, TextWriter output)
    {
        NatMesh mesh = new(nodes, seed, Open, Cone(1), Cone(2), Cone(2));
        (Stage stage, Host original) = (mesh.Stage, mesh.Hosts[3]);
        foreach ((int number, Placement place) in new[] { Cone(2), Symmetric(3), Open }.Index())
        {
            Host clone = new(stage.World, nodes + number, stage.World.Random.Child($"clone {number}"), place);
            clone.BecomeCloneOf(original);
            Flows flows = mesh.NewFlows();
            clone.Start();
            flows.Run(10_000, step: 100);
            Stage.Require(Stage.Members(clone).Identity == IdentityState.Clone, "R9", $"the clone at {place} is {Stage.Members(clone).Identity}");
            flows.RequireNoLoss("R9", $"beside the clone at {place}");
            stage.Run(original, NatMesh.Network, $"beside{number}");
            stage.ComeToRest(30);
            Stage.Require(stage.Hosts.All(host => !Stage.Status(host).Standing.IsRetired), "R9", $"the clone at {place} has stopped a member");
            output.WriteLine($"the clone at {place} stops, and the original goes on");
            clone.LosePower();
        }

        // At the original's private address, a copy looks like a restart, so either may be the one that stops.
        Host twin = new(stage.World, nodes + 3, stage.World.Random.Child("twin"), Cone(4));
        twin.BecomeCloneOf(mesh.Hosts[1]);
        twin.Start();
        TimeSpan both = stage.Until(
            TimeSpan.FromSeconds(20),
            () => new[] { twin, mesh.Hosts[1] }.Any(host => host.Parts is not null && Stage.Members(host).Quarantine is not null) ? null : "two machines run under one id");
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"of two with one id and one private address in two sites, one stops after {both.TotalSeconds:F1} s"));
    }
}
