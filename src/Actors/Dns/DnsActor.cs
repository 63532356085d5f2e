using MeshNet.Actors.Health;
using MeshNet.Actors.MeshNode;
using MeshNet.Protocol;
using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Dns;

namespace MeshNet.Actors.Dns;

/// <summary>
/// Runs a DNS server in every local sandbox that has an endpoint, and publishes a new table to it whenever the view changes. Servers answer from their tables, so no
/// query waits for this actor. The work queue's keys are sandbox paths, and a step starts a server, stops it, or applies its rules for DNS and virtual IPs.
/// </summary>
public sealed class DnsActor : WorkQueueActor, IBlocks
{
    public static readonly BackOff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(5));

    /// <summary>Limit on requests waiting for one sandbox's server; more than a sandbox ever has endpoints.</summary>
    public const int RequestsPerSandboxMax = 64;

    /// <summary>How often the servers' errors are collected.</summary>
    private static readonly TimeSpan s_healthInterval = TimeSpan.FromSeconds(2);

    private readonly INameServers _servers;
    private readonly IActorRef _mesh;
    private readonly ContainerLookups _lookups;
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly SortedDictionary<string, Sandbox> _sandboxes = new(StringComparer.Ordinal);
    private readonly NameTables _tables = new(Context.System);
    private readonly DnsHealth _health = new();
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly RepairLog _dnsRepairs;
    private readonly RepairLog _virtualIpRepairs;
    private LocalContainers _containers = LocalContainers.None;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>.</param>
    public DnsActor(INameServers servers, IActorRef mesh, bool isDryRun)
        : base(new(Retries))
    {
        _servers = servers;
        _mesh = mesh;
        _lookups = new(isDryRun);
        _dnsRepairs = new(Context.System, _log, "dns");
        _virtualIpRepairs = new(Context.System, _log, "virtual-ips");

        Receive<MeshView>(OnView);
        Receive<ServeSandbox>(OnServe);
        Receive<ReleaseSandbox>(OnRelease);
        Receive<LinkNames>(OnLinked);
        Receive<LocalContainers>(containers => OnContainers(containers.WithUnattached()));
        Receive<ExitResolvers>(OnExits);
        Receive<ContainerJoining>(OnJoining);
        Receive<ContainerHeld>(OnHeld);
        Receive<CheckHealth>(_ => OnCheckHealth());
        Receive<Drifted>(OnDrifted);
        Receive<Applied>(OnApplied);
        Receive<Started>(OnStarted);
        Receive<StartFailed>(OnStartFailed);
        Receive<Ended>(OnEnded);
        Receive<Stopped>(OnStopped);
        Receive<GetDnsStatus>(_ => Sender.Tell(Status()));
    }

    public static FeatureActor Feature(INameServers servers, bool isDryRun = false) =>
        new(typeof(DnsActor), "names", (_, parts) => Props(servers, parts.Mesh, isDryRun)) { IsJoinHook = true };

    public static Props Props(INameServers servers, IActorRef mesh, bool isDryRun = false) =>
        PropsFactory.Create(() => new DnsActor(servers, mesh, isDryRun));

    protected override void PreStart()
    {
        IActorRef self = Self;
        _servers.WatchRules(path => self.Tell(new Drifted(path), ActorRefs.NoSender));
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<ExitResolvers>(Self);
        Context.SubscribeToContainers();
        Timers.StartPeriodicTimer(nameof(CheckHealth), new CheckHealth(), s_healthInterval);
        // Request the view, so that a restarted actor need not wait for the next change.
        _mesh.Tell(GetMeshView.Instance);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _problems.Clear();
        foreach (Sandbox sandbox in _sandboxes.Values.Where(sandbox => sandbox.State is SandboxState.Starting or SandboxState.Serving))
        {
            sandbox.Start?.Cancel();
            _ = SuspendServerAsync(sandbox.Place.Path, sandbox.Starting!, _log);
        }
    }

    protected override void StartSteps()
    {
        foreach (string path in Queue.Due(Now))
        {
            Advance(_sandboxes[path]);
        }
    }

    /// <summary>Suspends a server, even one still starting: the next actor or daemon takes its sandbox over.</summary>
    private static async Task SuspendServerAsync(string path, Task<INameServer> starting, ILoggingAdapter log)
    {
        try
        {
            await (await starting).SuspendAsync();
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
        foreach (Sandbox sandbox in _sandboxes.Values.ToList())
        {
            if (sandbox.Endpoints.Values.Any(changed.Contains))
            {
                Publish(sandbox);
            }

            Advance(sandbox);
        }
    }

    /// <summary>Follows only changes, so a namespace that has ended is not awaited again.</summary>
    private void OnContainers(LocalContainers containers)
    {
        ImmutableSortedDictionary<EndpointId, EndpointSandbox> former = _containers.Sandboxes;
        EngineDns formerDns = _containers.Dns;
        _containers = containers;
        _lookups.Follow(containers);
        _servers.WatchLookups(LookupObserver.AllOf(containers, Context.System.EventStream));
        IReadOnlyList<EndpointId> moved =
            containers.Sandboxes.KeysChangedSince(former, (one, other) => one == other || one.Place == other.Place);
        foreach (EndpointId ended in moved.Where(id => !containers.Sandboxes.ContainsKey(id)))
        {
            Forget(ended, except: null);
        }

        List<Sandbox> changed =
            [.. moved.Select(containers.Sandboxes.GetValueOrDefault).OfType<EndpointSandbox>().Select(Want)];
        FollowLists();
        changed.ForEach(Advance);
        if (containers.Dns != formerDns)
        {
            FollowEngine(containers.Dns, formerDns);
        }
    }

    private void OnExits(ExitResolvers exits)
    {
        if (_lookups.Follow(exits))
        {
            FollowLists();
        }
    }

    private void FollowLists()
    {
        foreach (Sandbox sandbox in _sandboxes.Values.Where(one => one.Endpoints.Count > 0).ToList())
        {
            LookupRules? former = sandbox.Lookups;
            sandbox.Lookups = _lookups.Of(sandbox);
            if (sandbox.Lookups == former)
            {
                continue;
            }

            // A server updates its rules for new neighbours by itself, and not at each start of a container.
            if (former is null || sandbox.Lookups != former with { Neighbours = sandbox.Lookups?.Neighbours ?? [] })
            {
                sandbox.AppliedVirtualIps = null;
            }

            Publish(sandbox);
            Advance(sandbox);
        }
    }

    /// <summary>
    /// Holds a container whose lookups are restricted until its rules are in place. Before Docker 28, a starting
    /// container's sandbox appears only after the reply.
    /// </summary>
    private void OnJoining(ContainerJoining joining)
    {
        EndpointSandbox? restricted = joining.Endpoints.Select(_containers.Sandboxes.GetValueOrDefault)
            .FirstOrDefault(one => one is not null && _sandboxes.GetValueOrDefault(one.SandboxPath) is
            {
                Lookups.GuardsEngine: true,
            });
        if (restricted is { EngineResolver: true } && _servers.HasAppeared(restricted.SandboxPath))
        {
            OnServe(new(restricted.Endpoint));
        }
        else
        {
            Sender.Tell(Acknowledged.Instance);
        }
    }

    /// <summary>If no server starts, the hold ends by its own timeout.</summary>
    private void OnHeld(ContainerHeld held)
    {
        EndpointId standIn = LocalContainers.StandInOf(held.Id);
        if (_sandboxes.Values.FirstOrDefault(one => one.Endpoints.ContainsKey(standIn)) is not { } sandbox)
        {
            Sender.Tell(Acknowledged.Instance);
            return;
        }

        sandbox.Holder = Sender;
        Advance(sandbox);
    }

    private void OnServe(ServeSandbox asked)
    {
        if (!_containers.Sandboxes.TryGetValue(asked.Endpoint, out EndpointSandbox? request))
        {
            Sender.Tell(new Refused("DNS does not know the container's network namespace yet", RefusalCode.Missing));
            return;
        }

        Sandbox sandbox = Want(request);
        FollowLists();
        if (sandbox.AwaitingServer.Count < RequestsPerSandboxMax)
        {
            sandbox.AwaitingServer.Add(Sender);
        }
        else
        {
            Sender.Tell(new Refused($"{RequestsPerSandboxMax} requests are already waiting for the DNS server in {request.SandboxPath}: try again", RefusalCode.Busy));
        }

        // Somebody waits, so a failed start is tried again at once.
        if (sandbox.State is SandboxState.Waiting)
        {
            Queue.Add(request.SandboxPath);
        }

        Advance(sandbox);
    }

    /// <summary>Records the desired state; <see cref="Advance"/> applies it.</summary>
    private Sandbox Want(EndpointSandbox request)
    {
        if (!_sandboxes.TryGetValue(request.SandboxPath, out Sandbox? sandbox))
        {
            sandbox = new Sandbox(request.Place);
            _sandboxes.Add(request.SandboxPath, sandbox);
        }

        // A container attached by label gets Docker's resolver later if it joins a plugin network.
        bool hasResolver = sandbox.Place.EngineResolver || request.EngineResolver || request.HasLocalNetworks;
        bool hasOwnGateway = sandbox.Place.HasOwnGateway && request.HasOwnGateway;
        sandbox.Place = sandbox.Place with { EngineResolver = hasResolver, HasOwnGateway = hasOwnGateway };
        if (request.ResolverFile is not null)
        {
            sandbox.Place = sandbox.Place with { ResolverFile = request.ResolverFile, IsResolverFileForeign = request.IsResolverFileForeign };
        }

        Forget(request.Endpoint, except: sandbox);
        sandbox.Endpoints[request.Endpoint] = request.Network;
        if (!request.IsPending)
        {
            bool waits = request.HasLocalNetworks;
            sandbox.Container ??= new() { Servers = request.Servers, IsPending = waits, AreLocalNamesPending = waits };
        }

        TakeReport(sandbox);
        Publish(sandbox);
        return sandbox;
    }

    private void FollowEngine(EngineDns running, EngineDns former)
    {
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

    private void OnCheckHealth()
    {
        foreach (Sandbox sandbox in _sandboxes.Values)
        {
            if (sandbox is { UnverifiedRepair: { } repair, Server.Error: null })
            {
                _dnsRepairs.Add("DNS", "dns", _health.LogFieldsOf(sandbox), repair);
                sandbox.UnverifiedRepair = null;
            }
        }

        _problems.Report(_health.Problems(_sandboxes.Values, _containers));
    }

    /// <summary>Takes the engine's report on the sandbox's container.</summary>
    /// <returns>Whether there is a new one.</returns>
    private bool TakeReport(Sandbox sandbox)
    {
        if (sandbox.Endpoints.Keys.Select(_containers.Dns.ByEndpoint.GetValueOrDefault).FirstOrDefault(found => found is not null) is not { } container
            || ReferenceEquals(container, sandbox.Container))
        {
            return false;
        }

        sandbox.Container = container;
        // Docker starts its resolver when a container that was attached by label is connected to a user-defined network.
        sandbox.Place = sandbox.Place with { EngineResolver = sandbox.Place.EngineResolver || !container.LocalNetworks.IsEmpty };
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
        string path = sandbox.Place.Path;
        bool wanted = sandbox.Endpoints.Count > 0;
        if (sandbox.State is SandboxState.Waiting || (sandbox.State is SandboxState.Serving && wanted))
        {
            Answer(sandbox.AwaitingRelease, Acknowledged.Instance);
        }

        switch (sandbox.State)
        {
            case SandboxState.Waiting when !wanted:
                _sandboxes.Remove(path);
                Queue.Remove(path);
                Answer(sandbox.AwaitingServer, new Refused($"the container in {path} was released before its DNS server started", RefusalCode.Missing));
                break;
            case SandboxState.Waiting when _tables.AreKnown && Queue.TryStart(path, Now):
                Start(sandbox);
                break;
            case SandboxState.Starting when !wanted:
                sandbox.Start?.Cancel();
                break;
            case SandboxState.Serving when wanted && sandbox.Place == sandbox.ServedPlace:
                if (!sandbox.AreRulesCurrent && Queue.TryStart(path, Now))
                {
                    Apply(sandbox);
                }

                if (sandbox.Lookups is null || !Queue.IsRunning(path))
                {
                    Answer(sandbox.AwaitingServer, Acknowledged.Instance);
                    sandbox.Holder?.Tell(Acknowledged.Instance);
                    sandbox.Holder = null;
                }

                break;
            case SandboxState.Serving when !Queue.IsRunning(path):
                Stop(sandbox);
                break;
        }
    }

    private void Start(Sandbox sandbox)
    {
        string path = sandbox.Place.Path;
        sandbox.State = SandboxState.Starting;
        sandbox.ServedPlace = sandbox.Place;
        sandbox.Start = new CancellationTokenSource();
        sandbox.Starting = _servers.StartAsync(sandbox.Place, _tables.Table(sandbox, _containers), sandbox.Start.Token);
        Await(sandbox.Starting, server => new Started(path, server), cause => new StartFailed(path, cause));
    }

    private void Stop(Sandbox sandbox)
    {
        string path = sandbox.Place.Path;
        Queue.Start(path);
        sandbox.State = SandboxState.Stopping;

        // A server that is only being replaced leaves its rules, so that no restricted lookup passes meanwhile.
        bool keepsRules = sandbox is { Endpoints.Count: > 0, Lookups.GuardsEngine: true };
        Task stopping = keepsRules ? sandbox.Server!.SuspendAsync() : sandbox.Server!.DisposeAsync().AsTask();
        Await(stopping, () => new Stopped(path, null), cause => new Stopped(path, cause));
    }

    private void Apply(Sandbox sandbox)
    {
        (string path, INameServer server) = (sandbox.Place.Path, sandbox.Server!);
        // Set first, so that drift which is reported during the step causes another.
        sandbox.AppliedVirtualIps = sandbox.VirtualIps;
        Await(
            server.ApplyAsync(sandbox.VirtualIps),
            repairs => new Applied(path, server, repairs),
            cause => new Applied(path, server, new(new(), new KernelResult().Failed(KernelObject.Rules, path, cause.Message))));
    }

    private void Publish(Sandbox sandbox)
    {
        if (sandbox.Server is { } server)
        {
            NameTable table = _tables.Table(sandbox, _containers);
            server.Publish(table);
            sandbox.VirtualIps = table.VirtualIps;
        }
    }

    private void OnDrifted(Drifted drifted)
    {
        if (_sandboxes.TryGetValue(drifted.Path, out Sandbox? sandbox))
        {
            sandbox.AppliedVirtualIps = null;
            Advance(sandbox);
        }
    }

    private void OnApplied(Applied applied)
    {
        if (Serving(applied.Path, applied.Server) is not { } sandbox)
        {
            return;
        }

        (KernelResult dns, KernelResult virtualIps) = applied.Repairs;
        sandbox.VirtualIpError = virtualIps.Faults.FirstOrDefault()?.Message;
        if (!dns.Succeeded && applied.Server.Error is null)
        {
            _log.Warning("DNS fallback servers cannot be set in {0}: {1}", PathForLog(sandbox), dns.Faults[0].Message);
        }

        if (dns.Count > 0)
        {
            sandbox.UnverifiedRepair = dns.Add(sandbox.UnverifiedRepair ?? new());
        }

        if (virtualIps.Count > 0)
        {
            _virtualIpRepairs.Add("virtual IPs", "virtual-ips", _health.LogFieldsOf(sandbox), virtualIps);
        }

        if (dns.Succeeded && virtualIps.Succeeded)
        {
            Queue.Succeeded(applied.Path);
        }
        else
        {
            sandbox.AppliedVirtualIps = null;
            Queue.Failed(applied.Path, Now);
        }

        Advance(sandbox);
    }

    /// <summary>Null if a message is from a server that the sandbox no longer has.</summary>
    private Sandbox? Serving(string path, INameServer server) =>
        _sandboxes.GetValueOrDefault(path) is { State: SandboxState.Serving } sandbox && sandbox.Server == server ? sandbox : null;

    private void OnStarted(Started started)
    {
        Sandbox sandbox = _sandboxes[started.Path];
        sandbox.State = SandboxState.Serving;
        sandbox.Server = started.Server;
        sandbox.Failure = null;
        Queue.Succeeded(started.Path);
        _log.Info("endpoint {0}: DNS server started in {1}", string.Join(", ", sandbox.Endpoints.Keys.Select(id => id.ToShortString())), PathForLog(sandbox));
        EndStart(sandbox);
        Await(started.Server.Ended, () => new Ended(started.Path, started.Server, null), cause => new Ended(started.Path, started.Server, cause));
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
        else if (failed.Cause is OperationCanceledException)
        {
            Queue.Remove(failed.Path);
        }
        else
        {
            OnFailed(sandbox, failed.Cause);
        }

        // A start that this actor cancelled may be needed again by now.
        Advance(sandbox);
    }

    private void OnEnded(Ended ended)
    {
        if (Serving(ended.Path, ended.Server) is not { } sandbox)
        {
            return;
        }

        sandbox.LoseServer();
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

        Queue.Succeeded(stopped.Path);
        sandbox.LoseServer();
        Advance(sandbox);
    }

    private static void EndStart(Sandbox sandbox)
    {
        sandbox.Start?.Dispose();
        sandbox.Start = null;
    }

    private void OnGone(Sandbox sandbox, string reason)
    {
        _log.Info("DNS server stopped in {0}: {1}", PathForLog(sandbox), reason);
        sandbox.Endpoints.Clear();
        sandbox.Links.Clear();
        Answer(sandbox.AwaitingServer, new Refused(reason, RefusalCode.StepFailed));
    }

    private void OnFailed(Sandbox sandbox, Exception cause)
    {
        int failures = Queue.Failed(sandbox.Place.Path, Now);
        _log.Warning("DNS server failed in {0}: {1}; retrying in {2} s", PathForLog(sandbox), cause.Message, Retries.After(failures).TotalSeconds);
        sandbox.Failure = cause.Message;
        Answer(sandbox.AwaitingServer, new Refused(cause.Message, RefusalCode.StepFailed));
    }

    private IAbout PathForLog(Sandbox sandbox) => _health.LogFieldsOf(sandbox).Says(sandbox.Place.Path);

    private static void Answer(List<IActorRef> askers, object answer)
    {
        foreach (IActorRef asker in askers)
        {
            asker.Tell(answer);
        }

        askers.Clear();
    }

    private sealed record CheckHealth;

    private sealed record Drifted(string Path);

    private sealed record Applied(string Path, INameServer Server, SandboxRepairs Repairs);

    private sealed record Started(string Path, INameServer Server);

    private sealed record StartFailed(string Path, Exception Cause);

    /// <param name="Cause">Null: the sandbox is gone.</param>
    private sealed record Ended(string Path, INameServer Server, Exception? Cause);

    /// <param name="Cause">Null: the cleanup succeeded.</param>
    private sealed record Stopped(string Path, Exception? Cause);
}
