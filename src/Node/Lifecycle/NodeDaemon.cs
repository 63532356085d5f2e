using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.AdminCluster;
using MeshNet.Actors.Bridges;
using MeshNet.Actors.Diagnosis;
using MeshNet.Actors.Ingress;
using MeshNet.Actors.Tunnel;
using MeshNet.Linux.Host;
using MeshNet.Node.ActorRuntime;
using MeshNet.Node.AdminCluster;
using MeshNet.Node.Api;
using MeshNet.Node.Bridges;
using MeshNet.Node.Contracts;
using MeshNet.Node.Daemon;
using MeshNet.Node.Doctor;
using MeshNet.Node.Events;
using MeshNet.Node.Health;
using MeshNet.Node.Ingress;
using MeshNet.Node.Logging;
using MeshNet.Node.Metrics;
using MeshNet.Node.Policy;
using MeshNet.Node.Trace;
using MeshNet.Node.Underlay;
using MeshNet.Protocol.Events;

namespace MeshNet.Node.Lifecycle;

/// <summary>
/// This host's place in a mesh: entering, being in, and leaving it, on behalf of the management API. One change at a time; one that
/// fails, is interrupted or does not end in time is undone, so that the next begins on a host that never was in a mesh.
/// </summary>
public sealed class NodeDaemon : IMeshControl, IAsyncDisposable
{
    private readonly DaemonContext _ground;
    private readonly VitalSigns _vitals = new();
    private readonly MeshPresence _place;
    private readonly MeshEntry _entry;
    private readonly NodeRemoval _removal;
    private readonly SemaphoreSlim _changing = new(1);
    private readonly CancellationTokenSource _ending = new();

    public NodeDaemon(DaemonContext context, IActorRef plugin)
    {
        _ground = context;
        _place = new MeshPresence(context, plugin);
        _entry = new MeshEntry(context, _place);
        _removal = new NodeRemoval(context.Adapters, _place);
        Hosts = new MeshHosts(_place);
    }

    public EventJournal Events => _ground.Events;

    public IMeshHosts Hosts { get; }

    /// <summary>Goes on where the last start ended: in the mesh, if this host was in one.</summary>
    public Task ResumeAsync() => _place.ResumeAsync(_ending.Token);

    public async Task<StatusReport> StatusAsync(CancellationToken cancellation) => (await FiguresAsync(cancellation).ConfigureAwait(false)).Status;

    public async Task<Figures> FiguresAsync(CancellationToken cancellation)
    {
        Task<AdminStatus>? asked = _place.Inside?.Admin?.StatusAsync(_ground.Times.Status, cancellation);
        ActorAnswers? told = null;
        StatusReport report;
        if (_place.Inside is { } mesh)
        {
            told = await ActorAnswers.GatherAsync(mesh.Parts, _ground.Times.Status, cancellation).ConfigureAwait(false);
            report = Entered(StatusReporter.Report(mesh, _ground.Settings, told));
        }
        else
        {
            report = StatusReporter.ReportOutside(await _ground.Adapters.DescribeEngineAsync(cancellation).ConfigureAwait(false));
        }

        AdminStatus? admin = asked is null ? null : await asked.ConfigureAwait(false);
        string? descriptors = DescriptorBudget.Current.Problem(DescriptorLimit.CountOpen());
        return new(told, admin, report with
        {
            Admin = admin?.ToString(),
            Problems = [.. report.Problems, .. new[] { _ground.Reload.Problem, _ground.Port.Problem, _ground.Failures?.Problem, descriptors }.OfType<string>()],
            Notices = _ground.Reload.Notice is { } notice ? report.Notices.Add(notice) : report.Notices,
        });
    }

    /// <summary>Until the join has ended nobody knows whether this host will be in the mesh.</summary>
    private StatusReport Entered(StatusReport report) => _entry.IsEntering ? report with { State = "joining" } : report;

    public Task<string> InitAsync(string advertise, CancellationToken cancellation) => ChangeAsync(async interrupted =>
    {
        await _entry.FoundAsync(advertise, interrupted).ConfigureAwait(false);
        return await JoinLineAsync(CancellationToken.None).ConfigureAwait(false);
    }, cancellation);

    public Task<string> JoinAsync(JoinCommand command, CancellationToken cancellation) => ChangeAsync(async interrupted =>
    {
        string former = await _entry.JoinAsync(command, interrupted).ConfigureAwait(false);
        string joined = await JoinedAsync().ConfigureAwait(false);
        ImmutableArray<string> replaced = [.. new[] { command.Replace, former }.Where(node => node.Length > 0)];
        return replaced.IsEmpty ? joined : $"{joined}; {await _removal.ReplaceAsync(replaced, interrupted).ConfigureAwait(false)}";
    }, cancellation);

