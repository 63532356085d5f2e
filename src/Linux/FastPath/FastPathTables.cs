using MeshNet.Linux.Bpf;

namespace MeshNet.Linux.FastPath;

/// <summary>One <see cref="FastPathProgram"/> in the kernel with its maps.</summary>
internal sealed class FastPathTables : IDisposable
{
    private const int CapacityMin = 256;

    private FastPathTables(FastPathUplinks uplinks, BpfProgram program, BpfMap<FrameMac, FastTarget> targets, BpfMap<AllowedSource, bool> stations) =>
        (Uplinks, Program, Targets, Stations) = (uplinks, program, targets, stations);

    public FastPathUplinks Uplinks { get; }

    public BpfProgram Program { get; }

    public BpfMap<FrameMac, FastTarget> Targets { get; }

    /// <summary>Who may speak, and whether it is closed.</summary>
    public BpfMap<AllowedSource, bool> Stations { get; }

    /// <summary>True for a program of ours, of this version or another.</summary>
    public static bool IsOurs(BpfProgram program) => program.Name.StartsWith("mn_", StringComparison.Ordinal);

    /// <summary>What an earlier daemon has attached to the VXLAN device, if it is just what we would.</summary>
    public static FastPathTables? Adopt(ILinkHook hook, FastPathUplinks uplinks)
    {
        string name = FastPathProgram.NameOf(uplinks);
        return hook.Find(uplinks.Vxlan, program => program.Name == name) is { MapIds: [var targets, var stations, ..] } found
            ? new(uplinks, found, BpfMap<FrameMac, FastTarget>.Open(targets), BpfMap<AllowedSource, bool>.Open(stations))
            : null;
    }

    /// <param name="entries">How many there are. There is room for as many again.</param>
    /// <param name="flowCache">Null where the uplinks have none.</param>
    public static FastPathTables Make(FastPathUplinks uplinks, int entries, FlowCacheTables? flowCache = null)
    {
        int capacity = Math.Max(CapacityMin, entries * 2);
        BpfMap<FrameMac, FastTarget> targets = BpfMap<FrameMac, FastTarget>.Create("mn_targets", capacity);
        BpfMap<AllowedSource, bool> stations = BpfMap<AllowedSource, bool>.Create("mn_stations", capacity);
        ulong[] code = FastPathProgram.Write(uplinks, targets.DescriptorNumber, stations.DescriptorNumber, flowCache?.Leases.DescriptorNumber ?? 0);
        return new(uplinks, BpfProgram.Load(FastPathProgram.NameOf(uplinks), code), targets, stations);
    }

    /// <summary>False where the host's programs have another map by now.</summary>
    public bool GoesWith(FlowCacheTables? flowCache) => flowCache is null || Program.MapIds.Contains(flowCache.Learning.MapIds[0]);

    /// <summary>Makes the maps as wanted. What is right is not touched.</summary>
    /// <returns>How many entries were changed, without those of links that have ended; null when there is no room for all.</returns>
    public int? Fill(FastPathEntries wanted) =>
        Stations.Fill(wanted.Stations, (station, _) => wanted.Keeps(station), (station, _) => wanted.HasLink(station.LinkIndex))
            + Targets.Fill(wanted.Targets, (mac, target) => wanted.Keeps(mac, target.LinkIndex), (_, target) => wanted.HasLink(target.LinkIndex));

    public void Dispose()
    {
        Program.Dispose();
        Targets.Dispose();
        Stations.Dispose();
    }
}
