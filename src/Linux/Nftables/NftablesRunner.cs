using MeshNet.Linux.Namespaces;
using Tmds.Linux;
using static MeshNet.Linux.Interop.LibcAdditions;
using static MeshNet.Linux.Interop.LibNftables;

namespace MeshNet.Linux.Nftables;

/// <summary>Runs nftables commands, nft(8), within this process. All commands of one call are one transaction.</summary>
public static class NftablesRunner
{
    /// <summary>The runtime's own descriptors are among the lowest, and any thread may need one to map compiled code.</summary>
    private const uint DescriptorsKept = 256;

    /// <summary>The prefix of libnftables' error messages.</summary>
    private const string Mark = "Error: ";

    /// <summary>
    /// libnftables looks up protocol names and numbers with libc functions that share one static buffer. Without this lock, a rule about igmp would
    /// occasionally be read or written with another thread's protocol.
    /// </summary>
    private static readonly Lock Library = new();

    /// <summary>Carries out commands, one a line, in a network namespace; null is the calling thread's.</summary>
    /// <exception cref="NftablesException">A command was refused; none was carried out.</exception>
    public static void Run(string commands, NetworkNamespace? networkNamespace = null) =>
        Execute(commands, outputFlags: 0, networkNamespace);

    /// <summary>Carries out a list command and gives its answer as JSON, libnftables-json(5).</summary>
    /// <param name="command">Such as "list table inet meshnet".</param>
    /// <param name="networkNamespace">Null is the calling thread's.</param>
    /// <exception cref="NftablesException">The command was refused, as for a table that does not exist.</exception>
    public static string ListJson(string command, NetworkNamespace? networkNamespace = null) =>
        Execute(command, NFT_CTX_OUTPUT_JSON, networkNamespace);

    private static string Execute(string commands, uint outputFlags, NetworkNamespace? networkNamespace)
    {
        ArgumentNullException.ThrowIfNull(commands);
        try
        {
            return DedicatedThread.Run(() =>
            {
                networkNamespace?.Enter();
                return ExecuteAlone(commands, outputFlags);
            });
        }
        catch (DllNotFoundException exception)
        {
            throw new NftablesException("libnftables.so.1 is not installed: install the package libnftables1.", exception);
        }
    }

    /// <summary>
    /// libnftables uses select(2), and libc aborts the process for a descriptor of 1024 or above. So this throwaway thread unshares the descriptor table and
    /// keeps only the lowest descriptors.
    /// </summary>
    private static string ExecuteAlone(string commands, uint outputFlags)
    {
        SystemCallException.ThrowIfNegative(
            close_range(DescriptorsKept, uint.MaxValue, CLOSE_RANGE_UNSHARE), "unshare the descriptor table");
        int socket = -1;
        try
        {
            lock (Library)
            {
                return Execute(commands, outputFlags, ref socket);
            }
        }
        finally
        {
            if (socket >= 0)
            {
                _ = LibC.close(socket);
            }
        }
    }

    /// <summary>A context holds a socket of its namespace, so each call has its own: 0.1 ms.</summary>
    /// <param name="socket">Receives a duplicate of that socket. After a deletion the last close blocks for about 20 ms, which must happen outside the lock.</param>
    private static string Execute(string commands, uint outputFlags, ref int socket)
    {
        int next = NextDescriptor();
        nint context = nft_ctx_new(0);
        if (context == 0)
        {
            throw new NftablesException("nftables could not create a context: does the process have CAP_NET_ADMIN?");
        }

        try
        {
            socket = LibC.dup(next);
            nft_ctx_output_set_flags(context, outputFlags);
            if (nft_ctx_buffer_output(context) != 0 || nft_ctx_buffer_error(context) != 0)
            {
                throw new NftablesException("nftables could not allocate its buffers: out of memory.");
            }

            int result = nft_run_cmd_from_buffer(context, commands);
            if (result == 0)
            {
                return Marshal.PtrToStringUTF8(nft_ctx_get_output_buffer(context)) ?? "";
            }

            string failureMessage = Marshal.PtrToStringUTF8(nft_ctx_get_error_buffer(context)) ?? "";
            throw new NftablesException(FirstSentence(failureMessage) is { Length: > 0 } reason ? reason : "nftables refused without a reason");
        }
        finally
        {
            nft_ctx_free(context);
        }
    }

    /// <summary>Predicts the library's socket, which it does not expose: the lowest free descriptor in this thread's private table.</summary>
    private static int NextDescriptor()
    {
        int lowest = SystemCallException.ThrowIfNegative(LibC.eventfd(0, LibC.EFD_CLOEXEC), "find a descriptor for nftables");
        _ = LibC.close(lowest);
        return lowest;
    }

    /// <summary>The error's first line. The rest quotes the command and underlines the mistake, which is readable only on a terminal.</summary>
    private static string FirstSentence(string failureMessage)
    {
        string line = failureMessage.Trim().Split('\n')[0].Trim();
        return line.StartsWith(Mark, StringComparison.Ordinal) ? line[Mark.Length..] : line;
    }
}

/// <summary>nftables rejected a command. The message is the first line of its error.</summary>
public sealed class NftablesException : IOException
{
    public NftablesException(string message)
        : base(message)
    {
    }

    public NftablesException(string message, Exception inner)
        : base(message, inner)
    {
    }
}
