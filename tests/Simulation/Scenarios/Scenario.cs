namespace MeshNet.Simulation.Scenarios;

/// <summary>A history with a plot: it shows one thing, prints its figures, and ends in a violation when the thing is not so.</summary>
/// <param name="Least">With fewer hosts it has no plot.</param>
/// <param name="Nodes">As many hosts as it has unless <c>--nodes</c> says otherwise.</param>
internal sealed record Scenario(string Name, int Least, int Nodes, string Text, Action<int, ulong, TextWriter> Play)
{
    public static readonly Scenario[] All =
    [
        new("converge", 8, 200, "hosts that know each other: how fast an endpoint is known to all, and what they say to each other at rest", Converge.Play),
        new("many-endpoints", 2, 23, "4,331 endpoint records of each host, 99,600 in all at 23, meet for the first time", ManyEndpoints.Play),
        new("newcomer", 3, 4, "a host joins a mesh that has 100,000 endpoints on 100 networks: how long it takes, and what the others send", Newcomer.Play),
        new("join-storm", 2, 100, "all hosts join at once through one contact", JoinStorm.Play),
        new("overload", 9, 150, "daemons that share two cores join, stand still, restart and are starved: each time they come to rest", Overload.Play),
        new("membership-overload", 40, 400, "the same faults for membership alone, in larger meshes, with a CPU for each host", MembershipOverload.Play),
        new("rmpeer-twice", 5, 7, "two hosts remove a third at once, connected and on two sides of a cut: one decision, one heir", RemovedTwice.Play),
        new("dead-peer-returns", 5, 5, "a removed host comes back, after a grant that only its recipient had heard of", DeadPeerReturns.Play),
        new("dead-host-names", 3, 5, "a dead host's containers leave a shared name and return to it; a name that was taken over stays taken", DeadHostNames.Play),
        new("services", 4, 4, "a database's name, virtual IP, ingress port and policy agree through choices and boots",
            ServiceWays.Play),
        new("replacement", 3, 3, "a database that takes a dead host's container name gets that one's clients for good",
            ServiceWays.Replace),
        new("write-after-join", 3, 9, "a network that is made the moment its host has joined is on all hosts", WriteAfterJoin.Play),
        new("reuse-elsewhere", 4, 5, "an address that one host releases and another uses at once, over and over, in bad weather", ReuseElsewhere.Play),
        new("boot-with-fixed", 1, 3, "containers with and without --ip come back from power cuts: none takes another's address", BootWithFixedAddresses.Play),
        new("compose", 3, 3, "60 drawn sequences of Docker and Compose commands all succeed", ComposeSequences.Play),
        new("lost-attachment", 3, 5, "the push of an endpoint's record is lost: its entries come all the same", LostAttachment.Play),
        new("coalesced-update", 3, 5, "an endpoint that ends and begins anew is heard of as one change", CoalescedUpdate.Play),
        new("address-handed-on", 3, 5, "a host that is off loses its underlay address to another: nothing is sent there for it", AddressHandedOn.Play),
        new("interior-death", 7, 9, "nodes in the middle of the push trees die: changes reach the rest all the same", InteriorDeath.Play),
        new("killed-after-news", 3, 5, "a daemon that dies before it has written down what it heard: its next life takes nothing away", KilledAfterNews.Play),
        new("forged-tombstone", 3, 5, "a replica with another content at an equal version is repaired by the owner", ForgedTombstone.Play),
        new("clone", 2, 4, "copies of a running host boot, connected and cut off: they allocate nothing, and the original goes on", ClonedHost.Play),
        new("restore", 2, 4, "a host is restored, cut off and crashing: it rejoins, and gets its addresses on command",
            RestoredHost.Play),
        new("restore-behind-nat", 3, 3, "the only open host, or one behind NAT, is restored: it rejoins by itself",
            RestoredHost.BehindNat),
        new("restore-removed", 5, 5, "a removed host is restored beside one that has not heard of that: it stays out",
            RestoredHost.Removed),
        new("restore-killed", 2, 3, "a daemon is killed at each step of a rejoin in turn: the next one finishes it",
            RepeatedRestores.Killed),
        new("restore-again", 2, 3, "a host is restored several times, also after its rejoin: one command ends that",
            RepeatedRestores.Again),
        new("restore-two", 3, 3, "all hosts but one are restored at once: neither rejoin lacks voters",
            RepeatedRestores.Together),
        new("restore-in-upgrade", 3, 3, "a host is restored and rejoins while all daemons restart for an upgrade",
            RepeatedRestores.InUpgrade),
        new("rejoin-clone", 2, 4, "copies of a host rejoin, one while the original is cut off: that keeps everything",
            RestoredHost.Clones),
        new("clone-unchanged", 4, 4, "a copy passes for a reboot of its original: that gets its names back by itself",
            RestoredHost.Unchanged),
        new("failed-joins", 1, 3, "hosts join each other, or die while they join: no second mesh, no dead member, no voter", FailedJoins.Play),
        new("half-locked-out", 2, 5, "half of the voters are locked out: the printed remedies make the mesh whole",
            HalfLockedOut.Play),
        new("path-change", 5, 5, "paths change between relayed and punched, a relay declines, and daemons are killed: no packet is lost", NatPaths.Change),
        new("path-healing", 6, 6, "a NAT gets another address, or forgets its mappings: traffic again in 5 s; a relay loses power: in 10 s", NatPaths.Heal),
        new("idle-behind-nat", 4, 4, "after ten idle minutes behind NATs that forget in 30 s, the first packets arrive", NatPaths.Idle),
        new("idle-traffic", 11, 11,
            "an idle host behind NAT sends and receives at most 350 B/s with one peer, and 1.2 kB/s with ten",
            NatPaths.IdleTraffic),
        new("quiet-deaths", 6, 6, "heartbeats replace probes, and a death is still known soon", NatPaths.QuietDeaths),
        new("bad-wan", 5, 5, "ten minutes of 300 ms round trips with jitter and 2 % loss: no host is declared dead", NatPaths.BadWan),
        new("two-addresses", 3, 3, "hosts with a public and a private address leave their private LAN when it fails, and return to it", NatPaths.FailOver),
        new("public-host-joins", 2, 3, "the hosts of a LAN find out that they are behind NAT when a public host joins, and lose no packet", NatJoins.PublicHost),
        new("ipv6-only-host", 5, 5, "a host with only IPv6 reaches those with only IPv4 through two that have both, also when one of those loses power", NatJoins.Ipv6Host),
        new("open-host-moves", 4, 4, "the only open host gets another address: traffic is back 25 s after the sites begin to call it", NatJoins.OpenHostMoves),
        new("lost-server", 3, 3, "the only open host is lost and replaced: all sites come back", LostServer.Play),
        new("rival-sites", 3, 4, "two sites each lock the lost server out, and both come back",
            LostServer.PlayWithRivalKeys),
        new("found-paths", 5, 5, "a private network that hosts find carries only WireGuard", PrivatePaths.Find),
        new("upgraded-paths", 5, 5, "each path in clear moves into its tunnel once that answers", PrivatePaths.Upgrade),
        new("unreadable-tunnel", 3, 3, "a new daemon cannot read its tunnel at first: no packet is lost", NatPaths.FailReads),
        new("forwarded-server", 4, 4, "a neighbour joins a server with forwarded ports by its LAN address, and keeps that path across restarts", NatJoins.ForwardedServer),
        new("roaming", 4, 4, "a host behind NAT moves to another router, also while its daemon is down: traffic is back in 5 s", NatPaths.Roam),
        new("late-answer", 3, 3, "a contact's answers are lost at first: a host behind NAT or a firewall is not admitted as open", NatJoins.LateAnswer),
        new("state-through-nat", 5, 5, "20,000 records reach a newcomer behind NAT under loss, while its relay loses power", NatJoins.LargeState),
        new("clone-behind-nat", 4, 4, "copies of a host behind NAT boot in its site, in another and on the internet: they stop, and it goes on", NatJoins.Clones),
    ];

