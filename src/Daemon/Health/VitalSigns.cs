using System.Diagnostics;
using MeshNet.Contracts;

namespace MeshNet.Daemon.Health;

/// <summary>The daemon's uptime and memory use.</summary>
internal sealed class VitalSigns
{
    private readonly long _began = Stopwatch.GetTimestamp();

    public VitalsRow Take() => new(
        ProductVersion.Text, (long)Stopwatch.GetElapsedTime(_began).TotalSeconds, Environment.WorkingSet, TimeProvider.System.GetUtcNow());
}
