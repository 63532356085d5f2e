using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;
using MeshNet.Actors.AdminCluster;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Paths;
using MeshNet.Contracts;
using MeshNet.Daemon.Bootstrap;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Health;
using MeshNet.Daemon.Journal;
using MeshNet.Daemon.Mesh;
using MeshNet.Diagnostics.Probes;
using MeshNet.Diagnostics.Trace;
using MeshNet.Hosting.ActorRuntime;
using MeshNet.Hosting.Logging;
using MeshNet.Hosting.Service;
using MeshNet.Protocol.Events;
using MeshNet.Protocol.Lifecycle;
using MeshNet.Protocol.Lifecycle.Procedures;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Paths;
using MeshNet.Protocol.Random;

namespace MeshNet.Daemon.Lifecycle;

/// <summary>Implements the management API's operations. Init, join and leave run one at a time.</summary>
public sealed class NodeDaemon : IMeshControl, IBootstrapSteps, IAsyncDisposable
{
    private readonly DaemonContext _context;
    private readonly VitalSigns _vitals = new();
    private readonly HealthCheck _health;
    private readonly MeshPresence _presence;
    private readonly MeshEntry _entry;
    private readonly NodeRemoval _removal;
    private readonly InvitationIssuer _invitations;
    private readonly MeshTokens _tokens;
    private readonly ImmutableArray<object?> _services;
    private readonly SemaphoreSlim _changing = new(1);
    private readonly CancellationTokenSource _ending = new();
    private BootstrapService? _bootstrap;
    private IActorRef? _rejoin;

    public NodeDaemon(DaemonContext context, IActorRef plugin)
    {
        _context = context;
        _presence = new MeshPresence(context, plugin);
        _health = new HealthCheck(context, host => _presence.Inside?.LastSeen.AbsenceOf(host) ?? TimeSpan.Zero);
        _entry = new MeshEntry(context, _presence);
        _removal = new NodeRemoval(context.Times, _presence);
        _invitations = new InvitationIssuer(context, _presence);
        _tokens = new MeshTokens(context, _presence);
        _services = [.. context.Features.Select(feature => feature.Service?.Invoke(_presence))];
        Hosts = new MeshHosts(_presence);
    }

    public EventJournal Events => _context.Events;

    public IMeshHosts Hosts { get; }

    public IReadOnlyList<DaemonFeature> Features => _context.Features;

    public IMeshInvitations Invitations => _invitations;

    public IMeshTokens Tokens => _tokens;

    public T Service<T>() => _services.OfType<T>().Single();

    /// <summary>Resumes after a restart, re-entering the mesh if this host was in one.</summary>
    public async Task ResumeAsync()
    {
        ResumeProcedure resume = new(_presence.Life, _context.Store.Read);
        await _presence.RunAsync(resume, _ending.Token);
        _invitations.Load();
        _rejoin = _context.System.ActorOf(PropsFactory.Create(() => new RejoinActor(ContinueRejoinAsync)));
        _bootstrap = _context.Settings.Bootstrap is { } settings ? new(_context, settings, _presence, this, _removal) : null;
    }

    public async Task<StatusReport> StatusAsync(CancellationToken cancellation) => (await FiguresAsync(cancellation)).Status;

    public async Task<Figures> FiguresAsync(CancellationToken cancellation)
    {
        Task<AdminStatus>? asked = _presence.Inside?.Admin?.StatusAsync(_context.Times.Status, cancellation);
        ActorAnswers? answers = null;
        StatusReport report;
        (RunningMesh? inside, bool isRestarting) = (_presence.Inside, _presence.IsRestarting);
        if (inside is { } mesh)
        {
            answers = await ActorAnswers.GatherAsync(mesh.Parts, Features, _context.Times.Status, cancellation);
            if (_presence.Inside != mesh)
            {
                // Those actors were stopped, and are not stuck.
                return await FiguresAsync(cancellation);
            }

            report = StatusReporter.Report(mesh, _presence.Life, Features, answers);
        }
        else
        {
            report = StatusReporter.ReportOutside(await _context.Adapters.Diagnostics.DescribeEngineAsync(cancellation));
            report = isRestarting ? report with { State = HostState.Joining } : report;
        }

        report = _services.OfType<IStatusSource>().Aggregate(report, (status, source) => source.AddTo(status));
        AdminStatus? admin = asked is null ? null : await asked;
        ImmutableArray<Problem> shown = _health.Run(answers, isRestarting);
        return new(answers, admin, report.With(shown) with { Admin = admin?.ToString() })
        {
            Problems = [.. shown.Where(problem => problem.Type.Severity != Severity.Notice)],
        };
    }

