using System.Diagnostics;
using MeshNet.Node.Contracts;
using MeshNet.Node.Daemon;

namespace MeshNet.Node.Health;

/// <summary>The daemon's uptime and memory use.</summary>
internal sealed class VitalSigns
{
    private readonly long _began = Stopwatch.GetTimestamp();

    public VitalsRow Take() => new(
        ProductVersion.Text, (long)Stopwatch.GetElapsedTime(_began).TotalSeconds, Environment.WorkingSet, TimeProvider.System.GetUtcNow());
}
