using MeshNet.Linux.Bpf;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.FastPath;

/// <summary>The two programs at a host's interface, with their map. The shortcuts of all overlays of a mesh share them.</summary>
internal sealed class FlowCacheTables : IDisposable
{
    /// <summary>Containers of other hosts that are spoken to at a time. One more takes the place of the one that has been silent longest.</summary>
    private const int LeasesMax = 4096;

    private FlowCacheTables(BpfProgram decapsulation, BpfProgram learning, BpfMap<FlowCacheKey, FlowCacheEntry> leases) =>
        (Decapsulation, Learning, Leases) = (decapsulation, learning, leases);

    public BpfProgram Decapsulation { get; }

    public BpfProgram Learning { get; }

    public BpfMap<FlowCacheKey, FlowCacheEntry> Leases { get; }

    /// <summary>Of both programs. Two meshes on one host have two ports.</summary>
    public static string NameOf(ushort port) => string.Create(CultureInfo.InvariantCulture, $"{OverlayNames.FlowCacheLinkPrefix}{port}");

    /// <summary>What is attached to an interface of the calling thread's namespace; null where that is not just what we would attach.</summary>
    public static FlowCacheTables? Adopt(ushort port, int underlay)
    {
        BpfProgram? decapsulation = TcxHook.Ingress.Find(underlay, program => program.Name == NameOf(port));
        BpfProgram? learning = TcxHook.Egress.Find(underlay, program => program.Name == NameOf(port));
        if (decapsulation?.MapIds is [var id] && learning?.MapIds.Contains(id) == true)
        {
            BpfMap<FlowCacheKey, FlowCacheEntry> leases = BpfMap<FlowCacheKey, FlowCacheEntry>.Open(id);
            if (leases.Name == MapName(port, underlay))
            {
                return new(decapsulation, learning, leases);
            }

            leases.Dispose();
        }

        decapsulation?.Dispose();
        learning?.Dispose();
        return null;
    }

    public static FlowCacheTables Make(ushort port, int underlay)
    {
        BpfMap<FlowCacheKey, FlowCacheEntry> leases = BpfMap<FlowCacheKey, FlowCacheEntry>.Create(MapName(port, underlay), LeasesMax, evicts: true);
        return new(
            BpfProgram.Load(NameOf(port), DecapsulationProgram.Write(port, underlay, leases.DescriptorNumber)),
            BpfProgram.Load(NameOf(port), LearningProgram.Write(port, leases.DescriptorNumber)),
            leases);
    }

    public void Dispose()
    {
        Decapsulation.Dispose();
        Learning.Dispose();
        Leases.Dispose();
    }

    private static string MapName(ushort port, int underlay) =>
        FrameCode.NameOf([.. DecapsulationProgram.Write(port, underlay, 0), .. LearningProgram.Write(port, 0)]);
}
