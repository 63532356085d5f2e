using MeshNet.Linux.Host;

namespace MeshNet.Hosting.Service;

/// <summary>Returns memory to the OS after startup or a burst. Both heaps would keep it: an idle daemon allocates too little to trigger a full GC.</summary>
public static class HeapTrimmer
{
    /// <summary>Compaction pauses all threads, so a larger heap is left to the background GC.</summary>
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
