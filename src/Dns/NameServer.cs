using System.Threading.RateLimiting;
using MeshNet.Actors.Dns;
using MeshNet.Hosting.Service;
using MeshNet.Linux.Dns;
using MeshNet.Linux.Host;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Dns;

/// <summary>The DNS server of one sandbox. Its heartbeat and its checks only report missing rules; <see cref="DnsActor"/> has them restored.</summary>
internal sealed class NameServer : INameServer
{
    /// <summary>Heartbeats between two checks of the sandbox; a check costs ten times as much as a heartbeat.</summary>
    public const int BeatsPerCheck = 5;

    /// <summary>Checks between two comparisons of the sandbox's tables, which makes 25 s.</summary>
    private const int ChecksPerComparison = 5;

    /// <summary>Checks between two probes while these are answered, so that a loss is known within 15 s.</summary>
    private const int ChecksPerProbe = 2;

    /// <summary>Heartbeats after which an exit's servers are added to resolv.conf: no other may stand in.</summary>
    private const int BeatsBeforeExitFallback = 2;

    /// <summary>Checks that may miss the file before the sandbox counts as gone.</summary>
    private const int AbsencesMax = 2;

    /// <summary>How long a suspending server waits for replies to forwarded queries.</summary>
    private static readonly TimeSpan s_drainTimeout = TimeSpan.FromMilliseconds(500);

    private readonly NameSandbox _sandbox;
    private readonly NetworkNamespace _namespace;
    private readonly CancellationTokenSource _stopping = new();
    private readonly TaskCompletionSource _ended = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly Lock _lock = new();
    private readonly EngineForwarder? _engine;
    private readonly SocketHandover? _handover;
    private readonly SandboxSockets _sockets;
    private readonly SandboxRules _rules;
    private readonly VirtualIpRules _virtual;
    private readonly SandboxResolver _resolver;
    private readonly DatagramService _datagrams;
    private readonly SandboxServers _servers;
    private readonly EngineFallback? _fallback;
    private readonly ChosenServers _chosen;
    private readonly EngineGuard _guard;
    private readonly DnsProbe _probe;
    private readonly SharedParts _shared;
    private Task _applying = Task.CompletedTask;
    private int _beats;
    private int _checks;
    private int _absences;
    private DateTime _resolverFileWritten;
    private volatile bool _areRulesMissing;
    private volatile string? _error;
    private volatile bool _isProbeLost;
    private volatile IPAddress? _bypass;
    private volatile bool _isFallbackDue;
    private bool _closed;
    private Task? _disposal;

    private NameServer(NetworkNamespace @namespace, NameSandbox sandbox, SandboxServers servers, NameTable table, SharedParts shared)
    {
        (NameServerSettings settings, NameCounters counters, UpstreamForwarder upstreams, RateLimiter connections, _, _handover) = shared;
        _shared = shared;
        _sandbox = sandbox;
        _namespace = @namespace;
        _engine = sandbox.EngineResolver ? new EngineForwarder(@namespace) : null;
        _sockets = _handover?.Take(@namespace.Inode) is (var datagrams, var listener)
            ? new(datagrams, listener)
            : SandboxSockets.Open(@namespace);
        _servers = servers;
        _chosen = new(upstreams, @namespace, servers.Mounted, servers.OfEngine)
        {
            ReadHostServers = () => HostNameServers.ForContainers(settings),
        };
        if (sandbox is { EngineResolver: true, ResolverFile: null })
        {
            IEnumerable<IPAddress> defaults = servers.OfEngine.IsEmpty ? _chosen.ReadHostServers() : servers.OfEngine;
            _fallback = new(sandbox.HasOwnGateway ? [.. defaults] : null, _chosen);
        }

        _guard = new(table);
        _rules = new SandboxRules(
            @namespace, _sockets.Datagrams, _sockets.Listener, servers.Redirected, FallbacksFor(table),
            settings.FailOpen, _guard.Installed);
        _probe = new DnsProbe(@namespace);
        _virtual = new VirtualIpRules(@namespace, sandbox.Path);
        CachedRoutes routes = new(() => OwnThread.RunAsync(() => @namespace.Run(SandboxRoutes.Read)), TimeProvider.System);
        HostNameServers host = new(settings);
        IReadOnlyList<IPEndPoint> hostServers = host.Current();
        _resolver = new SandboxResolver(settings, counters, table, _engine, upstreams, routes.ReadAsync, _stopping.Token)
        {
            Chosen = _chosen,
            HaveHostServersChanged = () => !host.Current().SequenceEqual(hostServers),
            AdmitToEngine = AdmitToEngineAsync,
            ReadSearchDomains = () => ContainerResolverFile.SearchDomains(ResolverFilePath),
            FindObserver = () => shared.Observers?.GetValueOrDefault(sandbox.Path),
        };
        _datagrams = new(_sockets.Datagrams, _resolver, counters, _stopping.Token);
        StreamService streams = new(_sockets.Listener, _resolver, settings, counters, connections, _stopping.Token);
        WatchAsync(_datagrams.Ended, streams.RunAsync()).ObserveLoop("a container's DNS server");
    }

