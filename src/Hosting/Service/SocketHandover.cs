using MeshNet.Linux.Host;

namespace MeshNet.Hosting.Service;

/// <summary>
/// Passes the sandboxes' DNS sockets from one daemon to the next through systemd's file descriptor store. Queries that arrive during a restart
/// wait in the socket and are answered late. The store holds a socket only between two daemons, because it keeps its network namespace alive.
/// </summary>
public sealed class SocketHandover : IDisposable
{
    private const string Prefix = "dns-";

    /// <summary>Fixed, because the daemon that hands the listener over may be of another version.</summary>
    private const string ListenerName = Prefix + "docker-api";

    /// <summary>Sockets still unclaimed after this long belong to containers that have stopped.</summary>
    private static readonly TimeSpan s_claimTimeout = TimeSpan.FromMinutes(1);

    private readonly ServiceManager _manager;
    private readonly Dictionary<string, Socket[]> _inherited;
    private readonly Lock _lock = new();
    private readonly ITimer _expiry;
    private volatile bool _isStopping;

    /// <param name="inherited">All descriptors that this process was started with.</param>
    public SocketHandover(ServiceManager manager, IEnumerable<(int Descriptor, string Name)> inherited, TimeProvider time)
    {
        _manager = manager;
        _inherited = inherited.Where(one => one.Name.StartsWith(Prefix, StringComparison.Ordinal)).GroupBy(one => one.Name)
            .ToDictionary(group => group.Key, group => group.Select(one => DescriptorPassing.Adopt(one.Descriptor)).ToArray());
        foreach (string name in _inherited.Keys)
        {
            manager.Unstore(name);
        }

        _expiry = time.CreateTimer(_ => CloseUnclaimed(), null, s_claimTimeout, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Marks the daemon as stopping: servers suspended from now on hand their sockets to the next daemon.</summary>
    public void Begin() => _isStopping = true;

    /// <param name="inode">The inode of the sandbox's network namespace; it is not reused while the sockets are open.</param>
    /// <returns>Whether the sockets were passed on.</returns>
    public bool Give(ulong inode, Socket datagrams, Socket listener) =>
        _isStopping && _manager.Store(NameOf(inode), datagrams, listener);

    /// <summary>The previous daemon's sockets for a sandbox; null if it left none, or a full store accepted only one.</summary>
    public (Socket Datagrams, Socket Listener)? Take(ulong inode)
    {
        lock (_lock)
        {
            if (_inherited.GetValueOrDefault(NameOf(inode)) is not [var one, var other])
            {
                return null;
            }

            _inherited.Remove(NameOf(inode));
            return one.SocketType == SocketType.Dgram ? (one, other) : (other, one);
        }
    }

    /// <summary>Keeps the Docker API's listening socket in the store from now on, so that calls wait in it after a crash too.</summary>
    /// <returns>Whether the socket will outlive this daemon.</returns>
    public bool KeepListener(Socket listener) => _manager.Store(ListenerName, listener);

    /// <summary>The previous daemon's listening socket of the Docker API, or null.</summary>
    public Socket? TakeListener()
    {
        lock (_lock)
        {
            return _inherited.GetValueOrDefault(ListenerName) is [var listener] && _inherited.Remove(ListenerName) ? listener : null;
        }
    }

    public void Dispose()
    {
        _expiry.Dispose();
        CloseUnclaimed();
    }

    private static string NameOf(ulong inode) => string.Create(CultureInfo.InvariantCulture, $"{Prefix}{inode}");

    private void CloseUnclaimed()
    {
        lock (_lock)
        {
            foreach (Socket socket in _inherited.Values.SelectMany(sockets => sockets))
            {
                socket.Dispose();
            }

            _inherited.Clear();
        }
    }
}
