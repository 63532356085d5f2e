using MeshNet.Actors.Health;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Mesh;
using MeshNet.Simulation.Adapters;
using MeshNet.Simulation.Checks;
using static MeshNet.Simulation.Cluster.Placement;

namespace MeshNet.Simulation.Scenarios;

/// <summary>Restores and clones that rejoin under a new id (R9). The seed draws the faults.</summary>
internal static class RestoredHost
{
    internal const string Network = "demo";
    private const uint Fixed = 0x0A4D00C8;
    internal const int NewAddress = 9_000;
    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);

    /// <summary>Much less than it takes to find a host dead.</summary>
    private static readonly TimeSpan s_atOnce = TimeSpan.FromSeconds(1);

    public static void Play(int nodes, ulong seed, TextWriter output)
    {
        (Stage stage, Host host) = BackUp(nodes, seed);
        Host other = stage.Hosts[0] == host ? stage.Hosts[1] : stage.Hosts[0];
        Stage.Ask<Acknowledged>(other, Clients(other).Single(client => client.Name == "lost").Revocation);
        AddClient(host, "later", 3);
        Stage.Ask<Acknowledged>(host, new ExportBridge("lan", Block.Of(IPNetwork.Parse("172.19.0.0/24"))));
        stage.Run(host, Network, "unsaved");
        stage.Run(other, Network, "beside");
        bool isRotated = stage.World.Random.Child("key").Next(3) == 0;
        if (isRotated)
        {
            stage.Workload.RotateKey(other);
            stage.Pass(60_000);
        }

        Converge(stage);
        string[] before = Places(other, host.Id);
        NodeId former = host.Id;

        SplitMix64 random = stage.World.Random.Child("restore");
        bool isMoved = random.Next(3) == 0;
        RestoreAmidPartitions(stage, host, other, random, isMoved);
        TimeSpan bound = isMoved || isRotated ? s_minute : s_atOnce;
        stage.Until(bound, () => FindUsed(other, former));
        stage.Until(bound, () => isMoved || Names(other, host) ? null : "no other host says so");
        if (random.Next(2) == 0)
        {
            stage.Until(s_minute, () => Poll(host, host.Id == former ? "it has no new id" : null));
            stage.Pass(random.Next(300));
            host.Crash();
            host.Start();
        }

        TimeSpan back =
            stage.Until(s_minute, () => Poll(host, host.Id == former ? "no new id" : Unknown(host, other)), 500);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"web runs after {back.TotalSeconds:F1} s"));
        stage.Pass(20_000);
        Disks.CheckOwners(stage.World);
        Stage.Require(Endpoint(other, host.Id, "db") is null, "I1", "db has its address without an operator's word");
        bool hasName = !Endpoint(other, host.Id, "web")!.NameLoses;
        Stage.Require(hasName != isMoved, "R9", "a name must pass at once in place, and never at another address");
        MeshView view = Stage.View(other);
        Stage.Require(view.Conflicts.IsEmpty, "R9", "a container is said to conflict with its former self");
        Stage.Require(MeshProblems.OfRejoined(view, Stage.Members(other)).Count() == 1, "R9", "no rejoin is named");

        // With hosts apart, this may find no majority, or leave the take-over waiting.
        Task<StepFailure?> first = host.Rejoin(RejoinKind.Confirmed);
        stage.Await(first);
        stage.World.Underlay.HealCuts();
        if (first.Result is not null)
        {
            stage.Pass(15_000);
            Rejoin(stage, host, RejoinKind.Confirmed);
        }

        stage.Until(2 * s_minute, () => Stage.Status(host).Standing.Problem?.Message, 500);
        stage.Until(s_minute, () => Unknown(host, other, "db"), 500);
        Converge(stage);
        string[] after = Places(other, host.Id);
        Stage.Require(after.SequenceEqual(before), "R9", $"{string.Join(' ', before)} are {string.Join(' ', after)}");

        Stage.Require(Stage.View(other).Bridges[host.Id] is [{ Name: "lan" }], "R9", "the bridge is not exported");

        // The checks at rest know only containers.
        Array.ForEach([.. Clients(host)], client => Stage.Ask<Acknowledged>(host, client.Revocation));
        Stage.Ask<Acknowledged>(host, new UnexposeNetwork(Network));
        stage.ComeToRest(120);
    }

    /// <summary>The other side has only just removed it, or has rotated the key long ago.</summary>
    public static void Removed(int nodes, ulong seed, TextWriter output)
    {
        (Stage stage, Host host) = BackUp(nodes, seed);
        SplitMix64 random = stage.World.Random.Child("restore");
        Host[] others = [.. stage.Hosts.Where(one => one != host)];
        stage.Run(host, Network, "unsaved");
        Converge(stage);
        NodeId former = host.Id;
        host.LosePower();
        stage.Part([host, others[0]]);
        Restore(stage, host, random);
        bool isEarly = random.Next(2) == 0;
        stage.Until(s_minute, () => Stage.Status(host).Standing.IsRejoinDue ? null : "it is not in quarantine");
        stage.Pass(15_000);
        stage.Await(others[1].Remove(new([$"{former}"], AssertOff: false)));
        if (isEarly)
        {
            stage.Pass(20_000);
            stage.Await(host.Rejoin(RejoinKind.Automatic));
        }

        stage.World.Underlay.HealCuts();
        stage.Pass(random.Next(3000));
        for (int second = 0; second < 90; second++)
        {
            Poll(host, null);
            stage.Pass(1000);
        }

        ulong key = others[1].Keys.Newest.Id.Fingerprint;
        Stage.Require(key != stage.World.Secret.Fingerprint, "I13", "the key was not rotated");
        Stage.Require(host.Keys.Find(key) is null, "I13", "the removed host has the new key");
        Member? seen = Stage.Members(others[1]).Members.GetValueOrDefault(host.Id);
        Stage.Require(seen?.Status != MemberStatus.Alive, "I13", "the removed host gossips");
        output.WriteLine($"it stays out, {(host.Id == former ? "under its id" : "also under a new id")}");
    }

    public static void Clones(int nodes, ulong seed, TextWriter output)
    {
        (Stage stage, Host original) = BackUp(nodes, seed);
        Host other = stage.Hosts[0] == original ? stage.Hosts[1] : stage.Hosts[0];
        string[] before = Places(other, original.Id);
        foreach (bool isCutOff in new[] { false, true })
        {
            int index = stage.Hosts.Count;
            Host clone = new(stage.World, index, stage.World.Random.Child($"clone {index}"));
            clone.BecomeCloneOf(original);
            if (stage.World.Random.Child("since").Next(2) == 0)
            {
                stage.Run(original, Network, $"since{index}");
            }
            else
            {
                original.Crash();
                original.Start();
            }

            stage.Pass(10_000);
            stage.World.Hosts.Add(clone);
            stage.Part(isCutOff ? [original] : []);
            clone.Start();
            clone.Engine.Start();
            stage.Pass(30_000);
            stage.Until(s_minute, () => Poll(clone, isCutOff && clone.Id == original.Id ? "no new id" : null), 500);
            stage.Pass(10_000);
            if (isCutOff)
            {
                Container twin = stage.Run(clone, Network, "web");
                stage.Pass(1000);
                Stage.Require(Endpoint(other, clone.Id, "web")!.NameLoses, "R9", "the clone has taken a name");
                stage.Remove(clone, twin);
            }

            Rejoin(stage, clone, isCutOff ? RejoinKind.Clone : RejoinKind.Confirmed);
            stage.Pass(10_000);
            Task<Container> refused = clone.Engine.RunAsync("web", Network, null, restartsAlways: false);
            stage.Until(s_minute, () => refused.IsCompleted ? null : "a start hangs");
            Stage.Require(refused.IsFaulted, "R9", "the clone runs a container with a name of the original's");
            stage.World.Underlay.HealCuts();
            stage.Pass(30_000);
            Disks.CheckOwners(stage.World);
            Stage.Require(Places(other, clone.Id).Length == 0, "R9", "the clone has taken something over");
            Stage.Require(Places(other, original.Id).SequenceEqual(before), "R9", "the original has lost something");
            Stage.Require(Down(original, "db") is null, "R9", "the original's container is down");
            Stage.Require(!Stage.Status(original).Standing.IsRetired, "R9", "the original is in quarantine");
            Stage.Require(!Endpoint(other, original.Id, "web")!.NameLoses, "R9", "the original has lost a name");
        }

        output.WriteLine("both clones are hosts of their own");
    }

    /// <summary>The copy has another address or, behind another NAT, the same one.</summary>
    public static void Unchanged(int nodes, ulong seed, TextWriter output)
    {
        foreach (bool isBehindNat in new[] { false, true })
        {
            Placement home = isBehindNat ? Cone(1) : Open;
            Stage stage = new NatMesh(nodes, seed, Open, Open, Open, home).Stage;
            (Host other, Host original) = (stage.Hosts[0], stage.Hosts[3]);
            stage.Await(original.Engine.RunAsync("web", NatMesh.Network, null, restartsAlways: true));
            stage.ComeToRest(60);
            NodeId former = original.Id;
            Host copy = new(stage.World, nodes, stage.World.Random.Child("copy"), isBehindNat ? Cone(2) : Open);
            copy.BecomeCloneOf(original);
            copy.WasRolledBack = true;
            stage.World.Hosts.Add(copy);
            stage.Part([original]);
            stage.Pass(20_000);
            copy.Start();
            copy.Engine.Start();
            stage.Pass(20_000);
            Stage.Require(!Stage.Status(copy).Standing.IsRetired, "R9", "the copy does not pass for a reboot");

            // Like a rebooted host, it would reuse the original's address, which R9 does not rule out.
            stage.Await(copy.Engine.RunAsync("web", NatMesh.Network, Fixed, restartsAlways: false));
            stage.Pass(5000);

            stage.World.Underlay.HealCuts();
            TimeSpan back = stage.Until(s_minute, () => Poll(copy, Poll(original, FindNameless())), 500);
            Stage.Require(Stage.Members(copy).Identity == IdentityState.Clone, "R9", "the copy has not yielded");
            output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"back after {back.TotalSeconds:F1} s"));
            stage.Pass(10_000);
            Rejoin(stage, copy, RejoinKind.Confirmed);
            stage.Pass(20_000);
            Rejoin(stage, original, RejoinKind.Confirmed);
            Converge(stage);
            Stage.Require(FindNameless() is null, "R9", "the original has lost its name again");

            string? FindNameless() =>
                original.Id != former && Endpoint(other, original.Id, "web") is { NameLoses: false }
                    ? null
                    : "the original does not have its name";
        }
    }

    /// <summary>Each host of a few meshes with sites is restored in place.</summary>
    public static void BehindNat(int nodes, ulong seed, TextWriter output)
    {
        Placement[][] layouts =
        [
            [Open, Cone(1)],
            [Open, Firewall(1)],
            [Open, Cone(1), Cone(1)],
            [Open, Firewall(1), Cone(2)],
            [Open, Open, Firewall(1), Cone(2)],
            [TwoAddresses, Cone(1), Firewall(2)],
            [Open, Symmetric(1), .. Enumerable.Range(2, nodes - 2).Select(Cone)],
        ];
        foreach (Placement[] places in layouts)
        {
            for (int index = 0; index < places.Length; index++)
            {
                output.Write($"{string.Join<Placement>(", ", places)}; host{index}: ");
                RestoreInPlace(new NatMesh(places.Length, seed, [.. places]).Stage, index, output);
            }
        }

        foreach (Placement late in (Placement[])[Cone(2), Firewall(2)])
        {
            output.Write($"Open, Cone1, and {late} off; host0: ");
            Stage stage = new NatMesh(3, seed, Open, Cone(1), late).Stage;
            RestoreInPlace(stage, 0, output, off: stage.Hosts[2]);
        }
    }

    /// <param name="off">A host that is off during the restore, and boots a minute after it.</param>
    private static void RestoreInPlace(Stage stage, int index, TextWriter output, Host? off = null)
    {
        Host host = stage.Hosts[index];
        Host[] others = [.. stage.Hosts.Where(one => one != host && one != off)];
        stage.Await(host.Engine.RunAsync("web", NatMesh.Network, null, restartsAlways: true));
        stage.Await(host.Engine.RunAsync("db", NatMesh.Network, Fixed, restartsAlways: true));
        Converge(stage);
        host.TakeSnapshot();
        stage.Run(host, NatMesh.Network, "unsaved");
        Converge(stage);
        NodeId former = host.Id;

        off?.LosePower();
        Restore(stage, host, stage.World.Random.Child("restore"));
        TimeSpan back = stage.Until(s_minute, () => Poll(host, host.Id == former ? "no new id" : Missing("web")), 500);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"web runs after {back.TotalSeconds:F1} s"));
        if (off is not null)
        {
            stage.Pass(60_000);
            off.Start();
            off.Engine.Start();
        }

        stage.Pass(20_000);
        Rejoin(stage, host, RejoinKind.Confirmed);
        stage.Until(s_minute, () => Missing("db"), 500);
        stage.ComeToRest(120);
        Container[] servers = [.. stage.Hosts.Select(one => stage.Run(one, NatMesh.Network, $"new{one.Index}"))];
        stage.ComeToRest(60);
        Flows flows = new(stage.World, servers);
        flows.Run(1000, step: 500);
        flows.RequireNoLoss("R26", "after the rejoin");

        string? Missing(string name) =>
            others.Select(other => Unknown(host, other, name)).FirstOrDefault(reason => reason is not null);
    }

    internal static (Stage Stage, Host Host) BackUp(int nodes, ulong seed)
    {
        Stage stage = new(nodes, seed);
        stage.Gather();
        Host host = stage.Hosts[stage.World.Random.Child("host").Next(nodes)];
        stage.CreateNetwork(stage.Hosts[0], Network, "10.77.0.0/24");
        stage.Await(host.Engine.RunAsync("web", Network, null, restartsAlways: true));
        stage.Await(host.Engine.RunAsync("db", Network, Fixed, restartsAlways: true));
        Stage.Ask<EndpointBound>(host, new ExposeNetwork(Network));
        AddClient(host, "phone", 1);
        AddClient(host, "lost", 2);
        Converge(stage);
        host.TakeSnapshot();
        return (stage, host);
    }

    internal static void Converge(Stage stage)
    {
        stage.Pass(10_000);
        stage.Until(s_minute, stage.FindStranger, 1000);
        Disks.CheckOwners(stage.World);
    }

    private static void RestoreAmidPartitions(Stage stage, Host host, Host other, SplitMix64 random, bool isMoved)
    {
        Host[] apart = [.. stage.Hosts.Where(one => one != host && one != other && random.Next(3) == 0)];
        bool bootsAlone = random.Next(2) == 0;
        stage.Part(bootsAlone ? [host] : apart);
        Restore(stage, host, random, isMoved ? Addresses.Of(NewAddress, false) : null);
        if (bootsAlone)
        {
            stage.Until(s_minute, () => Down(host, "web"), 500);
            stage.World.Underlay.HealCuts();
            stage.Part(apart);
        }

        stage.Until(s_minute, () => Stage.Status(host).Standing.IsRetired ? null : "it is not in quarantine");
    }

    /// <summary>Restarts in between make it likely that the copy's next start has the lower epoch.</summary>
    internal static void Restore(Stage stage, Host host, SplitMix64 random, IPEndPoint? address = null)
    {
        for (int starts = host.IsUp ? random.Next(3) : 0; starts > 0; starts--)
        {
            host.Crash();
            host.Start();
            stage.Pass(3000);
        }

        host.LosePower();
        stage.Pass(random.Next(20_000));
        host.RestoreSnapshot();
        if (address is not null)
        {
            host.Move(address);
        }

        host.Start();
        host.Engine.Start();
        stage.Until(s_minute, () => host.HasEntered ? null : "it does not start");
    }

    /// <summary>Does what the daemon does by itself, and passes on what is missing.</summary>
    internal static string? Poll(Host host, string? missing)
    {
        _ = host.Rejoin(RejoinKind.Automatic);
        return missing;
    }

    internal static void Rejoin(Stage stage, Host host, RejoinKind kind)
    {
        StepFailure? failure = stage.Await(host.Rejoin(kind));
        Stage.Require(failure is null, "R9", $"the rejoin fails: {failure?.Reason}");
    }

    internal static string? Down(Host host, string name) =>
        host.Engine.Containers.Values.Single(one => one.Name == name) is { IsRunning: false } down
            ? $"{name} does not run: {down.StartError}"
            : null;

    internal static EndpointView? Endpoint(Host seenBy, NodeId owner, string name) =>
        Stage.View(seenBy).Networks.Values.SelectMany(network => network.Endpoints.Values)
            .FirstOrDefault(one => one.Owner == owner && one.Name == name);

    internal static string? Unknown(Host host, Host seenBy, string name = "web") =>
        Down(host, name) ?? (Endpoint(seenBy, host.Id, name) is null ? $"{seenBy.Name} does not know {name}" : null);

    private static string? FindUsed(Host seenBy, NodeId former) =>
        Endpoint(seenBy, former, "unsaved") is { IsOnDeadHost: false } ? $"{seenBy.Name} uses a dead container" : null;

    private static bool Names(Host seenBy, Host quarantined) => ProblemBoard.Of(seenBy.System!).Reported
        .Any(problem => problem.Type == MemberProblems.PeerQuarantined && problem.Subject == quarantined.Name);

    private static void AddClient(Host host, string name, byte key) => Stage.Ask<Acknowledged>(
        host, new AddClient(name, [Network], new([.. Enumerable.Repeat(key, WireGuardKey.Length)]), Expires: null));

    internal static ImmutableArray<ClientView> Clients(Host seenBy) => ClientView.All(Stage.View(seenBy));

    /// <summary>The addresses and keys of a host's clients and exposures.</summary>
    internal static string[] Places(Host seenBy, NodeId owner) =>
    [
        .. from one in Stage.View(seenBy).Networks.Values.SelectMany(network => network.Endpoints.Values)
           where one.Owner == owner && !one.IsContainer
           orderby one.Address
           select $"{one.Record.Kind}/{Ipv4.ToText(one.Address)}/{one.Record.Client?.Key}",
    ];
}
