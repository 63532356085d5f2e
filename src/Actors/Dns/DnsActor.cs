using MeshNet.Actors.Health;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Dns;

/// <summary>
/// Runs a DNS server in every local sandbox that has an endpoint, and publishes a new table to it whenever the view changes. Servers answer from their tables, so no
/// query waits for this actor.
/// </summary>
public sealed class DnsActor : TaskActor, IWithTimers, IBlocks
{
    /// <summary>The retry delay after a failure.</summary>
    public static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(5);

    /// <summary>Limit on requests waiting for one sandbox's server; more than a sandbox ever has endpoints.</summary>
    public const int RequestsPerSandboxMax = 64;

    /// <summary>How often the servers' errors are collected.</summary>
    private static readonly TimeSpan s_healthInterval = TimeSpan.FromSeconds(2);

    private readonly INameServers _servers;
    private readonly ISandboxMemory _memory;
    private readonly IActorRef _mesh;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SortedDictionary<string, Sandbox> _sandboxes = new(StringComparer.Ordinal);
    private readonly NameTables _tables = new();
    private readonly DnsHealth _health = new();
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly ProblemReporter _memoryProblems = new(Context.System);
    private RunningContainers _running = RunningContainers.None;
    private long _attempts;

    private readonly SortedDictionary<EndpointId, ServeSandbox> _remembered = [];

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    public DnsActor(INameServers servers, ISandboxMemory memory, IActorRef mesh)
    {
        _servers = servers;
        _memory = memory;
        _mesh = mesh;

        Receive<MeshView>(OnView);
        Receive<ServeSandbox>(OnServe);
        Receive<ReleaseSandbox>(OnRelease);
        Receive<LinkNames>(OnLinked);
        Receive<RunningContainers>(OnRunning);
        Receive<CheckHealth>(_ =>
        {
            _problems.Report(_health.Problems(_sandboxes.Values, _running));
            ReportRepairs();
        });
        Receive<Started>(OnStarted);
        Receive<StartFailed>(OnStartFailed);
        Receive<Ended>(OnEnded);
        Receive<Stopped>(OnStopped);
        Receive<Retry>(OnRetry);
        Receive<GetDnsStatus>(_ => Sender.Tell(Status()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    public static Props Props(INameServers servers, ISandboxMemory memory, IActorRef mesh) =>
        PropsFactory.Create(() => new DnsActor(servers, memory, mesh));

    protected override void PreStart()
    {
        ReadMemory();
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<RunningContainers>(Self);
        Timers.StartPeriodicTimer(nameof(CheckHealth), new CheckHealth(), s_healthInterval);
        // Request the view, so that a restarted actor need not wait for the next change.
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _problems.Clear();
        _memoryProblems.Clear();
        foreach (Sandbox sandbox in _sandboxes.Values.Where(sandbox => sandbox.State is SandboxState.Starting or SandboxState.Serving))
        {
            sandbox.Start?.Cancel();
            _ = SuspendServerAsync(sandbox.Place.Path, sandbox.Starting!, _log);
        }
    }

    /// <summary>Suspends a server, even one still starting: the next actor or daemon takes its sandbox over.</summary>
    private static async Task SuspendServerAsync(string path, Task<INameServer> starting, ILoggingAdapter log)
    {
        try
        {
            await (await starting.ConfigureAwait(false)).SuspendAsync().ConfigureAwait(false);
        }
        catch (Exception failure) when (!starting.IsCompletedSuccessfully)
        {
            log.Debug("the DNS server in {0} did not start: {1}", path, failure.Message);
        }
        catch (Exception failure)
        {
            WarnOfIncompleteCleanup(log, path, failure);
        }
    }

    private static void WarnOfIncompleteCleanup(ILoggingAdapter log, string path, Exception failure) =>
        log.Warning("DNS cleanup in {0} may be incomplete: {1}", path, failure.Message);

    private DnsStatus Status() => new(_servers.Counts, [.. _sandboxes.Values.Select(sandbox => sandbox.Status)]);

    private void OnView(MeshView view)
    {
        IReadOnlySet<NetworkId> changed = _tables.Update(view);
        _health.Follow(view);
        ResumeRemembered(view);
        foreach (Sandbox sandbox in _sandboxes.Values.ToList())
        {
            if (sandbox.Endpoints.Values.Any(changed.Contains))
            {
                Publish(sandbox);
            }

            Advance(sandbox);
        }
    }

    private void OnServe(ServeSandbox request)
    {
        Sandbox sandbox = Want(request);
        Remember(sandbox.RequestFor(request.Endpoint));
        TakeReport(sandbox);
        if (sandbox.AwaitingServer.Count < RequestsPerSandboxMax)
        {
            sandbox.AwaitingServer.Add(Sender);
        }
        else
        {
            Sender.Tell(new Refused($"{RequestsPerSandboxMax} requests are already waiting for the DNS server in {request.SandboxPath}: try again"));
        }

        sandbox.Pausing = false;
        Publish(sandbox);
        Advance(sandbox);
    }

    /// <summary>Records the desired state; <see cref="Advance"/> applies it.</summary>
    private Sandbox Want(ServeSandbox request)
    {
        if (!_sandboxes.TryGetValue(request.SandboxPath, out Sandbox? sandbox))
        {
            sandbox = new Sandbox(new NameSandbox(request.SandboxPath, request.EngineResolver, request.ResolverFile));
            _sandboxes.Add(request.SandboxPath, sandbox);
        }

        // A container attached by label gets Docker's resolver later if it joins a plugin network.
        sandbox.Place = sandbox.Place with { EngineResolver = sandbox.Place.EngineResolver || request.EngineResolver };
        if (request.ResolverFile is not null)
        {
            sandbox.Place = sandbox.Place with { ResolverFile = request.ResolverFile, IsResolverFileForeign = request.IsResolverFileForeign };
        }

        Forget(request.Endpoint, except: sandbox);
        sandbox.Endpoints[request.Endpoint] = request.Network;
        return sandbox;
    }

    private void OnRunning(RunningContainers running)
    {
        RunningContainers former = _running;
        _running = running;
        foreach (Sandbox sandbox in _sandboxes.Values.ToList())
        {
            bool usesLocalNames = sandbox.Container is not { IsPending: false, LocalNetworks.IsEmpty: true };
            if (TakeReport(sandbox) || (usesLocalNames && (running.LocalNames != former.LocalNames || running.IsStale != former.IsStale)))
            {
                Publish(sandbox);
                Advance(sandbox);
            }
        }
    }

    /// <summary>A repair counts once the container's DNS probe passes again (I10).</summary>
    private void ReportRepairs()
    {
        foreach (Sandbox sandbox in _sandboxes.Values)
        {
            if (sandbox.Server is { Error: null, Repairs: var repairs } && repairs != sandbox.ReportedRepairs)
            {
                // A new server counts from zero again.
                if (repairs > sandbox.ReportedRepairs)
                {
                    string text = $"the DNS rules in the sandbox {sandbox.Place.Path} were deleted outside meshnet and repaired";
                    RepairCounters.Of(Context.System).Add("dns", repairs - sandbox.ReportedRepairs);
                    _log.Warning("{0}", text);
                    Context.System.EventStream.Publish(new MeshEvent(EventKind.Repaired, "dns", text));
                }

                sandbox.ReportedRepairs = repairs;
            }
        }
    }

    /// <summary>Takes the engine's report on the sandbox's container.</summary>
    /// <returns>Whether there is a new one.</returns>
    private bool TakeReport(Sandbox sandbox)
    {
        ContainerDns? former = sandbox.Container;
        if (sandbox.Endpoints.Keys.Select(_running.ByEndpoint.GetValueOrDefault).FirstOrDefault(found => found is not null) is not { } container
            || ReferenceEquals(container, former))
        {
            return false;
        }

        sandbox.Container = container;
        // Docker starts its resolver when a container that was attached by label is connected to a user-defined network.
        sandbox.Place = sandbox.Place with { EngineResolver = sandbox.Place.EngineResolver || !container.LocalNetworks.IsEmpty };
        former ??= ContainerDns.Default;
        if (former.IsPending || !former.Servers.SequenceEqual(container.Servers) || former.LocalNetworks.IsEmpty != container.LocalNetworks.IsEmpty)
        {
            foreach (EndpointId endpoint in sandbox.Endpoints.Keys)
            {
                Remember(sandbox.RequestFor(endpoint));
            }
        }

        return true;
    }

    /// <summary>Docker reports <c>--link</c> aliases once the container runs, which is after its DNS server has started.</summary>
    private void OnLinked(LinkNames linked)
    {
        if (_sandboxes.Values.FirstOrDefault(sandbox => sandbox.Endpoints.ContainsKey(linked.Endpoint)) is { } sandbox)
        {
            sandbox.Links[linked.Endpoint] = linked.Links;
            Publish(sandbox);
        }
    }

    private void OnRelease(ReleaseSandbox request)
    {
        ForgetMemory(request.Endpoint);
        Sandbox? sandbox = Forget(request.Endpoint, except: null);
        if (sandbox is { Endpoints.Count: 0, State: not SandboxState.Waiting })
        {
            sandbox.AwaitingRelease.Add(Sender);
        }
        else
        {
            Sender.Tell(Acknowledged.Instance);
        }
    }

    /// <summary>Takes the endpoint out of the sandbox that has it.</summary>
    private Sandbox? Forget(EndpointId endpoint, Sandbox? except)
    {
        Sandbox? sandbox = _sandboxes.Values.FirstOrDefault(other => other != except && other.Endpoints.ContainsKey(endpoint));
        if (sandbox is null)
        {
            return null;
        }

        sandbox.Endpoints.Remove(endpoint);
        sandbox.Links.Remove(endpoint);
        Publish(sandbox);
        Advance(sandbox);
        return sandbox;
    }

    /// <summary>Takes the next step, if any, towards the sandbox's desired state.</summary>
    private void Advance(Sandbox sandbox)
    {
        bool wanted = sandbox.Endpoints.Count > 0;
        if (sandbox.State is SandboxState.Waiting || (sandbox.State is SandboxState.Serving && wanted))
        {
            Answer(sandbox.AwaitingRelease, Acknowledged.Instance);
        }

        switch (sandbox.State)
        {
            case SandboxState.Waiting when !wanted:
                _sandboxes.Remove(sandbox.Place.Path);
                Timers.Cancel(sandbox.Place.Path);
                Answer(sandbox.AwaitingServer, new Refused($"the container in {sandbox.Place.Path} was released before its DNS server started"));
                break;
            case SandboxState.Waiting when _tables.AreKnown && !sandbox.Pausing:
                Start(sandbox);
                break;
            case SandboxState.Starting when !wanted:
                sandbox.Start?.Cancel();
                break;
            case SandboxState.Serving when wanted && sandbox.Place == sandbox.ServedPlace:
                Answer(sandbox.AwaitingServer, Acknowledged.Instance);
                break;
            case SandboxState.Serving:
                Stop(sandbox);
                break;
        }
    }

    private void Start(Sandbox sandbox)
    {
        string path = sandbox.Place.Path;
        long attempt = sandbox.Attempt = ++_attempts;
        sandbox.State = SandboxState.Starting;
        sandbox.ServedPlace = sandbox.Place;
        sandbox.Start = new CancellationTokenSource();
        sandbox.Starting = _servers.StartAsync(sandbox.Place, _tables.Table(sandbox, _running), sandbox.Start.Token);
        Await(sandbox.Starting, server => new Started(path, attempt, server), cause => new StartFailed(path, cause));
    }

    private void Stop(Sandbox sandbox)
    {
        string path = sandbox.Place.Path;
        sandbox.State = SandboxState.Stopping;
        Await(sandbox.Server!.DisposeAsync().AsTask(), () => new Stopped(path, null), cause => new Stopped(path, cause));
    }

    private void Publish(Sandbox sandbox) => sandbox.Server?.Publish(_tables.Table(sandbox, _running));

    private void OnStarted(Started started)
    {
        Sandbox sandbox = _sandboxes[started.Path];
        sandbox.State = SandboxState.Serving;
        sandbox.Server = started.Server;
        sandbox.Failure = null;
        _log.Info("endpoint {0}: DNS server started in {1}", string.Join(", ", sandbox.Endpoints.Keys.Select(id => id.ToShortString())), started.Path);
        EndStart(sandbox);
        Await(
            started.Server.Ended,
            () => new Ended(started.Path, started.Attempt, null),
            cause => new Ended(started.Path, started.Attempt, cause));
        // The view may have changed since the start.
        Publish(sandbox);
        Advance(sandbox);
    }

    private void OnStartFailed(StartFailed failed)
    {
        Sandbox sandbox = _sandboxes[failed.Path];
        EndStart(sandbox);
        sandbox.State = SandboxState.Waiting;
        if (failed.Cause is SandboxGoneException)
        {
            OnGone(sandbox, failed.Cause.Message);
        }
        else if (failed.Cause is not OperationCanceledException)
        {
            OnFailed(sandbox, failed.Cause);
        }

        // A start that this actor cancelled may be needed again by now.
        Advance(sandbox);
    }

    private void OnEnded(Ended ended)
    {
        if (!_sandboxes.TryGetValue(ended.Path, out Sandbox? sandbox)
            || sandbox.Attempt != ended.Attempt
            || sandbox.State != SandboxState.Serving)
        {
            return;
        }

        sandbox.State = SandboxState.Waiting;
        sandbox.Server = null;
        if (ended.Cause is null)
        {
            OnGone(sandbox, $"the sandbox {ended.Path} no longer exists");
        }
        else
        {
            OnFailed(sandbox, ended.Cause);
        }

        Advance(sandbox);
    }

    private void OnStopped(Stopped stopped)
    {
        Sandbox sandbox = _sandboxes[stopped.Path];
        if (stopped.Cause is not null)
        {
            WarnOfIncompleteCleanup(_log, stopped.Path, stopped.Cause);
        }

        sandbox.State = SandboxState.Waiting;
        sandbox.Server = null;
        Advance(sandbox);
    }

    private void OnRetry(Retry retry)
    {
        if (_sandboxes.TryGetValue(retry.Path, out Sandbox? sandbox) && sandbox.Attempt == retry.Attempt)
        {
            sandbox.Pausing = false;
            Advance(sandbox);
        }
    }

    private static void EndStart(Sandbox sandbox)
    {
        sandbox.Start?.Dispose();
        sandbox.Start = null;
    }

    private void OnGone(Sandbox sandbox, string reason)
    {
        _log.Info("DNS server stopped in {0}: {1}", sandbox.Place.Path, reason);
        foreach (EndpointId endpoint in sandbox.Endpoints.Keys)
        {
            ForgetMemory(endpoint);
        }

        sandbox.Endpoints.Clear();
        sandbox.Links.Clear();
        Answer(sandbox.AwaitingServer, new Refused(reason));
    }

    private void OnFailed(Sandbox sandbox, Exception cause)
    {
        string path = sandbox.Place.Path;
        _log.Warning("DNS server failed in {0}: {1}; retrying in {2} s", path, cause.Message, RetryPause.TotalSeconds);
        sandbox.Failure = cause.Message;
        sandbox.Pausing = true;
        Timers.StartSingleTimer(path, new Retry(path, sandbox.Attempt), RetryPause);
        Answer(sandbox.AwaitingServer, new Refused(cause.Message));
    }

    private static void Answer(List<IActorRef> askers, object answer)
    {
        foreach (IActorRef asker in askers)
        {
            asker.Tell(answer);
        }

        askers.Clear();
    }

    private void ReadMemory() => WithMemory("read", () =>
    {
        RememberedSandboxes found = _memory.Read();
        foreach (string sentence in found.Damaged)
        {
            _log.Warning("{0}", sentence);
        }

        foreach (ServeSandbox request in found.Requests)
        {
            _remembered[request.Endpoint] = request;
        }
    });

    private void Remember(ServeSandbox request)
    {
        _remembered.Remove(request.Endpoint);
        WithMemory("written", () => _memory.Remember(request));
    }

    private void ForgetMemory(EndpointId endpoint)
    {
        _remembered.Remove(endpoint);
        WithMemory("updated", () => _memory.Forget(endpoint));
    }

    /// <summary>Resumes DNS for the persisted endpoints that are still in the first view, and forgets the rest.</summary>
    private void ResumeRemembered(MeshView view)
    {
        foreach (ServeSandbox request in _remembered.Values.ToList())
        {
            NetworkView? network = view.Networks.GetValueOrDefault(request.Network);
            if (network?.Endpoints.GetValueOrDefault(request.Endpoint)?.Owner == view.Self)
            {
                Sandbox sandbox = Want(request);
                sandbox.Container ??= new() { Servers = request.Servers, IsPending = request.HasLocalNetworks, AreLocalNamesPending = request.HasLocalNetworks };
                TakeReport(sandbox);
            }
            else
            {
                ForgetMemory(request.Endpoint);
            }
        }

        _remembered.Clear();
    }

    /// <summary>DNS works even if persistence fails: the error shows in the status until the next success.</summary>
    private void WithMemory(string what, Action action)
    {
        try
        {
            action();
            _memoryProblems.Clear();
        }
        catch (IOException failure)
        {
            _memoryProblems.Report(DnsProblems.StateUnsaved.Raise("", what, failure.Message));
        }
    }

    private sealed record CheckHealth;

    private sealed record Started(string Path, long Attempt, INameServer Server);

    private sealed record StartFailed(string Path, Exception Cause);

    /// <param name="Cause">Null: the sandbox is gone.</param>
    private sealed record Ended(string Path, long Attempt, Exception? Cause);

    /// <param name="Cause">Null: the cleanup succeeded.</param>
    private sealed record Stopped(string Path, Exception? Cause);

    private sealed record Retry(string Path, long Attempt);
}
