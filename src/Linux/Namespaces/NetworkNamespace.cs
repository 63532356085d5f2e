using Tmds.Linux;
using static MeshNet.Linux.Interop.LibcAdditions;
using static Tmds.Linux.LibC;

namespace MeshNet.Linux.Namespaces;

/// <summary>A handle on a network namespace (network_namespaces(7)). The namespace lives at least as long as the handle.</summary>
public sealed class NetworkNamespace : IDisposable
{
    /// <summary>That of every thread outside <see cref="Run{T}"/>. To open it costs more than to enter it.</summary>
    private static NetworkNamespace? s_home;

    [ThreadStatic]
    private static bool s_isAway;

    private readonly SafeDescriptor _descriptor;

    private NetworkNamespace(SafeDescriptor descriptor, string description)
    {
        _descriptor = descriptor;
        Description = description;
        Inode = ReadInode();
    }

    /// <summary>Its name in messages: its path, or the process that it was taken from.</summary>
    public string Description { get; }

    /// <summary>The number that identifies a namespace while it lives, the one in "net:[4026531840]".</summary>
    public ulong Inode { get; }

    /// <summary>For netlink messages that refer to the namespace. Keep this object alive until the kernel has read them.</summary>
    internal int DescriptorNumber => _descriptor.Number;

    /// <summary>The calling thread's own.</summary>
    public static NetworkNamespace OpenCurrent() => Open("/proc/thread-self/ns/net", "the current network namespace");

    /// <summary>Opens the file that keeps a namespace, such as /run/meshnet/netns/demo or Docker's SandboxKey.</summary>
    /// <exception cref="SystemCallException">There is no such file, or no namespace is mounted on it (EINVAL).</exception>
    public static NetworkNamespace Open(string path) => Open(path, $"network namespace {path}");

    /// <summary>Opens the namespace of a process.</summary>
    /// <param name="processId">As this process sees it.</param>
    public static NetworkNamespace OpenOfProcess(int processId) =>
        Open($"/proc/{processId}/ns/net", $"the network namespace of process {processId}");

    public void Dispose() => _descriptor.Dispose();

    /// <summary>
    /// Runs a function inside the namespace, on the calling thread. It must not await or start threads, tasks or asynchronous I/O: a thread created there, by
    /// the pool for instance, would stay in the namespace for ever.
    /// </summary>
    public T Run<T>(Func<T> function)
    {
        ArgumentNullException.ThrowIfNull(function);
        NetworkNamespace home = LazyInitializer.EnsureInitialized(ref s_home, OpenCurrent);
        using NetworkNamespace? outside = s_isAway ? OpenCurrent() : null;
        Enter();
        s_isAway = true;
        try
        {
            return function();
        }
        finally
        {
            (outside ?? home).Return();
            s_isAway = outside is not null;
        }
    }

    /// <inheritdoc cref="Run{T}(Func{T})"/>
    public void Run(Action action) => Run(() =>
    {
        action();
        return 0;
    });

    /// <summary>Makes a socket that belongs to this namespace and may be used from anywhere.</summary>
    /// <param name="family">IPv4 or IPv6.</param>
    /// <param name="type">Stream, Dgram or Raw.</param>
    /// <param name="protocol">For raw sockets; the other types have a default.</param>
    public Socket CreateSocket(AddressFamily family, SocketType type, ProtocolType protocol = ProtocolType.Unspecified)
    {
        int domain = family switch
        {
            AddressFamily.InterNetwork => AF_INET,
            AddressFamily.InterNetworkV6 => AF_INET6,
            AddressFamily.Packet => AF_PACKET,
            _ => throw new ArgumentException($"A socket of family {family} is not supported: use IPv4, IPv6 or Packet.", nameof(family)),
        };
        int kind = type switch
        {
            SocketType.Stream => SOCK_STREAM,
            SocketType.Dgram => SOCK_DGRAM,
            SocketType.Raw => SOCK_RAW,
            _ => throw new ArgumentException($"A socket of type {type} is not supported: use Stream, Dgram or Raw.", nameof(type)),
        };
        // Only the system call happens inside: the Socket class may start threads, which would inherit the namespace.
        using SafeDescriptor descriptor = Run(() => new SafeDescriptor(SystemCallException.ThrowIfNegative(
            socket(domain, kind | SOCK_CLOEXEC, (int)protocol), $"open a socket in {Description}")));
        return new Socket(new SafeSocketHandle(descriptor.Release(), ownsHandle: true));
    }

    /// <summary>Enters without returning, for a thread that exits in the namespace.</summary>
    internal void Enter()
    {
        using BorrowedDescriptor used = new(_descriptor);
        SystemCallException.ThrowIfNegative(setns(used, CLONE_NEWNET), $"enter {Description}");
    }

    /// <summary>Fails fast on error: a thread that cannot return would run all later work in the wrong namespace.</summary>
    private void Return()
    {
        try
        {
            Enter();
        }
        catch (SystemCallException refusal)
        {
            Environment.FailFast("a thread cannot leave a network namespace", refusal);
        }
    }

    private static NetworkNamespace Open(string path, string description)
    {
        int number = SystemCallException.ThrowIfNegative(PathCalls.Open(path, O_RDONLY | O_CLOEXEC), $"open {description}");
        SafeDescriptor descriptor = new(number);
        try
        {
            // A file opens too if a namespace is not mounted on it yet, or not any more.
            if (ioctl(number, NS_GET_NSTYPE) != CLONE_NEWNET)
            {
                throw new SystemCallException($"open {description}, which holds no network namespace", EINVAL);
            }

            return new NetworkNamespace(descriptor, description);
        }
        catch
        {
            descriptor.Dispose();
            throw;
        }
    }

    private unsafe ulong ReadInode()
    {
        statx status;
        byte nothing = 0;
        using BorrowedDescriptor used = new(_descriptor);
        SystemCallException.ThrowIfNegative(statx(used, &nothing, AT_EMPTY_PATH, STATX_INO, &status), $"stat {Description}");
        return status.stx_ino;
    }
}
