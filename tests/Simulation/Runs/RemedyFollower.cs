using System.Text.RegularExpressions;
using MeshNet.Protocol.Epochs;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Replication;
using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Runs;

/// <summary>An operator who runs only what status and errors print, and knows which machines exist.</summary>
internal sealed class RemedyFollower(World world, Workload workload)
{
    /// <summary>A command needs its time before the next one helps.</summary>
    private static readonly TimeSpan s_pause = TimeSpan.FromSeconds(15);

    private readonly Dictionary<string, TimeSpan> _ranAt = [];

    /// <summary>The member through which hosts join again; null if such machines are taken away instead.</summary>
    public Host? Contact { get; init; }

    /// <summary>A host has advised a new mesh, and every voter really is gone for good.</summary>
    public bool IsMeshLost { get; private set; }

    /// <returns>One of the messages that were read; null if no host has any.</returns>
    public string? Follow()
    {
        string? first = null;
        foreach (Host host in world.Members.ToArray().Where(host => host.HasEntered))
        {
            string[] messages = [.. Read(host), .. host.Errors];
            host.Errors.Clear();
            first ??= messages.Select(message => $"{host.Name} says: {message}").FirstOrDefault();
            foreach (string message in messages.TakeWhile(_ => host.HasEntered))
            {
                Follow(host, message);
            }
        }

        return first;
    }

    /// <summary>The problems of a host's life, its keys and its removals.</summary>
    private IEnumerable<string> Read(Host host)
    {
        HostStanding standing = Stage.Status(host).Standing;
        KeyReport keys = Report(host);
        if (standing.Problem is { } own)
        {
            // A random history checks that a quarantined host does no harm, so that host stays.
            Problem? first = standing.IsRetired && Contact is null ? null : own;
            Problem? key = standing.Phase == HostPhase.Removed && Contact is not null ? null : keys.Error;
            return new[] { key, first }.OfType<Problem>().Select(problem => $"{problem}");
        }

        EpochReport epoch = Stage.Ask<EpochReport>(host, GetEpoch.Instance);
        MembershipView members = Stage.Members(host);
        IEnumerable<Problem?> problems = [keys.Error, .. keys.Exposures, .. EpochProblems.OfUndecided(epoch, members)];
        return problems.OfType<Problem>().Select(problem => $"{problem}")
            .Concat(epoch.Removals.SelectMany(removal => removal.WaitsFor))
            .Concat(Vanished(host, members));
    }

    /// <summary>Status calls them unreachable. Only the operator knows that they are gone for good.</summary>
    private IEnumerable<string> Vanished(Host host, MembershipView members) =>
        from id in Stage.View(host).Nodes.Keys
        where members.Members.GetValueOrDefault(id)?.Status != MemberStatus.Alive && MachineOf($"{id}") is null
        select $"a host is gone for good: 'meshnet node rm {id.ToShortString()} --assert-off'";

    private void Follow(Host host, string message)
    {
        if (message.Contains("no voter would remain", StringComparison.Ordinal))
        {
            IsMeshLost = Stage.Ask<EpochReport>(host, GetEpoch.Instance).Voters.All(id => MachineOf($"{id}") is null);
            return;
        }

        string command = Regex.Match(message, "'meshnet ((reset|leave|join'|key rotate|node rm |token accept)[^']*)")
            .Groups[1].Value;
        switch (command.Split(' ', '\''))
        {
            case ["reset", ..]:
                string id = host.Id.ToShortString();
                Reset(host, message.Contains($"--replace {id}", StringComparison.Ordinal) ? id : null);
                break;
            case ["leave"]:
                host.Leave();
                break;
            case ["join", ..] when Contact is not null:
                host.JoinsThrough = Contact;
                host.JoinAgain();
                break;
            case ["key", "rotate"]:
                Rotate(host);
                break;
            case ["token", ..]:
                host.Ask<object>(host.Parts!.Mesh, new AcceptSecretFile());
                break;
            case ["node", "rm", .. var hosts, var flag]:
                Remove(host, message, new([.. hosts], AssertOff: flag == "--assert-off", Force: flag == "--force"));
                break;
        }
    }

    private void Remove(Host by, string message, RemoveNodes command)
    {
        bool awaitsReset = message.StartsWith("the reset of", StringComparison.Ordinal);
        bool resetsAll = message.Contains("off or reset it", StringComparison.Ordinal);
        foreach (Host named in world.Members.Where(_ => awaitsReset || resetsAll).ToArray())
        {
            if (message.Contains(named.Id.ToShortString(), StringComparison.Ordinal))
            {
                Reset(named, replaces: null);
            }
        }

        bool isTrue = !command.AssertOff || command.Nodes.All(host => MachineOf(host) is null);
        if (isTrue && IsDue(string.Join(' ', command.Nodes)))
        {
            by.RemoveAndNote(command);
        }
    }

    private void Rotate(Host asking)
    {
        bool hasRotated = _ranAt.ContainsKey(nameof(Rotate));
        if (KnownToAll() is not { } known || !IsDue(nameof(Rotate)))
        {
            return;
        }

        if (hasRotated && LockedOutGroup(asking) is { } group)
        {
            // Status says to reset one of them (key-locks-host-out), and docs/operations/rotate-keys.md to reset all.
            Array.ForEach(group, host => Reset(host, host.Name));
        }
        else
        {
            workload.RotateKey(known);
        }
    }

    private void Reset(Host host, string? replaces)
    {
        if (Contact is null || host.IsLeaving)
        {
            workload.RemoveForGood(host);
            return;
        }

        host.JoinsThrough = Contact;
        host.ResetAndJoin(replaces);
    }

    private bool IsDue(string command)
    {
        if (_ranAt.TryGetValue(command, out TimeSpan last) && world.Now < last + s_pause)
        {
            return false;
        }

        _ranAt[command] = world.Now;
        return true;
    }

    private Host? MachineOf(string text) =>
        HostNames.Find(world.Members, text, host => (host.Id, host.Name)).FirstOrDefault();

    private static KeyReport Report(Host host) => host.Ask<KeyReport>(host.Parts!.Mesh, GetKeyReport.Instance);

    private static bool SeesLeftOut(Host seenBy, Host host) =>
        Report(seenBy).Hosts.Any(row => row.Node == host.Id && row.Progress == KeyProgress.LeftOut);

    /// <summary>A locked-out host and those that it still reaches, which cannot tell their lockout from a partition. A host that is alone must report it itself.</summary>
    private Host[]? LockedOutGroup(Host seenBy) => world.Members
        .Where(host => host.HasEntered && SeesLeftOut(seenBy, host))
        .Select(ReachedBy)
        .FirstOrDefault(group => group.Length > 1 && !group.Intersect(ReachedBy(seenBy)).Any());

    private Host[] ReachedBy(Host host) => [.. world.Members.IntersectBy(Report(host).Hosts.Where(row => row.Reachable).Select(row => row.Node), other => other.Id)];

    private Host? KnownToAll() => world.Members.FirstOrDefault(host => host.HasEntered
        && world.Members.All(other => other == host || !other.HasEntered || other.Disk.Rows(Buckets.Watermark).Any(row => LogRows.Owner(row.Key) == host.Id)));
}