    /// <param name="nodes">Null for the scenario's own.</param>
    public static int Run(string name, int? nodes, ulong seed, TextWriter output)
    {
        if (name == "list")
        {
            foreach (Scenario known in All)
            {
                output.WriteLine($"{known.Name,-20} {known.Text}");
            }

            return 0;
        }

        if (All.FirstOrDefault(known => known.Name == name) is not { } scenario)
        {
            output.WriteLine($"there is no scenario '{name}': see --scenario list");
            return 2;
        }

        if (nodes < scenario.Least)
        {
            output.WriteLine($"{name} needs at least {scenario.Least} hosts: --nodes {nodes} is too few");
            return 2;
        }

        return scenario.Holds(nodes ?? scenario.Nodes, seed, output) ? 0 : 1;
    }

    public bool Holds(int nodes, ulong seed, TextWriter output)
    {
        // A deed that waits for an answer goes on where the answer comes, and not where a test runner would have it.
        SynchronizationContext? outer = SynchronizationContext.Current;
        SynchronizationContext.SetSynchronizationContext(null);
        output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{Name}: {nodes} hosts, seed {seed}, {Environment.ProcessorCount} cores"));
        try
        {
            Play(nodes, seed, output);
            output.WriteLine($"{Name} holds");
            return true;
        }
        catch (Violation violation)
        {
            output.WriteLine($"{Name} does not hold: {violation.Summary}");
            return false;
        }
        finally
        {
            SynchronizationContext.SetSynchronizationContext(outer);
        }
    }
}
