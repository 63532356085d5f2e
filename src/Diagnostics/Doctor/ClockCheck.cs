using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Doctor;

/// <summary>Checks this host's clock. The daemon relies only on monotonic time, but logs must be comparable between hosts.</summary>
public static class ClockCheck
{
    /// <summary>Synchronized hosts differ by milliseconds; an offset below this may be response latency.</summary>
    public const int AheadMillisecondsMax = 1000;

    /// <param name="isSynchronized">The kernel's clock synchronization status.</param>
    /// <param name="peers">The probed hosts.</param>
    public static Diagnosis Evaluate(bool isSynchronized, ImmutableArray<PeerProbe> peers)
    {
        int compared = peers.Count(peer => peer.Paths?.ClockAheadMilliseconds is not null);
        string own = isSynchronized ? "the clock is synchronized" : "the clock is not synchronized";
        string seen = compared == 0 ? own : $"{own}, and within {AheadMillisecondsMax / 1000} s of {(compared == 1 ? "1 other host" : $"{compared} other hosts")}";
        return Diagnosis.Of("clock", seen, [.. isSynchronized ? [] : new[] { DoctorProblems.ClockUnsynchronized.Raise("") }, .. peers.SelectMany(Against)]);
    }

    private static IEnumerable<Problem> Against(PeerProbe peer)
    {
        if (peer.Paths is { ClockAheadMilliseconds: { } ahead, ClockUncertaintyMilliseconds: { } uncertainty }
            && Math.Abs(ahead) - uncertainty > AheadMillisecondsMax)
        {
            string offset = string.Create(CultureInfo.InvariantCulture, $"{Math.Abs(ahead) / 1000.0:0.0} s {(ahead > 0 ? "ahead of" : "behind")}");
            yield return DoctorProblems.ClockOffset.Raise(peer.Name, (host: peer.Name, offset));
        }
    }
}