    /// <summary>Nothing undoes the join any more, so whoever is told of it hears that it stands.</summary>
    private async Task<string> JoinedAsync()
    {
        try
        {
            MembershipView members = await MembersAsync(CancellationToken.None).ConfigureAwait(false);
            // The others may have joined a moment ago as well, and then tell nothing of who came since.
            _ground.Events.Add([MemberEvents.Joined(members.Members[members.Self])]);
            return $"joined: {members.Members.Values.Count(member => member.Status == MemberStatus.Alive)} hosts are in the mesh";
        }
        catch (ControlException late)
        {
            return $"joined, but how many hosts are in the mesh is not known: {late.Message}";
        }
    }

    public Task<string> RemoveNodesAsync(RemoveNodes command, CancellationToken cancellation) => _removal.RemoveAsync(command, cancellation);

    public Task<string> LeaveAsync(CancellationToken cancellation) => ChangeAsync(async interrupted =>
    {
        await AskAsync<Acknowledged>(LeaveMesh.Instance, interrupted).ConfigureAwait(false);
        await _place.AskMembershipAsync(LeaveCluster.Instance, interrupted).ConfigureAwait(false);
        await _place.ForgetAsync().ConfigureAwait(false);
        return "left: this host is no longer in a mesh";
    }, cancellation);

    public async Task<string> RestartAdminAsync(CancellationToken cancellation)
    {
        await _place.Admin().RestartAsync(_ground.Times.Status, cancellation).ConfigureAwait(false);
        return "the admin system begins anew: 'meshnet status' shows when it has found the others";
    }

    public async Task<string> RotateTunnelKeyAsync(CancellationToken cancellation)
    {
        KeyReport report = await AskAsync<KeyReport>(GetKeyReport.Instance, cancellation).ConfigureAwait(false);
        if (report.Hosts.FirstOrDefault(host => !host.Reachable) is { } away)
        {
            throw ControlException.Conflict(
                $"{away.Name} is unreachable, and its containers would be cut off from those here until it hears of the new key: wait for it, or remove it");
        }

        WireGuardKey key = await _place.Mesh().Parts.Tunnel
            .AskAsync<WireGuardKey>("the tunnel of encrypted networks", new RotateTunnelKey(), _ground.Times.Answer, cancellation).ConfigureAwait(false);
        return $"this host's tunnel has the new public key {key}";
    }

    public async Task<string> JoinLineAsync(CancellationToken cancellation)
    {
        RunningMesh mesh = _place.Mesh();
        JoinSecret secret = await AskAsync<JoinSecret>(GetJoinSecret.Instance, cancellation).ConfigureAwait(false);
        IPEndPoint address = mesh.Underlay.Address;
        string contact = address.Port == _ground.Settings.GossipPort ? address.Address.ToString() : address.ToString();
        // The shell's own echo is not a process, and what comes on standard input is in no process list.
        return $"echo {new JoinToken(mesh.Identity.Node.Cluster, secret.Secret).Print()} | meshnet join --token - {contact}";
    }

    public Task<MembershipView> MembersAsync(CancellationToken cancellation) => _place.MembersAsync(cancellation);

    public IDisposable WatchMembers(Action<MembershipView?> changed) => _place.WatchMembers(changed);

    public Task<PathReports> PathsAsync(CancellationToken cancellation) => TryPathsAsync(_ => true, cancellation);

    public async Task<TraceHalf> TraceAsync(string from, string to, CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation).ConfigureAwait(false);
        TracePath path = TracePath.Of(view, TraceSearch.Find(view, from, to), _ground.Settings.Driver.IsPolicyDryRun);
        TraceHalf half = await _ground.Adapters.TraceAsync(path, cancellation).ConfigureAwait(false);
        if (half is not { Underlay: { } underlay, Probe.Small.Milliseconds: null })
        {
            return half;
        }

