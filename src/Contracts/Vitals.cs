namespace MeshNet.Contracts;

/// <summary>Process figures that a daemon reports about itself.</summary>
/// <param name="MemoryBytes">Resident.</param>
/// <param name="Clock">The host's wall-clock time when it responded.</param>
public sealed record VitalsRow(string Version, long UptimeSeconds, long MemoryBytes, DateTimeOffset Clock);
