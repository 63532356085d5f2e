namespace MeshNet.Linux.Tests.Support;

/// <summary>How many times as long as usual everything may take, by MESHNET_LAB_PATIENCE. The lab's scripts heed it too.</summary>
internal static class LabTimeout
{
    private static readonly int s_factor = int.Parse(Environment.GetEnvironmentVariable("MESHNET_LAB_PATIENCE") ?? "1", CultureInfo.InvariantCulture);

    public static bool IsEmulated => s_factor > 1;

    public static TimeSpan With(TimeSpan limit) => limit * s_factor;
}
