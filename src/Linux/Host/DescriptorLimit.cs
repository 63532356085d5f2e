namespace MeshNet.Linux.Host;

/// <summary>How many file descriptors this process may have: RLIMIT_NOFILE.</summary>
public static class DescriptorLimit
{
    private const string Action = "the limit on open files";

    /// <summary>The soft limit, which is the one in force.</summary>
    public static unsafe int Current
    {
        get
        {
            ulong* limits = stackalloc ulong[2];
            SystemCallException.ThrowIfNegative(LibcAdditions.getrlimit(LibcAdditions.RLIMIT_NOFILE, limits), $"read {Action}");
            return (int)Math.Min(limits[0], int.MaxValue);
        }
    }

    /// <summary>Raises the soft limit, which is 1,024 under systemd and in most shells, to the hard one. Native AOT's runtime does not do that.</summary>
    /// <exception cref="SystemCallException">The kernel refused.</exception>
    public static unsafe void Raise()
    {
        ulong* limits = stackalloc ulong[2];
        SystemCallException.ThrowIfNegative(LibcAdditions.getrlimit(LibcAdditions.RLIMIT_NOFILE, limits), $"read {Action}");
        if (limits[0] < limits[1])
        {
            limits[0] = limits[1];
            SystemCallException.ThrowIfNegative(LibcAdditions.setrlimit(LibcAdditions.RLIMIT_NOFILE, limits), $"raise {Action}");
        }
    }

    /// <summary>The number of open descriptors. Counting needs one, so a failure means that the limit is reached.</summary>
    public static unsafe int CountOpen()
    {
        // Since Linux 6.2 the directory's size is that number. Listing it costs a system call for each descriptor.
        Tmds.Linux.stat directory;
        fixed (byte* path = "/proc/self/fd\0"u8)
        {
            if (Tmds.Linux.LibC.stat(path, &directory) == 0 && (long)directory.st_size > 0)
            {
                return (int)(long)directory.st_size;
            }
        }

        try
        {
            return Directory.EnumerateFileSystemEntries("/proc/self/fd").Count();
        }
        catch (IOException)
        {
            return Current;
        }
    }
}
