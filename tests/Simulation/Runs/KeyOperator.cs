using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Replication;

namespace MeshNet.Simulation.Runs;

/// <summary>Somebody who reads in <c>meshnet status</c> why a host has not got the mesh's new key, and does what it says (R25).</summary>
internal sealed class KeyOperator(World world, Workload workload)
{
    /// <summary>A change that was asked for needs its time before the next one helps.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    private TimeSpan _rotatedAt = -Timeout;

    public void Help()
    {
        ResetUnknownGrantees();
        foreach (Host host in world.Members.Where(host => host.Parts is not null).ToArray())
        {
            string advice = Report(host).Error?.Message ?? "";
            bool hasFailedToJoin = NeverGotState(host) && (advice.Length > 0 || IsLeftOut(host));
            if (advice.Contains("meshnet reset --force", StringComparison.Ordinal) || hasFailedToJoin)
            {
                // The machine is set up anew, and what it was ends.
                workload.RemoveForGood(host);
            }
            else if (advice.Contains("meshnet key rotate", StringComparison.Ordinal) && world.Now >= _rotatedAt + Timeout && KnownToAll() is { } known)
            {
                if (_rotatedAt >= TimeSpan.Zero && LockedOutGroup(host) is { } group)
                {
                    // A rotation has not helped. Status says to reset one of them (key-locks-host-out), and docs/operations/rotate-keys.md says to reset all.
                    Array.ForEach(group, workload.RemoveForGood);
                    return;
                }

                _rotatedAt = world.Now;
                workload.RotateKey(known);
            }
        }
    }

    /// <summary>A removal names hosts that got addresses from the removed host and never reached the mesh. They are reset before it is asserted off (R20).</summary>
    private void ResetUnknownGrantees()
    {
        string[] advice =
        [
            .. world.Members.Where(host => host.Parts is not null).ToArray()
                .SelectMany(host => host.Ask<EpochReport>(host.Parts!.Mesh, GetEpoch.Instance).Removals)
                .SelectMany(removal => removal.WaitsFor)
                .Where(phrase => phrase.StartsWith("the reset of", StringComparison.Ordinal)),
        ];
        Host[] named = [.. world.Members.Where(host => advice.Any(phrase => phrase.Contains(host.Id.ToShortString(), StringComparison.Ordinal)))];
        Array.ForEach(named, workload.RemoveForGood);
    }

    /// <summary>A real daemon undoes a join that ends before the mesh's state has arrived. A simulated host keeps its id, and is set up anew here.</summary>
    private static bool NeverGotState(Host host) => host.Ask<EpochReport>(host.Parts!.Mesh, GetEpoch.Instance).Voters.IsEmpty;

    private static KeyReport Report(Host host) => host.Ask<KeyReport>(host.Parts!.Mesh, GetKeyReport.Instance);

    private static bool SeesLeftOut(Host seenBy, Host host) =>
        Report(seenBy).Hosts.Any(row => row.Node == host.Id && row.Progress == KeyProgress.LeftOut);

    private bool IsLeftOut(Host host) =>
        world.Members.Any(other => other.Parts is not null && SeesLeftOut(other, host));

    /// <summary>A locked-out host and those that it still reaches, which cannot tell their lockout from a partition. A host that is alone must report it itself.</summary>
    private Host[]? LockedOutGroup(Host seenBy) => world.Members
        .Where(host => host.Parts is not null && SeesLeftOut(seenBy, host))
        .Select(ReachedBy)
        .FirstOrDefault(group => group.Length > 1 && !group.Intersect(ReachedBy(seenBy)).Any());

    private Host[] ReachedBy(Host host) => [.. world.Members.IntersectBy(Report(host).Hosts.Where(row => row.Reachable).Select(row => row.Node), other => other.Id)];

    private Host? KnownToAll() => world.Members.FirstOrDefault(host => host.Parts is not null
        && world.Members.All(other => other == host || other.Disk.Rows(Buckets.Watermark).Any(row => LogRows.Owner(row.Key) == host.Id)));
}
