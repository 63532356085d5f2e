namespace MeshNet.Node.Contracts;

/// <summary>What only a host itself knows of its daemon.</summary>
/// <param name="MemoryBytes">Resident.</param>
/// <param name="Clock">The host's time of day when it answered.</param>
public sealed record VitalsRow(string Version, long UptimeSeconds, long MemoryBytes, DateTimeOffset Clock);
