using MeshNet.Linux.Namespaces;
using Tmds.Linux;
using static MeshNet.Linux.Interop.LibcAdditions;
using static MeshNet.Linux.Interop.LibNftables;

namespace MeshNet.Linux.Nftables;

/// <summary>
/// Turns nft(8) commands into netlink messages with libnftables. The library never reads a real ruleset, because it
/// crashes on some and is slow on large ones (docs/internals/design/runtime.md): it sees no tables, and no link but the
/// loopback.
/// </summary>
internal static class NftablesCompiler
{
    /// <summary>The runtime's own descriptors are among the lowest, and any thread may need one to map code.</summary>
    private const uint DescriptorsKept = 256;

    private const string ErrorPrefix = "Error: ";

    /// <summary>libnftables has global state, and looks up protocols with libc functions that share a buffer.</summary>
    private static readonly Lock s_library = new();

    private static NetworkNamespace? s_empty;

    /// <returns>The batch that nft would send.</returns>
    /// <exception cref="NftablesException">The commands are wrong, or the library is missing.</exception>
    public static byte[] Compile(string commands)
    {
        NetworkNamespace empty = LazyInitializer.EnsureInitialized(ref s_empty, NamespaceFile.CreateUnmounted);
        try
        {
            return DedicatedThread.Run(() =>
            {
                empty.Enter();

                // libnftables uses select(2), and libc aborts the process for a descriptor of 1024 or above.
                SystemCallException.ThrowIfNegative(
                    close_range(DescriptorsKept, uint.MaxValue, CLOSE_RANGE_UNSHARE), "unshare the descriptor table");
                return CompileOnOwnThread(commands);
            });
        }
        catch (DllNotFoundException missing)
        {
            throw new NftablesException(
                "libnftables.so.1 is not installed: install the package libnftables1.", missing);
        }
    }

    private static byte[] CompileOnOwnThread(string commands)
    {
        using BatchRecorder recorder = new();
        lock (s_library)
        {
            int socket = NextDescriptor();
            nint context = nft_ctx_new(0);
            if (context == 0)
            {
                throw new NftablesException("nftables could not create a context: out of memory.");
            }

            try
            {
                recorder.Replace(socket);
                Run(context, commands);
            }
            finally
            {
                nft_ctx_free(context);
            }
        }

        return recorder.ReadBatch();
    }

    private static void Run(nint context, string commands)
    {
        if (nft_ctx_buffer_output(context) != 0 || nft_ctx_buffer_error(context) != 0)
        {
            throw new NftablesException("nftables could not allocate its buffers: out of memory.");
        }

        if (nft_run_cmd_from_buffer(context, commands) != 0)
        {
            string reason = FirstLine(Marshal.PtrToStringUTF8(nft_ctx_get_error_buffer(context)) ?? "");
            throw new NftablesException(reason.Length > 0 ? reason : "nftables refused without a reason");
        }
    }

    /// <summary>Predicts the library's socket: the lowest free descriptor in this thread's private table.</summary>
    private static int NextDescriptor()
    {
        int lowest = SystemCallException.ThrowIfNegative(
            LibC.eventfd(0, LibC.EFD_CLOEXEC), "find a descriptor for nftables");
        _ = LibC.close(lowest);
        return lowest;
    }

    /// <summary>The other lines of an error underline the mistake, which is readable only on a terminal.</summary>
    private static string FirstLine(string error)
    {
        string line = error.Trim().Split('\n')[0].Trim();
        return line.StartsWith(ErrorPrefix, StringComparison.Ordinal) ? line[ErrorPrefix.Length..] : line;
    }
}
