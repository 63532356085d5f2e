using System.Collections.Concurrent;
using MeshNet.Actors.Dns;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>The DNS servers of all sandboxes on this host, and the timers for their heartbeats and checks.</summary>
public sealed class NameServers : INameServers, IAsyncDisposable
{
    /// <summary>Concurrent server starts or stops, one thread each: replacing old rules blocks in the kernel for about 15 ms.</summary>
    private const int ThreadsMax = 16;

    private readonly NameServerSettings _settings;
    private readonly NameCounters _counters = new();
    private readonly UpstreamForwarder _upstreams;
    private readonly SharedParts _shared;
    private readonly DatagramLoop _loop = new();
    private readonly SandboxWatch _sandboxes = new();
    private readonly SemaphoreSlim _starts = new(ThreadsMax);
    private readonly ConcurrentDictionary<NameServer, byte> _servers = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly ulong _ownInode;
    private readonly Task _beats;

    public NameServers(NameServerSettings settings)
        : this(settings, handover: null)
    {
    }

    public NameServers(NameServerSettings settings, SocketHandover? handover)
    {
        _settings = settings;
        _upstreams = new UpstreamForwarder(settings);
        _shared = new(settings, _counters, _upstreams, Limiter.Of(settings.ConnectionsMax), _loop, handover);
        using (NetworkNamespace own = NetworkNamespace.OpenCurrent())
        {
            _ownInode = own.Inode;
        }

        _beats = RepeatAsync(settings.AliveInterval, Beat, _stopping.Token);
        _beats.ObserveLoop("the heartbeat of the DNS servers");
        // A loop of its own, which nothing waits for: a check reads a file that a container may have mounted from a hung file system.
        RepeatAsync(settings.AliveInterval * NameServer.BeatsPerCheck, server => server.Check(), _stopping.Token).ObserveLoop("the checks of the DNS servers");
    }

    /// <summary>Sets the upstream DNS servers; if empty, those in the host's resolv.conf are used.</summary>
    public void Use(IReadOnlyList<IPEndPoint> upstreams) => _upstreams.Use(upstreams);

    public NameCounts Counts => _counters.Counts;

    public void WatchRules(Action<string> drifted) => _shared.Drifted = drifted;

    public void WatchLookups(IReadOnlyDictionary<string, LookupObserver> observers) =>
        _shared.Observers = observers;

    public bool HasAppeared(string sandboxPath) => SandboxNamespace.Exists(sandboxPath);

    /// <summary>Starts the server for the host itself, which the caller disposes of first.</summary>
    /// <exception cref="IOException">The port is taken, or the kernel refused.</exception>
    public HostDnsServer StartForHost(IPEndPoint address, NameTable table) => new(address, table, _shared);

    /// <summary>Starts a server for WireGuard clients, which the caller disposes of first.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public HostDnsServer StartForClients(NetworkNamespace inside, IPEndPoint address, NameTable table) =>
        new(address, table, _shared, inside);

    public async Task<INameServer> StartAsync(NameSandbox sandbox, NameTable table, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(sandbox);
        NetworkNamespace opened =
            await SandboxNamespace.OpenAsync(sandbox.Path, _sandboxes, _settings.SandboxAppears, cancellation);
        try
        {
            if (opened.Inode == _ownInode)
            {
                throw new IOException("it is in the host's own network namespace, which meshnet does not serve");
            }

            await _starts.WaitAsync(cancellation);
            try
            {
                // The sandbox's previous server may still be cleaning up, and would remove the new rules along with its own.
                foreach (NameServer former in _servers.Keys.Where(server => server.Path == sandbox.Path))
                {
                    await former.SuspendAsync();
                }

                NameServer server = await OwnThread.RunAsync(() => NameServer.Start(opened, sandbox, table, _shared));
                _servers.TryAdd(server, 0);
                if (_stopping.IsCancellationRequested)
                {
                    await server.SuspendAsync();
                }

                return server;
            }
            finally
            {
                _starts.Release();
            }
        }
        catch
        {
            opened.Dispose();
            throw;
        }
    }

    /// <summary>Suspends every server, so that Docker's resolver takes over at once instead of after the rules expire.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync();
        await _beats;
        ParallelOptions atOnce = new() { MaxDegreeOfParallelism = ThreadsMax };
        await Parallel.ForEachAsync(_servers.Keys, atOnce, (server, _) => new(server.SuspendAsync()));
        _loop.Dispose();
        _sandboxes.Dispose();
        _stopping.Dispose();
        _starts.Dispose();
    }

    private void Beat(NameServer server)
    {
        server.Beat();
        if (server.IsClosed)
        {
            _servers.TryRemove(server, out _);
        }
    }

    private async Task RepeatAsync(TimeSpan interval, Action<NameServer> action, CancellationToken stopping)
    {
        using PeriodicTimer timer = new(interval);
        try
        {
            while (await timer.WaitForNextTickAsync(stopping))
            {
                foreach (NameServer server in _servers.Keys)
                {
                    action(server);
                }
            }
        }
        catch (OperationCanceledException)
        {
            // Disposed; DisposeAsync suspends the servers.
        }
    }
}