        PathReports paths = await TryPathsAsync(member => member.Id == path.PeerNode, cancellation).ConfigureAwait(false);
        return half with { Underlay = underlay with { Paths = Rows.Paths(paths).SingleOrDefault() } };
    }

    public async Task<PolicyRow[]> PolicyAsync(CancellationToken cancellation) =>
        [.. PolicyReport.Of(await ViewAsync(cancellation).ConfigureAwait(false), _ground.Settings.Driver.IsPolicyDryRun, _ground.Adapters.ReadRefusals)];

    public async Task<BridgeRow[]> BridgesAsync(CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation).ConfigureAwait(false);
        BridgesStatus status = await _place.Mesh().Parts.Bridges
            .AskAsync<BridgesStatus>("the exported bridges", new GetBridges(), _ground.Times.Answer, cancellation).ConfigureAwait(false);
        return BridgeRows.Of(view, status);
    }

    public async Task<string> ExportBridgeAsync(string name, CancellationToken cancellation)
    {
        Block subnet = BridgeRows.SubnetOf(name);
        await AskAsync<Acknowledged>(new ExportBridge(name, subnet), cancellation).ConfigureAwait(false);
        return $"exported {name}: the other hosts reach its containers in {subnet}";
    }

    public async Task<IngressRow[]> IngressAsync(CancellationToken cancellation)
    {
        MeshView view = await ViewAsync(cancellation).ConfigureAwait(false);
        return [.. IngressRows.Of(
            await _place.Mesh().Parts.Ingress
                .AskAsync<IngressStatus>("the ports of services", new GetIngressStatus(), _ground.Times.Answer, cancellation).ConfigureAwait(false),
            view)];
    }

    private async Task<PathReports> TryPathsAsync(Func<Member, bool> isWanted, CancellationToken cancellation)
    {
        RunningMesh mesh = _place.Mesh();
        MembershipView members = await MembersAsync(cancellation).ConfigureAwait(false);
        ImmutableSortedDictionary<NodeId, IPAddress> peers = members.Members.Values
            .Where(member => member.Id != members.Self && member.Status != MemberStatus.Left && isWanted(member))
            .ToImmutableSortedDictionary(member => member.Id, member => member.Address.Address);
        TryPaths trial = new(new CryptoRandom().NextUInt64(), peers);
        return await mesh.Paths.AskAsync<PathReports>("the test of the paths", trial, _ground.Times.Answer, cancellation).ConfigureAwait(false);
    }

    public async Task<Diagnosis[]> ExamineAsync(CancellationToken cancellation) =>
        [.. await _ground.Adapters.ExamineAsync(cancellation).ConfigureAwait(false)];

    public VitalsRow Vitals() => _vitals.Take();

    public SettingRow[] Settings() =>
    [
        .. _ground.Reload.InForce.Select(setting => new SettingRow(setting.Key, setting.Value.Shown, setting.Value.From)),
    ];

    public string SetLogLevel(string level)
    {
        if (LogLevels.All.Where(known => known.Name == level).Select(known => (LogLevel?)known.Level).FirstOrDefault() is not { } found)
        {
            throw ControlException.BadRequest($"'{level}' is not a log level: use debug, info, warning or error");
        }

        _ground.Reload.SetLogLevel(found);
        return $"logs from {level} up, until the daemon restarts or its settings are reloaded";
    }

    public Task<MeshView> ViewAsync(CancellationToken cancellation) => AskAsync<MeshView>(GetMeshView.Instance, cancellation);

    public Task<T> AskAsync<T>(IMeshRequest request, CancellationToken cancellation) => _place.AskAsync<T>(request, cancellation);

    /// <summary>Undoes a change that is under way, and begins no other: those who asked for it are told while they still can be.</summary>
    public async Task EndChangesAsync()
    {
        await _ending.CancelAsync().ConfigureAwait(false);
        await _changing.WaitAsync().ConfigureAwait(false);
        _changing.Release();
    }

    /// <summary>Stops the actors. A restart continues and nobody notices. A change that is under way is undone before.</summary>
    public async ValueTask DisposeAsync()
    {
        await EndChangesAsync().ConfigureAwait(false);
        await _place.DisposeAsync().ConfigureAwait(false);
        _changing.Dispose();
        _ending.Dispose();
    }

    /// <summary>Does one change when the one before it has ended.</summary>
    private async Task<string> ChangeAsync(Func<CancellationToken, Task<string>> change, CancellationToken cancellation)
    {
        using CancellationTokenSource either = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _ending.Token);
        try
        {
            if (!await _changing.WaitAsync(_ground.Times.Answer, either.Token).ConfigureAwait(false))
            {
                throw ControlException.Conflict("another init, join or leave is running on this host: wait until it is done");
            }

            try
            {
                return await change(either.Token).ConfigureAwait(false);
            }
            finally
            {
                _changing.Release();
            }
        }
        catch (OperationCanceledException) when (_ending.IsCancellationRequested)
        {
            throw new ControlException(503, "the daemon is stopping, so the command was undone: start the daemon and run the command again");
        }
    }
}