    public Task<string> InitAsync(InitRequest request, CancellationToken cancellation) => ChangeAsync(async interrupted =>
    {
        string note = await _entry.FoundAsync(request.Advertise, request.AdvertiseExternal, interrupted);
        string line = await JoinLineAsync(CancellationToken.None);
        return string.Join("\n# ", JoinAdvice.External(_presence.Mesh(), _context.Settings).Prepend(note).Where(text => text.Length > 0).Prepend(line));
    }, cancellation);

    public Task<string> JoinAsync(JoinCommand command, CancellationToken cancellation) => ChangeAsync(interrupted => JoinNowAsync(command, interrupted), cancellation);

    private async Task<string> JoinNowAsync(JoinCommand command, CancellationToken interrupted)
    {
        if (await _entry.JoinAsync(command, interrupted) is not { } former)
        {
            return await JoinContacts.AlsoTryAsync(_context, _presence, command, interrupted)
                ?? await JoinNowAsync(command, interrupted);
        }

        JoinContacts.Remember(_presence, command.Address, _context.System.Log);
        ImmutableArray<string> replaced = [.. new[] { command.Replace, former }.Where(node => node.Length > 0)];
        string joined = await JoinedAsync(isReplacing: !replaced.IsEmpty);
        string result = replaced.IsEmpty ? joined : $"{joined}; {await _removal.ReplaceAsync(replaced, interrupted)}";
        return string.Join('\n', (await JoinNotesAsync()).Concat(JoinAdvice.External(_presence.Mesh(), _context.Settings)).Prepend(result));
    }