    public string Path => _sandbox.Path;

    public string? Error => _error ?? (_isProbeLost ? "its loopback is down, or a firewall inside it drops queries to 127.0.0.12 or their replies" : null);

    public IPAddress? Bypass => _bypass;

    /// <summary>The container's resolv.conf, if we may write to it.</summary>
    private string? OwnResolverFile => _sandbox.IsResolverFileForeign ? null : _sandbox.ResolverFile;

    private string ResolverFilePath => _sandbox.ResolverFile ?? _resolver.Table.Container.ResolverFile;

    public Task Ended => _ended.Task;

    /// <summary>Starts a server, which owns the namespace's handle from then on. Takes some milliseconds.</summary>
    /// <exception cref="IOException">The kernel refused; everything is closed again.</exception>
    public static NameServer Start(NetworkNamespace @namespace, NameSandbox sandbox, NameTable table, SharedParts shared)
    {
        NameServer server = new(@namespace, sandbox, SandboxServers.Read(sandbox, shared.Settings), table, shared);
        bool installed = false;
        try
        {
            server._datagrams.Begin(shared.Loop);

            // After an earlier daemon has edited resolv.conf, any other content is the container's choice.
            bool isInherited = server.OwnResolverFile is not null && server._rules.AreInstalled();
            server._rules.Install();
            installed = true;
            if (!isInherited && server.OwnResolverFile is { } own)
            {
                ContainerResolverFile.Redirect(own);
            }

            return server;
        }
        catch
        {
            server.Close(installed ? server.Undo : null);
            throw;
        }
    }

    public bool IsClosed
    {
        get
        {
            lock (_lock)
            {
                return _closed;
            }
        }
    }

    public void Publish(NameTable table) => _resolver.Publish(table);

    public Task<SandboxRepairs> ApplyAsync(ImmutableArray<VirtualIp> virtualIps)
    {
        lock (_lock)
        {
            // A closed server's namespace may be gone, or be another server's. Most sandboxes have no virtual IPs, and need no thread.
            bool areRulesDue = _areRulesMissing || _isFallbackDue || _resolver.Table.Lookups is not null
                || _guard.Installed is not null;
            if (_closed || (!areRulesDue && virtualIps.IsEmpty && _virtual.AreEmpty))
            {
                return Task.FromResult(new SandboxRepairs(new(), new()));
            }

            Task<SandboxRepairs> applying = OwnThread.RunAsync(() => new SandboxRepairs(RestoreRules(), _virtual.Apply(virtualIps)));
            _applying = applying;
            return applying;
        }
    }

    public ValueTask DisposeAsync() => new(CloseAsync(Undo));

    public Task SuspendAsync() => CloseAsync(Suspend);

    /// <summary>Sends the heartbeat that keeps the rules active, reports missing rules, and stops the server if the sandbox is gone.</summary>
    public void Beat()
    {
        if (IsClosed)
        {
            return;
        }

        if (++_beats % BeatsPerCheck == 0 && IsGone())
        {
            // Open sockets would keep the namespace and its links alive forever.
            Close(lastStep: null);
            _ended.TrySetResult();
            return;
        }

        lock (_lock)
        {
            if (_closed || _areRulesMissing)
            {
                return;
            }

            if (_beats == BeatsBeforeExitFallback && _resolver.Table.Lookups?.ExitServers is not null)
            {
                _isFallbackDue = true;
                _shared.Drifted?.Invoke(Path);
            }

            switch (_rules.Beat())
            {
                case BeatOutcome.InPlace:
                    _error = null;
                    break;
                case BeatOutcome.Missing:
                    ReportMissingRules();
                    break;
                case BeatOutcome.Unsent:
                    _error = "its loopback interface is down";
                    break;
            }
        }
    }

    /// <summary>Tests the effect of the rules with packets, and looks for a resolv.conf that bypasses them.</summary>
    public void Check()
    {
        // The time of a link, or of two writes in one clock tick, hides a change until the next comparison.
        DateTime written = ContainerResolverFile.WrittenAt(ResolverFilePath);
        if (written != _resolverFileWritten || _checks % ChecksPerComparison == 0)
        {
            _resolverFileWritten = written;
            _bypass = _servers.FindBypass(ResolverFilePath);
        }

        lock (_lock)
        {
            if (_closed || _areRulesMissing)
            {
                return;
            }

            bool wasLost = _isProbeLost;
            _isProbeLost = !_probe.IsAnswered ?? wasLost;
            bool isFirst = _checks == 0;
            _checks++;
            bool compares = _checks % ChecksPerComparison == 0 && _applying.IsCompleted;

            // A lost probe counts only once: new rules do not help against the container's own firewall.
            if ((_isProbeLost && !wasLost) || (compares && _rules.AreAltered()))
            {
                ReportMissingRules();
                return;
            }

            if (_probe.IsAnswered != true || _checks % ChecksPerProbe == 0)
            {
                _probe.Send();
            }

            // Not at the first check: entrypoints that parse resolv.conf may expect Docker's one server.
            _isFallbackDue = !isFirst && _fallback?.IsStale(_resolver.Table) == true;
            // A service may have ended while no daemon ran, and a container may get its virtual IP's address later.
            bool hasInherited = isFirst && _virtual.FindInherited();
            bool lacksVirtualIps = _virtual.AreMissing() || (compares && _virtual.AreAltered());
            if (hasInherited || _isFallbackDue || _guard.IsStale(_resolver.Table) || lacksVirtualIps)
            {
                _shared.Drifted?.Invoke(Path);
            }
        }
    }

