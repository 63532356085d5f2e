namespace MeshNet.Node.Docker;

/// <summary>
/// The pause between two looks at a container that starts. It grows with the time that the start has taken: on a host that is busy with dozens of
/// them every step takes longer, and to look as often would slow them down further.
/// </summary>
internal static class StartPause
{
    private const double Share = 0.04;
    private const double MillisecondsMin = 1;

    /// <summary>Well below the 100 ms that an idle host needs from a container's namespace to its first instruction.</summary>
    private const double MillisecondsMax = 25;

    public static TimeSpan After(TimeSpan elapsed) =>
        TimeSpan.FromMilliseconds(Math.Clamp(elapsed.TotalMilliseconds * Share, MillisecondsMin, MillisecondsMax));
}