    private async Task<IEnumerable<string>> JoinNotesAsync()
    {
        try
        {
            MembershipView members = await MembersAsync(CancellationToken.None);
            IEnumerable<string> privacy = await new PathEncryptor(_presence).JoinNotesAsync(_context.Times.Paths);
            HostStanding standing = await _presence.StandingAsync(CancellationToken.None);
            IEnumerable<string> notes = standing.Problem is { } pending ? privacy.Append($"{pending}") : privacy;
            if (!JoinAdvice.HasOutboundOnly(members))
            {
                return notes;
            }

            // The tunnel actor says whether this host has WireGuard only after the mesh's state has arrived.
            TaskCompletionSource announced = new(TaskCreationOptions.RunContinuationsAsynchronously);
            using (_presence.WatchViews(view => _ = view?.Tunnels.ContainsKey(view.Self) != false && announced.TrySetResult()))
            {
                await announced.Task.WaitAsync(_context.Times.Status).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            PathAnswers paths = await KnownPathsAsync(CancellationToken.None);
            MeshView known = await ViewAsync(CancellationToken.None);
            return JoinAdvice.Notes(members, known, paths.Status?.PublicAddress).Concat(notes);
        }
        catch (ControlException late)
        {
            _context.System.Log.Warning("the join cannot say whether this host is behind NAT: {0}", late.Message);
            return [];
        }
    }

    /// <summary>The join is committed by now, so the result reports success even if the member query fails.</summary>
    private async Task<string> JoinedAsync(bool isReplacing)
    {
        try
        {
            MembershipView members = await MembersAsync(CancellationToken.None);
            KeyReport keys = await AskAsync<KeyReport>(GetKeyReport.Instance, CancellationToken.None);
            // Record the join here: hosts that have just joined themselves record no event for it.
            _context.Events.Add([MemberEvents.Joined(members.Members[members.Self], keys.Admission?.Hosts.GetValueOrDefault(members.Self))]);
            IEnumerable<Problem> silent = isReplacing ? [] : MemberProblems.OfSilent(members);
            string twins = string.Concat(HostNamesActor.Duplicates(members).Concat(silent)
                .Where(same => same.Subject == members.Members[members.Self].Name)
                .Select(same => $"; {same}"));
            return $"joined: {members.Members.Values.Count(member => member.Status == MemberStatus.Alive)} hosts are in the mesh{twins}";
        }
        catch (ControlException late)
        {
            return $"joined, but the number of hosts in the mesh is unknown: {late.Message}";
        }
    }

    public Task<string> RemoveNodesAsync(RemoveNodes command, CancellationToken cancellation) => _removal.RemoveAsync(command, cancellation);

    public Task<string> RejoinAsync(RejoinKind kind, CancellationToken cancellation) => ChangeAsync(async interrupted =>
    {
        NodeId next = new(new CryptoRandom().NextUInt128());
        RejoinProcedure rejoin = new(_presence.Life, _context.Store.Read, _context.Times, next, kind);
        await _presence.RunAsync(rejoin, interrupted);
        return rejoin.Result;
    }, cancellation);

    private Task ContinueRejoinAsync() =>
        _presence.Inside is null ? Task.CompletedTask : RejoinAsync(RejoinKind.Automatic, CancellationToken.None);

    public Task<string> LeaveAsync(CancellationToken cancellation) => ChangeAsync(async interrupted =>
    {
        MeshView view = await ViewAsync(interrupted);
        await _presence.RunAsync(new LeaveProcedure(_presence.Life, _context.Times), interrupted);
        _context.System.Log.Info("this host has left its mesh");
        string[] kept =
            [.. view.Networks.Values.Where(one => view.Bindings.ContainsValue(one.Id)).Select(one => one.Record.Name)];
        string note = $"\nDocker may keep the networks {Printable.List(kept)}, on which no container can start now: "
            + "remove them with 'docker network rm', or all that MeshNet made with 'meshnet reset'";
        return $"left: this host is no longer in a mesh{(kept.Length > 0 ? note : "")}";
    }, cancellation);

    public Task<string> DetachLabelledAsync(CancellationToken cancellation)
    {
        _context.System.EventStream.Publish(new DetachLabelled());
        return Task.FromResult("containers that are attached by label are being detached, until the daemon restarts");
    }

    public async Task<string> RestartAdminAsync(CancellationToken cancellation)
    {
        await _presence.Admin().RestartAsync(_context.Times.Status, cancellation);
        return "the admin system is restarting: 'meshnet status' shows when it has rejoined the other hosts";
    }

    public Task<string> EncryptPathsAsync(CancellationToken cancellation) => ChangeAsync(new PathEncryptor(_presence).EncryptAsync, cancellation);

    public async Task<string> RotateTunnelKeyAsync(CancellationToken cancellation)
    {
        KeyReport report = await AskAsync<KeyReport>(GetKeyReport.Instance, cancellation);
        if (report.Hosts.FirstOrDefault(host => !host.Reachable) is { } away)
        {
            throw ControlException.Conflict(
                $"{away.Name} is unreachable, and its containers would be cut off from those here until it receives the new key: wait for it, or remove it",
                RefusalCode.HostUnreachable);
        }

        WireGuardKey key = await _presence.Mesh().Parts.Of<PathsActor>()
            .AskAsync<WireGuardKey>("the WireGuard tunnel actor", new RotateTunnelKey(), _context.Times.Answer, cancellation);
        return $"this host's tunnel has the new public key {key}";
    }

    public Task<string> JoinLineAsync(CancellationToken cancellation) => _tokens.LineAsync(cancellation);

    public Task<MembershipView> MembersAsync(CancellationToken cancellation) => _presence.MembersAsync(cancellation);

    public IDisposable WatchMembers(Action<MembershipView?> changed) => _presence.WatchMembers(changed);

    /// <inheritdoc cref="MeshPresence.WatchViews"/>
    public void WatchViews(Action<MeshView?> changed) => _presence.WatchViews(changed);

    public Task<PathAnswers> KnownPathsAsync(CancellationToken cancellation) =>
        _presence.Inside is { } mesh ? PathAnswers.GatherAsync(mesh.Parts, _context.Times.Paths, cancellation) : Task.FromResult(PathAnswers.None);

    public Task<PortReports> PathsAsync(CancellationToken cancellation) => TryPathsAsync(_ => true, cancellation);

    public async Task<PingRow[]> PingsAsync(CancellationToken cancellation) => await Prober().PingAllAsync(
        await ViewAsync(cancellation), await MembersAsync(cancellation), _presence.Mesh().Underlay, cancellation);

    public async Task<TraceHalf> TraceAsync(string from, string to, CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation);
        TracePath path = TracePath.Of(view, TraceSearch.Find(view, from, to), _context.Settings.Driver.IsPolicyDryRun);
        TraceHalf half = await _context.Adapters.Diagnostics.TraceAsync(path, Prober(), cancellation);
        if (half.Client is { } client)
        {
            half = half with { Client = client with { EdgePorts = [.. Protocol.Edges.EdgeMembers.ClientPorts(view)] } };
        }

        if (half.Underlay is not { } underlay)
        {
            return half;
        }

        MembershipView members = await MembersAsync(cancellation);
        if (members.Members.TryGetValue(path.PeerNode, out Member? peer))
        {
            underlay = underlay with { Path = (await KnownPathsAsync(cancellation)).To(view, members, peer) };
        }

        if (half.Probe is { Small.Milliseconds: null } && !underlay.IsTunnelled)
        {
            underlay = underlay with { Paths = Rows.Paths(await TryPathsAsync(member => member.Id == path.PeerNode, cancellation)).SingleOrDefault() };
        }

        return half with { Underlay = underlay };
    }

    private ProberClient Prober() => new(_presence.Mesh().Parts.Transport, _context.Times.Answer);

