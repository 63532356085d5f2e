namespace MeshNet.Node.Doctor;

/// <summary>Checks this host's clock. The daemon relies only on monotonic time, but logs must be comparable between hosts.</summary>
public static class ClockCheck
{
    /// <summary>Synchronized hosts differ by milliseconds; an offset below this may be response latency.</summary>
    public const int AheadMillisecondsMax = 1000;

    private const string Repair = "timedatectl set-ntp true; with chrony: chronyc makestep";

    /// <param name="isSynchronized">The kernel's clock synchronization status.</param>
    /// <param name="peers">The probed hosts.</param>
    public static Diagnosis Evaluate(bool isSynchronized, ImmutableArray<PeerProbe> peers)
    {
        int compared = peers.Count(peer => peer.Paths?.ClockAheadMilliseconds is not null);
        string own = isSynchronized ? "synchronized" : "not synchronized";
        string seen = compared == 0 ? own : $"{own}, and within {AheadMillisecondsMax / 1000} s of the clocks of {compared} other hosts";
        return new("clock", seen, [.. Own(isSynchronized), .. peers.SelectMany(Against)]);
    }

    private static IEnumerable<Finding> Own(bool isSynchronized)
    {
        if (!isSynchronized)
        {
            yield return new(
                "the clock is not synchronized; the mesh does not depend on it, but the hosts' logs are hard to compare",
                Repair,
                IsHarmless: true);
        }
    }

    private static IEnumerable<Finding> Against(PeerProbe peer)
    {
        if (peer.Paths is { ClockAheadMilliseconds: { } ahead, ClockUncertaintyMilliseconds: { } uncertainty }
            && Math.Abs(ahead) - uncertainty > AheadMillisecondsMax)
        {
            string seconds = (Math.Abs(ahead) / 1000.0).ToString("0.0", CultureInfo.InvariantCulture);
            yield return new(
                $"the clock of {peer.Name} is {seconds} s {(ahead > 0 ? "ahead of" : "behind")} this host's; "
                    + "the mesh does not depend on it, but their logs are hard to compare",
                $"on the host whose clock is wrong (check with 'date'): {Repair}",
                IsHarmless: true);
        }
    }
}
