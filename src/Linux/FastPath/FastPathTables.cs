using MeshNet.Linux.Bpf;

namespace MeshNet.Linux.FastPath;

/// <summary>One <see cref="FastPathProgram"/> in the kernel with its maps.</summary>
internal sealed class FastPathTables : IDisposable
{
    private const int CapacityMin = 256;
    private const string TranslationsName = "mn_nat";

    private FastPathTables(FastPathUplinks uplinks, BpfProgram program, BpfMap<FrameMac, FastTarget> targets, BpfMap<AllowedSource, bool> sources) =>
        (Uplinks, Program, Targets, Sources) = (uplinks, program, targets, sources);

    public FastPathUplinks Uplinks { get; }

    public BpfProgram Program { get; }

    public BpfMap<FrameMac, FastTarget> Targets { get; }

    /// <summary>The allowed sources, and whether each has a network policy.</summary>
    public BpfMap<AllowedSource, bool> Sources { get; }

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
        using BpfMap<int, NatEntry> translations = BpfMap<int, NatEntry>.Create(TranslationsName, 2 * capacity);
        ulong[] code = FastPathProgram.Write(
            uplinks,
            targets.DescriptorNumber,
            sources.DescriptorNumber,
            flowCache?.Entries.DescriptorNumber ?? 0,
            translations.DescriptorNumber);
        return new(uplinks, BpfProgram.Load(FastPathProgram.NameOf(uplinks), code), targets, sources);
    }

    /// <summary>The map that <see cref="NatFastPath"/> fills; null for a program of a version without it.</summary>
    public static BpfMap<int, NatEntry>? OpenTranslations(BpfProgram program)
    {
        BpfMap<int, NatEntry>? last = BpfMap<int, NatEntry>.OpenIfFitting(program.MapIds[^1]);
        if (last?.Name == TranslationsName)
        {
            return last;
        }

        last?.Dispose();
        return null;
    }

    /// <summary>False if the host's programs now use a different flow cache map.</summary>
    public bool GoesWith(FlowCacheTables? flowCache) => flowCache is null || Program.MapIds.Contains(flowCache.Learning.MapIds[0]);

    /// <summary>Reconciles the maps. Correct entries are not touched.</summary>
    /// <returns>The number of changed entries, not counting those of deleted links; null when a map is too small.</returns>
    public int? Fill(FastPathEntries wanted) =>
        Sources.Fill(wanted.Sources, (source, _) => wanted.Keeps(source), (source, _) => wanted.HasLink(source.LinkIndex))
            + Targets.Fill(wanted.Targets, (mac, target) => wanted.Keeps(mac, target.LinkIndex), (_, target) => wanted.HasLink(target.LinkIndex));

    public void Dispose()
    {
        Program.Dispose();
        Targets.Dispose();
        Sources.Dispose();
    }
}

/// <summary>Where <see cref="FastPathProgram"/> sends frames for a MAC.</summary>
/// <param name="IsClosed">The target is a local container with a network policy.</param>
[StructLayout(LayoutKind.Sequential, Pack = 1)]
internal readonly record struct FastTarget(int LinkIndex, bool IsClosed = false);

/// <summary>An overlay's links to other hosts. Packets that arrive on them are already checked, and are for local containers only.</summary>
/// <param name="Vxlan">The index of the VXLAN device.</param>
/// <param name="Direct">The index of the direct port; 0, which no link has, if there is none.</param>
/// <param name="FlowCache">Null if the VXLAN device does all encapsulation and decapsulation.</param>
internal readonly record struct FastPathUplinks(int Vxlan, int Direct, FlowCacheLink? FlowCache = null)
{
    /// <summary>Delivers by sending on the container's veth, for kernels that do not count what skips it.</summary>
    public bool UsesVeth { get; init; }

    public bool Has(int linkIndex) => linkIndex == Vxlan || linkIndex == Direct || linkIndex == FlowCache?.Port;
}

/// <summary>The veth of a <see cref="FlowCache"/>.</summary>
/// <param name="Port">The index of its end in the overlay's namespace.</param>
/// <param name="HostEnd">The index of its end in the host's namespace.</param>
/// <param name="Vni">The overlay's VNI.</param>
internal readonly record struct FlowCacheLink(int Port, int HostEnd, uint Vni);