    private async Task<PortReports> TryPathsAsync(Func<Member, bool> isWanted, CancellationToken cancellation)
    {
        MembershipView members = await MembersAsync(cancellation);
        MeshView view = await ViewAsync(cancellation);
        ImmutableSortedDictionary<NodeId, IPAddress?> peers = members.Members.Values
            .Where(member => member.Id != members.Self && member.Status != MemberStatus.Left && isWanted(member))
            .ToImmutableSortedDictionary(member => member.Id, member => PathAnswers.PlainAddress(view, members, member));
        PortReports reports = await Prober().PortsAsync(peers, cancellation);
        PathAnswers known = peers.ContainsValue(null) ? await KnownPathsAsync(cancellation) : PathAnswers.None;
        return new([.. reports.Reports.Select(report => peers[report.Peer] is null ? ByTunnel(report) : report)]);

        // No probe goes to the VXLAN port of such a host. The pings inside the tunnel test its containers' path, in both directions at once.
        PortReport ByTunnel(PortReport report)
        {
            bool hasPath = known.To(view, members, members.Members[report.Peer]).Kind != PathSummary.None;
            return report with { VxlanIn = hasPath, VxlanOut = hasPath };
        }
    }

    public async Task<Diagnosis[]> ExamineAsync(CancellationToken cancellation) =>
        [.. await _context.Adapters.Diagnostics.ExamineAsync(cancellation)];

    public TimeSpan? LastSeen(NodeId host) => _presence.Mesh().LastSeen.Since(host);

    public VitalsRow Vitals() => _vitals.Take();

    public SettingRow[] Settings() =>
    [
        .. _context.Reload.InForce.Select(setting => new SettingRow(setting.Key, setting.Value.Shown, setting.Value.From)),
    ];

    public string SetLogLevel(string level)
    {
        if (LogLevels.All.Where(known => known.Name.Equals(level, StringComparison.OrdinalIgnoreCase)).Select(known => (LogLevel?)known.Level).FirstOrDefault() is not { } found)
        {
            throw ControlException.BadRequest($"'{level}' is not a log level: use debug, info, warning or error");
        }

        _context.Reload.SetLogLevel(found);
        return $"the log level is {level} until the daemon restarts or its settings are reloaded";
    }

    public Task<MeshView> ViewAsync(CancellationToken cancellation) => AskAsync<MeshView>(GetMeshView.Instance, cancellation);

    public Task<T> AskAsync<T>(IMeshRequest request, CancellationToken cancellation) => _presence.AskAsync<T>(request, cancellation);

    /// <summary>Rolls back a change in progress and refuses new ones, while callers can still get a response.</summary>
    public async Task EndChangesAsync()
    {
        _rejoin?.Tell(PoisonPill.Instance);
        await _ending.CancelAsync();
        if (Interlocked.Exchange(ref _bootstrap, null) is { } bootstrap)
        {
            await bootstrap.DisposeAsync();
        }

        await _changing.WaitAsync();
        _changing.Release();
    }

    /// <summary>Rolls back a change in progress and stops the actors. Containers are unaffected, and a restart resumes.</summary>
    public async ValueTask DisposeAsync()
    {
        await EndChangesAsync();
        await _invitations.DisposeAsync();
        await _presence.DisposeAsync();
        _changing.Dispose();
        _ending.Dispose();
    }

    Task IBootstrapSteps.ListenAsync(Action listen, CancellationToken cancellation) => WhileOutsideAsync(
        _ =>
        {
            listen();
            return Task.CompletedTask;
        },
        cancellation);

    Task IBootstrapSteps.FoundAsync(ClusterSecret secret, IPAddress? route, CancellationToken cancellation) =>
        WhileOutsideAsync(interrupted => _entry.FoundAsync(secret, route, interrupted), cancellation);

    Task IBootstrapSteps.EnterAsync(JoinCommand command, CancellationToken cancellation) =>
        WhileOutsideAsync(interrupted => JoinNowAsync(command, interrupted), cancellation);

    private Task<string> WhileOutsideAsync(Func<CancellationToken, Task> step, CancellationToken cancellation) => ChangeAsync(async interrupted =>
    {
        if (_presence.Inside is null && !new BootstrapRows(_context.Store).HasLeft)
        {
            await step(interrupted);
        }

        return "";
    }, cancellation);

    /// <summary>Runs changes one at a time.</summary>
    private async Task<string> ChangeAsync(Func<CancellationToken, Task<string>> change, CancellationToken cancellation)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _ending.Token);
        try
        {
            if (!await _changing.WaitAsync(_context.Times.Answer, either.Token))
            {
                throw ControlException.Conflict("another init, join or leave is running on this host: wait until it is done", RefusalCode.Busy);
            }

            try
            {
                return await change(either.Token);
            }
            finally
            {
                _changing.Release();
            }
        }
        catch (OperationCanceledException) when (_ending.IsCancellationRequested)
        {
            throw new ControlException(503, "the daemon is stopping, so the command did not finish: start the daemon and run the command again");
        }
    }
}
