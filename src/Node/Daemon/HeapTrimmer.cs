using MeshNet.Linux.Host;

namespace MeshNet.Node.Daemon;

/// <summary>What the start or a busy minute needed. Both heaps would keep it: a daemon at rest makes too little garbage for the old to be collected.</summary>
internal static class HeapTrimmer
{
    /// <summary>All threads stand still while a heap is compacted. A larger one is left to the collector, which works beside them.</summary>
    private const long CompactedBytesMax = 32 * 1024 * 1024;

    public static void GiveBack()
    {
        if (GC.GetTotalMemory(forceFullCollection: false) <= CompactedBytesMax)
        {
            GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        }

        NativeHeap.Trim();
    }
}
