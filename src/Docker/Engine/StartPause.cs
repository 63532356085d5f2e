namespace MeshNet.Docker.Engine;

/// <summary>
/// The polling interval for a starting container. It grows with the elapsed time: on a host that is starting dozens of containers every step takes longer, and
/// polling at the same rate would slow them down further.
/// </summary>
public static class StartPause
{
    private const double Share = 0.04;
    private const double MillisecondsMin = 1;

    /// <summary>Well below the 100 ms that an idle host needs from a container's namespace to its first instruction.</summary>
    private const double MillisecondsMax = 25;

    public static TimeSpan After(TimeSpan elapsed) =>
        TimeSpan.FromMilliseconds(Math.Clamp(elapsed.TotalMilliseconds * Share, MillisecondsMin, MillisecondsMax));
}