    private void ReportMissingRules()
    {
        _probe.Cancel();
        _areRulesMissing = true;
        _shared.Drifted?.Invoke(Path);
    }

    private bool IsGone()
    {
        _absences = SandboxNamespace.IsStill(_sandbox.Path, _namespace.Inode) ? 0 : _absences + 1;
        return _absences == AbsencesMax;
    }

    private KernelResult RestoreRules()
    {
        KernelResult result = new();
        if (!_areRulesMissing)
        {
            result.Try(KernelObject.Rules, SandboxRules.Table, () => UpdateRules(writesFile: _isFallbackDue));
            return result;
        }

        if (result.Try(KernelObject.Rules, SandboxRules.Table, _rules.Install))
        {
            _areRulesMissing = false;
            result.Try(KernelObject.Rules, SandboxRules.Table, () => UpdateRules(writesFile: false));
            return result.Edited($"restored its rules in the sandbox {Path}");
        }

        _error = $"its nftables rules were removed and cannot be restored: {result.Faults[0].Message}";
        return result;
    }

    private ImmutableArray<DnsFallback> FallbacksFor(NameTable table) =>
        _fallback?.For(table)
        ?? _servers.FallbacksTo(table.Lookups?.ExitServers is null ? [] : _chosen.ThroughExit(table));

    private void UpdateRules(bool writesFile)
    {
        NameTable table = _resolver.Table;
        _guard.Update(table, names => _rules.Use(FallbacksFor(table), names));
        if (writesFile)
        {
            _fallback?.Update(table);
        }
    }

    /// <summary>An update that is already under way may not have the name, so this can take two.</summary>
    private async Task AdmitToEngineAsync(string name)
    {
        for (Task next = _guard.Updated; IsMissing(); next = _guard.Updated)
        {
            _shared.Drifted?.Invoke(Path);
            await next;
        }

        bool IsMissing() => _guard.Installed?.Contains(name) == false && _guard.IsStale(_resolver.Table);
    }

    private async Task WatchAsync(params Task[] services)
    {
        try
        {
            await (await Task.WhenAny(services));
        }
        catch (Exception exception)
        {
            if (IsClosed)
            {
                return;
            }

            Close(Suspend);
            _ended.TrySetException(exception);
        }
    }

    private Task CloseAsync(Action lastStep)
    {
        lock (_lock)
        {
            return _disposal ??= OwnThread.RunAsync(() => Close(lastStep));
        }
    }

    /// <param name="lastStep">Cleanup in a sandbox that still exists; runs before the sockets close.</param>
    private void Close(Action? lastStep)
    {
        lock (_lock)
        {
            if (_closed)
            {
                return;
            }

            _closed = true;
        }

        try
        {
            // Its failure is its caller's to report.
            Task.WaitAny(_applying);
            lastStep?.Invoke();
        }
        finally
        {
            _stopping.Cancel();
            _stopping.Dispose();
            _datagrams.Dispose();
            _sockets.Dispose();
            _rules.Dispose();
            _probe.Cancel();
            _engine?.Dispose();
            _namespace.Dispose();
        }
    }

    private void Undo()
    {
        _rules.Remove();
        RestoreResolverFile();
        // A server that still has virtual IPs is only being replaced, and open connections need the rules meanwhile.
        if (_resolver.Table.VirtualIps.IsEmpty)
        {
            _virtual.Remove();
        }
    }

    /// <summary>
    /// Queries stay redirected to our port if the socket is handed to the next daemon, and also if there is no fallback resolver: clients retry a lost query,
    /// but not a refused one.
    /// </summary>
    private void Suspend()
    {
        _datagrams.Drain(s_drainTimeout);
        bool areRulesThere = _rules.Beat() != BeatOutcome.Missing;
        bool isHandedOver = _handover?.Give(_namespace.Inode, _sockets.Datagrams, _sockets.Listener) == true;
        if (!areRulesThere)
        {
            // The proxy addresses in the file lead nowhere without the rules.
            RestoreResolverFile();
            return;
        }

        UpdateRules(writesFile: true);
        if (!isHandedOver && (_sandbox.EngineResolver || _servers.HasFallback))
        {
            _rules.FailOpen();
        }
    }

    private void RestoreResolverFile()
    {
        _fallback?.Remove(_resolver.Table);
        if (OwnResolverFile is { } file && File.Exists(file))
        {
            ContainerResolverFile.Restore(file);
        }
    }
}
