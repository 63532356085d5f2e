using System.Text;
using Microsoft.Win32.SafeHandles;
using Tmds.Linux;

namespace MeshNet.Linux.Interop;

/// <summary>System calls that take paths, which Tmds.LibC wants as zero-terminated bytes. A negative result: errno says why.</summary>
internal static unsafe class PathCalls
{
    public static int Open(string path, int flags, ushort mode = 0)
    {
        fixed (byte* bytes = Terminated(path))
        {
            return LibC.open(bytes, flags, mode);
        }
    }

    /// <summary>Opens a path for its metadata as if <paramref name="root"/> were the root: openat2(2).</summary>
    public static int OpenInRoot(string root, string path)
    {
        const long Openat2 = 437;
        const ulong ResolveInRoot = 0x10;
        int directory = Open(root, LibC.O_PATH | LibC.O_CLOEXEC);
        if (directory < 0)
        {
            return directory;
        }

        using SafeFileHandle opened = new(directory, ownsHandle: true);
        ulong* how = stackalloc ulong[] { (ulong)(LibC.O_PATH | LibC.O_CLOEXEC), 0, ResolveInRoot };
        fixed (byte* bytes = Terminated(path))
        {
            return (int)LibcAdditions.syscall(Openat2, directory, bytes, how, 3 * sizeof(ulong));
        }
    }

    public static int Mount(string source, string target, string? type, ulong_t flags)
    {
        fixed (byte* sourceBytes = Terminated(source), targetBytes = Terminated(target), typeBytes = type is null ? null : Terminated(type))
        {
            return LibC.mount(sourceBytes, targetBytes, typeBytes, flags, null);
        }
    }

    public static int Unmount(string target, int flags)
    {
        fixed (byte* bytes = Terminated(target))
        {
            return LibC.umount2(bytes, flags);
        }
    }

    private static byte[] Terminated(string text) => Encoding.UTF8.GetBytes(text + '\0');
}
