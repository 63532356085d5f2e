namespace MeshNet.Linux.Interop;

/// <summary>What Tmds.LibC lacks: names and constants as in the C library's headers. Nothing else imports C functions.</summary>
internal static partial class LibcAdditions
{
    private const string Library = "libc.so.6";

    /// <summary>linux/close_range.h: the calling thread first gets a descriptor table of its own. Since Linux 5.9.</summary>
    public const uint CLOSE_RANGE_UNSHARE = 1 << 1;

    /// <summary>linux/nsfs.h: returns the CLONE_NEW* constant of the namespace that a descriptor refers to.</summary>
    public const int NS_GET_NSTYPE = 0xb703;

    /// <summary>linux/sockios.h, linux/ethtool.h and net/if.h.</summary>
    public const int SIOCETHTOOL = 0x8946;
    public const uint ETHTOOL_GSG = 0x18;
    public const uint ETHTOOL_SSG = 0x19;
    public const int IFNAMSIZ = 16;
    public const int IfreqBytes = 40;

    /// <summary>sys/resource.h.</summary>
    public const int RLIMIT_NOFILE = 7;

    /// <summary>sys/file.h.</summary>
    public const int LOCK_EX = 2;
    public const int LOCK_NB = 4;
    public const int LOCK_UN = 8;

    /// <summary>sys/inotify.h.</summary>
    public const uint IN_MODIFY = 0x2;
    public const uint IN_MOVED_TO = 0x80;
    public const uint IN_CREATE = 0x100;
    public const uint IN_Q_OVERFLOW = 0x4000;
    public const uint IN_IGNORED = 0x8000;
    public const uint IN_ONLYDIR = 0x1000000;
    public const uint IN_ONESHOT = 0x80000000;
    public const int IN_CLOEXEC = 0x80000;

    /// <summary>sys/ptrace.h.</summary>
    public const long PTRACE_DETACH = 17;
    public const long PTRACE_SEIZE = 0x4206;
    public const long PTRACE_INTERRUPT = 0x4207;
    public const int PTRACE_EVENT_STOP = 128;

    /// <summary>siginfo_t of waitid: its size, and the offsets of code, process and status, in bytes.</summary>
    public const int SiginfoBytes = 128;
    public const int SiginfoCode = 8;
    public const int SiginfoProcess = 16;
    public const int SiginfoStatus = 24;

    /// <summary>sys/wait.h.</summary>
    public const int P_PID = 1;
    public const int WNOHANG = 1;
    public const int WSTOPPED = 2;
    public const int WEXITED = 4;

    /// <summary>Leaves the process to be waited for again.</summary>
    public const int WNOWAIT = 0x1000000;

    /// <summary>Only what the calling thread itself traces, and threads of every kind.</summary>
    public const int __WNOTHREAD = 0x20000000;
    public const int __WALL = 0x40000000;

    /// <summary>sys/timex.h: nothing disciplines the clock.</summary>
    public const int TIME_ERROR = 5;

    /// <summary>The size of struct timex. adjtimex only reads if its first field is zero.</summary>
    public const int TimexBytes = 256;

    /// <summary>malloc.h: 1 if any memory was given back.</summary>
    [LibraryImport(Library)]
    public static partial int malloc_trim(nuint pad);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int close_range(uint first, uint last, uint flags);

    /// <param name="limits">struct rlimit: the soft limit, then the hard one.</param>
    [LibraryImport(Library, SetLastError = true)]
    public static unsafe partial int getrlimit(int resource, ulong* limits);

    [LibraryImport(Library, SetLastError = true)]
    public static unsafe partial int setrlimit(int resource, ulong* limits);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int flock(int fd, int operation);

    [LibraryImport(Library, SetLastError = true)]
    public static unsafe partial int adjtimex(byte* buf);

    [LibraryImport(Library, SetLastError = true)]
    public static partial int inotify_init1(int flags);

    [LibraryImport(Library, SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    public static partial int inotify_add_watch(int fd, string pathname, uint mask);

    [LibraryImport(Library, SetLastError = true)]
    public static partial long ptrace(long request, int pid, nint addr, nint data);

    [LibraryImport(Library, SetLastError = true)]
    public static unsafe partial int waitid(int idtype, int id, byte* infop, int options);

    /// <summary>Adds to the calling thread's nice value and returns the new value.</summary>
    [LibraryImport(Library)]
    public static partial int nice(int increment);

    /// <summary>For system calls without a libc wrapper that take three arguments.</summary>
    [LibraryImport(Library, SetLastError = true)]
    public static unsafe partial long syscall(long number, long first, void* second, long third);

    /// <summary>For those that take four.</summary>
    [LibraryImport(Library, SetLastError = true)]
    public static unsafe partial long syscall(long number, long first, void* second, void* third, long fourth);

    /// <summary>"EEXIST" for 17; null for a number without a name. Must not be freed.</summary>
    [LibraryImport(Library)]
    public static partial nint strerrorname_np(int errnum);

    /// <summary>Tmds.LibC's import does not keep errno, so a signal would look like a failure.</summary>
    [LibraryImport(Library, SetLastError = true)]
    public static unsafe partial int poll(Tmds.Linux.pollfd* descriptors, nuint count, int timeout);
}
