using MeshNet.Linux.Bpf;

namespace MeshNet.Linux.FastPath;

/// <summary>One <see cref="FastPathProgram"/> in the kernel with its maps.</summary>
internal sealed class FastPathTables : IDisposable
{
    private const int CapacityMin = 256;

    private FastPathTables(FastPathUplinks uplinks, BpfProgram program, BpfMap<FrameMac, FastTarget> targets, BpfMap<AllowedSource, bool> sources) =>
        (Uplinks, Program, Targets, EndpointPorts) = (uplinks, program, targets, sources);

    public FastPathUplinks Uplinks { get; }

    public BpfProgram Program { get; }

    public BpfMap<FrameMac, FastTarget> Targets { get; }

    /// <summary>The allowed sources, and whether each has a network policy.</summary>
    public BpfMap<AllowedSource, bool> EndpointPorts { get; }

    /// <summary>True for a program of ours, of this version or another.</summary>
    public static bool IsOurs(BpfProgram program) => program.Name.StartsWith("mn_", StringComparison.Ordinal);

    /// <summary>Adopts the program that an earlier daemon attached to the VXLAN device, if it is identical to ours.</summary>
    public static FastPathTables? Adopt(ILinkHook hook, FastPathUplinks uplinks)
    {
        string name = FastPathProgram.NameOf(uplinks);
        return hook.Find(uplinks.Vxlan, program => program.Name == name) is { MapIds: [var targets, var sources, ..] } found
            ? new(uplinks, found, BpfMap<FrameMac, FastTarget>.Open(targets), BpfMap<AllowedSource, bool>.Open(sources))
            : null;
    }

    /// <param name="entries">The current number of entries. The maps get room for twice as many.</param>
    /// <param name="flowCache">Null where the uplinks have none.</param>
    public static FastPathTables Make(FastPathUplinks uplinks, int entries, FlowCacheTables? flowCache = null)
    {
        int capacity = Math.Max(CapacityMin, entries * 2);
        BpfMap<FrameMac, FastTarget> targets = BpfMap<FrameMac, FastTarget>.Create("mn_targets", capacity);
        BpfMap<AllowedSource, bool> sources = BpfMap<AllowedSource, bool>.Create("mn_stations", capacity);
        ulong[] code = FastPathProgram.Write(uplinks, targets.DescriptorNumber, sources.DescriptorNumber, flowCache?.Leases.DescriptorNumber ?? 0);
        return new(uplinks, BpfProgram.Load(FastPathProgram.NameOf(uplinks), code), targets, sources);
    }

    /// <summary>False if the host's programs now use a different flow cache map.</summary>
    public bool GoesWith(FlowCacheTables? flowCache) => flowCache is null || Program.MapIds.Contains(flowCache.Learning.MapIds[0]);

    /// <summary>Reconciles the maps. Correct entries are not touched.</summary>
    /// <returns>The number of changed entries, not counting those of deleted links; null when a map is too small.</returns>
    public int? Fill(FastPathEntries wanted) =>
        EndpointPorts.Fill(wanted.EndpointPorts, (source, _) => wanted.Keeps(source), (source, _) => wanted.HasLink(source.LinkIndex))
            + Targets.Fill(wanted.Targets, (mac, target) => wanted.Keeps(mac, target.LinkIndex), (_, target) => wanted.HasLink(target.LinkIndex));

    public void Dispose()
    {
        Program.Dispose();
        Targets.Dispose();
        EndpointPorts.Dispose();
    }
}
