namespace MeshNet.Linux.Host;

/// <summary>The C library's heap, used by libnftables, SQLite and the JIT compiler.</summary>
public static class NativeHeap
{
    /// <summary>Returns free pages to the kernel. By itself glibc keeps most of them for ever.</summary>
    public static void Trim() => _ = LibcAdditions.malloc_trim(0);
}
