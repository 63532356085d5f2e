using MeshNet.Linux.Bpf;
using MeshNet.Linux.Names;

namespace MeshNet.Linux.FastPath;

/// <summary>The two programs on the underlay interface, and their map. The flow caches of all overlays of a mesh share them.</summary>
internal sealed class FlowCacheTables : IDisposable
{
    /// <summary>The number of remote containers cached at a time. One more evicts the least recently used.</summary>
    private const int EntriesMax = 4096;

    private FlowCacheTables(BpfProgram decapsulation, BpfProgram learning, BpfMap<FlowCacheKey, FlowCacheEntry> cache) =>
        (Decapsulation, Learning, Entries) = (decapsulation, learning, cache);

    public BpfProgram Decapsulation { get; }

    public BpfProgram Learning { get; }

    public BpfMap<FlowCacheKey, FlowCacheEntry> Entries { get; }

    /// <summary>The name of both programs. Two meshes on one host use different ports.</summary>
    public static string NameOf(ushort port) => string.Create(CultureInfo.InvariantCulture, $"{OverlayNames.FlowCacheLinkPrefix}{port}");

    /// <summary>Adopts the programs on an interface of the calling thread's namespace; null if they differ from what we would attach.</summary>
    public static FlowCacheTables? Adopt(ushort port, int underlay)
    {
        BpfProgram? decapsulation = TcxHook.Ingress.Find(underlay, program => program.Name == NameOf(port));
        BpfProgram? learning = TcxHook.Egress.Find(underlay, program => program.Name == NameOf(port));
        if (decapsulation?.MapIds is [var id] && learning?.MapIds.Contains(id) == true)
        {
            BpfMap<FlowCacheKey, FlowCacheEntry> cache = BpfMap<FlowCacheKey, FlowCacheEntry>.Open(id);
            if (cache.Name == MapName(port, underlay))
            {
                return new(decapsulation, learning, cache);
            }

            cache.Dispose();
        }

        decapsulation?.Dispose();
        learning?.Dispose();
        return null;
    }

    public static FlowCacheTables Make(ushort port, int underlay)
    {
        BpfMap<FlowCacheKey, FlowCacheEntry> cache = BpfMap<FlowCacheKey, FlowCacheEntry>.Create(MapName(port, underlay), EntriesMax, evicts: true);
        return new(
            BpfProgram.Load(NameOf(port), DecapsulationProgram.Write(port, underlay, cache.DescriptorNumber)),
            BpfProgram.Load(NameOf(port), LearningProgram.Write(port, cache.DescriptorNumber)),
            cache);
    }

    public void Dispose()
    {
        Decapsulation.Dispose();
        Learning.Dispose();
        Entries.Dispose();
    }

    private static string MapName(ushort port, int underlay) =>
        FrameCode.NameOf([.. DecapsulationProgram.Write(port, underlay, 0), .. LearningProgram.Write(port, 0)]);
}
