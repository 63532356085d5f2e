using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Mesh;
using MeshNet.Simulation.Adapters;
using MeshNet.Simulation.Checks;
using static MeshNet.Simulation.Scenarios.RestoredHost;

namespace MeshNet.Simulation.Scenarios;

/// <summary>A restore ends well, however it is interrupted or repeated (R9).</summary>
internal static class RepeatedRestores
{
    private static readonly TimeSpan s_minute = TimeSpan.FromMinutes(1);

    /// <summary>Each history kills the daemon one step later, until the command has no more steps.</summary>
    public static void Killed(int nodes, ulong seed, TextWriter output)
    {
        int step = 1;
        while (KillAt(step, nodes, seed) is { } name)
        {
            output.WriteLine($"killed at step {step++}, {name}");
        }

        Stage.Require(step > 6, "R9", "the rejoin has fewer steps than it should");
    }

    public static void Again(int nodes, ulong seed, TextWriter output)
    {
        foreach (bool isMoved in new[] { false, true })
        {
            (Stage stage, Host host) = BackUp(nodes, seed);
            Host other = stage.Hosts.First(one => one != host);
            string[] before = Places(other, host.Id);
            SplitMix64 random = stage.World.Random.Child("restore");
            NodeId saved = Change(stage, host);
            for (int count = 1; count <= 3; count++)
            {
                RestoreAndAwait(stage, host, saved, isMoved ? Addresses.Of(NewAddress + count, false) : null);
                RequireOneProblem(other, host, count);
                if (random.Next(3) == 0)
                {
                    host.TakeSnapshot();
                    saved = Change(stage, host);
                }
            }

            Rejoin(stage, host, RejoinKind.Confirmed);
            RequireEnd(stage, host, before);
        }

        FromBeforeRejoin(nodes, seed);
        output.WriteLine("one command has removed all former ids each time");
    }

    public static void Together(int nodes, ulong seed, TextWriter output)
    {
        foreach (bool isAtOnce in new[] { false, true })
        {
            (Stage stage, Host host) = BackUp(nodes, seed);
            Host other = stage.Hosts.First(one => one != host);
            Host[] restored = [.. stage.Hosts.Where(one => one != other)];
            string[] before = Places(other, host.Id);
            Array.ForEach(restored, one => one.TakeSnapshot());
            NodeId[] saved = [.. restored.Select(one => Change(stage, one))];
            Array.ForEach(restored, one => one.LosePower());
            Array.ForEach(restored, one => Restore(stage, one, stage.World.Random.Child($"restore {one.Index}")));
            stage.Until(s_minute, () => restored.All(IsDue) ? null : "a host is not in quarantine", 500);
            Task<StepFailure?>[] automatic = [.. restored.Select(one => one.Rejoin(RejoinKind.Automatic))];
            Array.ForEach(automatic, one => stage.Await(one));
            stage.Pass(15_000);
            Stage.Require(!restored.Any(one => saved.Contains(one.Id)), "R9", "a host has no new id");

            foreach (Host[] batch in restored.Chunk(isAtOnce ? restored.Length : 1))
            {
                Task<StepFailure?>[] commands = [.. batch.Select(one => one.Rejoin(RejoinKind.Confirmed))];
                StepFailure? refusal = commands.Select(one => stage.Await(one)).FirstOrDefault(one => one is not null);
                Stage.Require(refusal is null, "R9", $"a rejoin fails: {refusal?.Reason}");
                Disks.CheckOwners(stage.World);
            }

            RequireEnd(stage, host, before, other);
        }

        output.WriteLine("all have rejoined, one after the other and at once");
    }

    /// <summary>The backup is from before the upgrade. Both version numbers stand for the same code.</summary>
    public static void InUpgrade(int nodes, ulong seed, TextWriter output)
    {
        (Stage stage, Host host) = BackUp(nodes, seed);
        Host[] others = [.. stage.Hosts.Where(one => one != host)];
        string[] before = Places(others[0], host.Id);
        SplitMix64 random = stage.World.Random.Child("upgrade");
        NodeId saved = Change(stage, host);
        Upgrade(host);
        host.Version = "1";
        Restore(stage, host, random);
        Array.ForEach(others[1..], Upgrade);
        stage.Until(s_minute, () => Poll(host, host.Id == saved ? "no new id" : Unknown(host, others[0])), 500);
        stage.Pass(20_000);
        Task<StepFailure?> command = host.Rejoin(RejoinKind.Confirmed);
        stage.Pass(random.Next(400));
        Upgrade(others[0]);
        Upgrade(host);
        if (stage.Await(command) is { } failure && failure != DaemonProcess.Gone)
        {
            Rejoin(stage, host, RejoinKind.Confirmed);
        }

        RequireEnd(stage, host, before);
        Stage.Require(Stage.View(others[0]).Nodes.Values.All(one => one.Version == "2"), "R9", "an old record is left");
        output.WriteLine("the host has rejoined, and all run the new version");

        void Upgrade(Host one)
        {
            one.Crash();
            one.Version = "2";
            Poll(host, null);
            stage.Pass(random.Next(3000));
            one.Start();
            stage.Until(s_minute, () => one.HasEntered ? null : "it does not start");
        }
    }

    /// <returns>The step at which the daemon was killed; null if the command has ended before.</returns>
    private static string? KillAt(int number, int nodes, ulong seed)
    {
        (Stage stage, Host host) = BackUp(nodes, seed);
        string[] before = Places(stage.Hosts.First(one => one != host), host.Id);
        SplitMix64 random = stage.World.Random.Child($"kill {number}");
        Change(stage, host);

        // Its containers start without contact to the mesh, so the rejoin must connect them again.
        stage.Part([host]);
        Restore(stage, host, random);
        stage.Until(s_minute, () => Down(host, "web") ?? Down(host, "db"), 500);
        stage.World.Underlay.HealCuts();
        stage.Until(s_minute, () => IsDue(host) ? null : "it is not in quarantine");
        NodeId saved = host.Id;
        string? killedAt = null;
        host.BeforeStep = step =>
        {
            bool isPoll = step is HostStep.ReadStanding or HostStep.AskMembership { Request: GetMembershipView };
            if (!isPoll && --number == 0)
            {
                killedAt = step.GetType().Name;
                host.Crash();
            }
            else if (step is HostStep.AskMesh && --number == 0)
            {
                killedAt = "during the vote";
                stage.World.Loop.Schedule(TimeSpan.FromMilliseconds(random.Next(4)), host.Crash);
            }
        };
        stage.Await(host.Rejoin(RejoinKind.Confirmed));
        host.BeforeStep = null;
        host.Start();
        stage.Until(s_minute, () => host.HasEntered ? null : "it does not start");
        if (host.Id == saved)
        {
            // Nothing has changed yet, so the command is repeated.
            stage.Until(s_minute, () => IsDue(host) ? null : "it is not in quarantine");
            Rejoin(stage, host, RejoinKind.Confirmed);
        }

        KillWhileDisconnected(stage, host);
        RequireEnd(stage, host, before);
        return killedAt;
    }

    private static void KillWhileDisconnected(Stage stage, Host host)
    {
        for (int tick = 0; tick < 10_000 && !host.Engine.Containers.Values.Any(one => one.IsDisconnected); tick++)
        {
            stage.Pass(1);
        }

        host.Crash();
        stage.Pass(40_000);
        host.Start();
    }

    /// <summary>The backup's id is removed and its key is retired (I13), so the host needs a token first.</summary>
    private static void FromBeforeRejoin(int nodes, ulong seed)
    {
        (Stage stage, Host host) = BackUp(nodes, seed);
        Host other = stage.Hosts.First(one => one != host);
        string[] exposures = [.. Places(other, host.Id).Where(one => one.StartsWith("Host", StringComparison.Ordinal))];
        NodeId saved = Change(stage, host);
        RestoreAndAwait(stage, host, saved, address: null);
        Rejoin(stage, host, RejoinKind.Confirmed);
        stage.Until(s_minute, () => Unknown(host, other, "db"), 500);
        stage.Pass(20_000);

        Restore(stage, host, stage.World.Random.Child("again"));
        stage.Until(s_minute, () => Stage.Status(host).Standing.IsOut ? null : "it does not learn of its removal", 500);
        host.JoinAgain();
        host.WasRolledBack = false;
        stage.Until(s_minute, () => host.Id != saved && host.HasEntered ? Unknown(host, other) : "no join", 500);
        stage.Pass(20_000);
        RequireOneProblem(other, host, formerIds: 1);
        Rejoin(stage, host, RejoinKind.Confirmed);
        RequireEnd(stage, host, exposures);
    }

    /// <summary>Makes the host's snapshot old.</summary>
    /// <returns>The snapshot's id.</returns>
    private static NodeId Change(Stage stage, Host host)
    {
        stage.Remove(host, stage.Run(host, Network, $"unsaved{host.Index}"));
        Converge(stage);
        return host.Id;
    }

    private static bool IsDue(Host host) => Stage.Status(host).Standing.IsRejoinDue;

    private static void RestoreAndAwait(Stage stage, Host host, NodeId saved, IPEndPoint? address)
    {
        Host other = stage.Hosts.First(one => one != host);
        Restore(stage, host, stage.World.Random.Child($"restore {host.Id}"), address);
        stage.Until(s_minute, () => Poll(host, host.Id == saved ? "no new id" : Unknown(host, other)), 500);
        stage.Pass(20_000);
        Disks.CheckOwners(stage.World);
    }

    private static void RequireOneProblem(Host seenBy, Host host, int formerIds)
    {
        MeshView view = Stage.View(seenBy);
        Stage.Require(view.Conflicts.IsEmpty, "R9", "a container is said to conflict with its former self");
        Stage.Require(MeshProblems.OfRejoined(view, Stage.Members(seenBy)).Count() == 1, "R9", "not one problem");
        int named = view.Attributes[host.Id].FormerIds().Count();
        Stage.Require(named == formerIds, "R9", $"the host names {named} of its {formerIds} former ids");
    }

    /// <summary>Without another command, the host has all that it had, and the mesh has no other member left.</summary>
    private static void RequireEnd(Stage stage, Host host, string[] places, Host? seenBy = null)
    {
        Host other = seenBy ?? stage.Hosts.First(one => one != host);
        stage.Until(2 * s_minute, () => Poll(host, FindUnfinished()), 500);
        Converge(stage);
        string[] after = Places(other, host.Id);
        Stage.Require(after.SequenceEqual(places), "R9", $"{string.Join(' ', places)} are {string.Join(' ', after)}");
        Stage.Require(Stage.View(other).Nodes.Count == stage.Hosts.Count, "R9", "a former id is still a member");
        Stage.Require(!RejoinRows.IsConfirmed(host.Disk.Read), "R9", "the operator's word outlasts its command");

        // The checks at rest know only containers.
        Array.ForEach([.. Clients(host)], client => Stage.Ask<Acknowledged>(host, client.Revocation));
        Stage.Ask<Acknowledged>(host, new UnexposeNetwork(Network));
        stage.ComeToRest(120);

        string? FindUnfinished() => !host.HasEntered
            ? "it does not start"
            : Stage.Status(host).Standing.Problem?.Message ?? Unknown(host, other) ?? Unknown(host, other, "db");
    }
}
