using System.Diagnostics;
using Akka.Event;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Contracts;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Transport;
using MeshNet.Linux.Host;
using MeshNet.Protocol.Bootstrap;
using MeshNet.Protocol.Lifecycle;

namespace MeshNet.Daemon.Bootstrap;

/// <summary>The steps by which the bootstrap changes this host. Each waits for a running init, join or leave, and is skipped if that has made it obsolete.</summary>
internal interface IBootstrapSteps
{
    Task ListenAsync(Action listen, CancellationToken cancellation);

    /// <param name="route">A seed's address, whose route decides which address this host advertises.</param>
    Task FoundAsync(ClusterSecret secret, IPAddress? route, CancellationToken cancellation);

    Task EnterAsync(JoinCommand command, CancellationToken cancellation);
}

/// <summary>Brings this host into the mesh of its seeds, in the background, so that neither Docker nor the daemon's start waits for other hosts.</summary>
internal sealed class BootstrapService : IAsyncDisposable
{
    /// <summary>After this many rounds a waiting host slows down, because each round may call a cloud's API.</summary>
    private const int QuickRounds = 60;

    /// <summary>One round in so many looks for a mesh with <see cref="SecretFile.Verbatim"/>.</summary>
    private const int VerbatimEvery = 16;

    private static readonly TimeSpan s_slowPause = TimeSpan.FromSeconds(4);

    /// <summary>How long a member keeps its seed list while a seed is in the mesh, and while none is.</summary>
    private static readonly TimeSpan s_listAge = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan s_listAgeWithoutSeed = TimeSpan.FromSeconds(2);

    private readonly DaemonContext _context;
    private readonly BootstrapSettings _settings;
    private readonly MeshPresence _presence;
    private readonly IBootstrapSteps _steps;
    private readonly NodeRemoval _removal;
    private readonly BootstrapRows _rows;
    private readonly SeedExchange _exchange;
    private readonly ProblemReporter _problems;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _loop;
    private ImmutableArray<Problem> _memberProblems = [];
    private (ResolvedSeeds Seeds, long At)? _resolved;
    private int _probes;
    private bool _hasSeed;
    private ImmutableArray<string> _replaced = [];
    private (string Id, bool IsValid) _announced;
    private int _rounds;
    private string _logged = "";

    public BootstrapService(DaemonContext context, BootstrapSettings settings, MeshPresence presence, IBootstrapSteps steps, NodeRemoval removal)
    {
        (_context, _settings, _presence, _steps, _removal) = (context, settings, presence, steps, removal);
        _rows = new(context.Store);
        _exchange = new(context.SidePort, _rows, settings.Options);
        _problems = new(context.System);
        context.SidePort.Subscribe(_exchange.ReceiveInMesh);
        _loop = Task.Run(() => RunAsync(_stop.Token));
        _loop.ObserveLoop("the bootstrap");
    }

    private ILoggingAdapter Log => _context.System.Log;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _context.SidePort.StopListening();
        _exchange.Dispose();
        _problems.Clear();
        _stop.Dispose();
    }

    private async Task RunAsync(CancellationToken stop)
    {
        while (true)
        {
            long began = Stopwatch.GetTimestamp();
            bool wasOutside = _presence.Inside is null;
            ImmutableArray<Problem> problems = await TryAsync(stop);
            _problems.Report(problems);
            if (string.Join("; ", problems.Where(problem => problem.Type.Delay == TimeSpan.Zero)) is var text && text != _logged && (_logged = text).Length > 0)
            {
                Log.Info("bootstrap: {0}", text);
            }

            _rounds = _presence.Inside is null ? Math.Min(_rounds + 1, QuickRounds) : 0;
            TimeSpan pause = _rounds == QuickRounds ? s_slowPause : BootstrapOptions.Round - Stopwatch.GetElapsedTime(began);
            if (pause > TimeSpan.Zero && !(wasOutside && _presence.Inside is not null))
            {
                await Task.Delay(pause, stop);
            }
        }
    }

    private async Task<ImmutableArray<Problem>> TryAsync(CancellationToken stop)
    {
        try
        {
            if (_presence.Inside is null && _rows.HasLeft)
            {
                _exchange.Use(null);
                return [BootstrapProblems.Left.Raise("")];
            }

            SecretFile secret = await SecretFile.ReadAsync(_settings, stop);
            bool isExposed = secret.IsExposed && !TryProtectSecret();
            ImmutableArray<Problem> problems = _presence.Inside is { } mesh ? await WatchAsync(mesh, secret, stop)
                : secret.Verbatim is { } verbatim && ++_probes % VerbatimEvery == 0 ? await ProbeAsync(verbatim, mayFound: false, stop)
                : secret.Shared is { } shared ? await ProbeAsync(shared, mayFound: true, stop)
                : await JoinAsync(secret.Text, stop);
            return isExposed ? problems.Add(BootstrapProblems.SecretExposed.Raise("", _settings.SecretFile)) : problems;
        }
        catch (FormatException unusable)
        {
            _exchange.Use(null);
            return [BootstrapProblems.SecretUnusable.Raise("", unusable.Message)];
        }
        catch (Exception error) when (error is ControlException or StoreException or PortException or IOException or WireFormatException)
        {
            stop.ThrowIfCancellationRequested();
            return [BootstrapProblems.Failed.Raise("", error.Message)];
        }
    }

    private bool TryProtectSecret()
    {
        if (!SecretFile.TryProtect(_settings.SecretFile))
        {
            return false;
        }

        Log.Warning(
            "every user of this host could read {0}, so its mode was changed: replace the secret if one may have",
            _settings.SecretFile);
        return true;
    }

    /// <summary>One round of a host that is in no mesh.</summary>
    private async Task<ImmutableArray<Problem>> ProbeAsync(ClusterSecret secret, bool mayFound, CancellationToken stop)
    {
        _exchange.Use(secret);
        ResolvedSeeds seeds = await ResolveAsync(stop);
        if (seeds is { Hosts.IsEmpty: true, Error: { } error })
        {
            return [BootstrapProblems.SeedsUnknown.Raise("", error)];
        }

        if (_context.Settings.AdvertiseExternal is { } external)
        {
            _context.Adapters.UseExternal((await ExternalAddress.ResolveAsync(external, former: null, stop)).Address);
        }

        IPEndPoint self = _context.Adapters.FindUnderlay("", seeds.Route).Address;
        await _steps.ListenAsync(() => _context.SidePort.Listen(
            _context.Settings.Packets with { Listen = ListenAddress.Of(_context.Settings, self) }, _exchange), stop);
        _exchange.BeginRound(seeds.For(self), self);
        await Task.Delay(BootstrapOptions.Round, stop);
        switch (_exchange.EndRound())
        {
            case BootstrapEffect.Wait wait:
                return _presence.Inside is null ? [wait.Reason] : [];
            case BootstrapEffect.Join join:
                await EnterAsync(join, secret, stop);
                return [];
            case var _ when !mayFound:
                return [];
            default:
                Log.Info("bootstrap: all seeds answer and none is a member, so this host, the lowest of them, founds the mesh");
                await _steps.FoundAsync(secret, seeds.Route, stop);
                return [];
        }
    }

    /// <summary>A mesh whose token is its key does not answer the secret's token. There the secret is the key.</summary>
    private async Task EnterAsync(BootstrapEffect.Join join, ClusterSecret secret, CancellationToken stop)
    {
        try
        {
            await WithAsync(AdmissionToken.OfShared(secret).Secret);
        }
        catch (ControlException silent) when (silent.Code == RefusalCode.HostUnreachable)
        {
            await WithAsync(secret);
        }

        Task WithAsync(ClusterSecret credential) => _steps.EnterAsync(new(new JoinToken(join.Mesh, credential).Print(), join.Contact.ToString()), stop);
    }

    /// <summary>A credential names its mesh, so the host needs no probes, and can join hosts that have no bootstrap settings.</summary>
    private async Task<ImmutableArray<Problem>> JoinAsync(string credential, CancellationToken stop)
    {
        _exchange.Use(null);
        ResolvedSeeds seeds = await ResolveAsync(stop);
        IPEndPoint[] listening = await JoinContacts.ListeningAsync(_context.Adapters, [.. seeds.Addresses], stop);
        if (listening.Length == 0)
        {
            return
            [
                seeds.Error is { } error
                    ? BootstrapProblems.SeedsUnknown.Raise("", error)
                    : BootstrapProblems.Failed.Raise("", "no seed is a member that it can reach, and it founds no mesh with the credential of an existing one"),
            ];
        }

        await _steps.EnterAsync(new(credential, string.Join<IPEndPoint>(' ', listening)), stop);
        return [];
    }

    /// <summary>One round of a member. A host that is joining, out of the mesh or quarantined stays silent.</summary>
    private async Task<ImmutableArray<Problem>> WatchAsync(RunningMesh mesh, SecretFile secret, CancellationToken stop)
    {
        try
        {
            if (_presence.Life.Phase != HostPhase.Member
                || await _presence.StandingAsync(stop) is not { IsOut: false, IsRetired: false })
            {
                _exchange.Use(null);
                return _memberProblems = [];
            }

            ClusterId id = mesh.Identity.Node.Cluster;
            ClusterSecret key = (await _presence.AskAsync<JoinSecret>(GetJoinSecret.Instance, stop)).Secret;
            ClusterSecret? shared = key.Equals(secret.Verbatim) ? key : secret.Shared;
            _exchange.Use(shared);
            bool isCurrent = await AdmitsAsync(secret, stop)
                ?? (secret.Token is { } token ? token == new JoinToken(id, key) : key.Equals(shared ?? key));
            ImmutableArray<Problem> problems = secret.Shared is null ? [] : await WatchSeedsAsync(mesh, isCurrent, stop);
            _memberProblems = isCurrent ? problems : problems.Add(BootstrapProblems.SecretOutdated.Raise("", id.ToShortString()));
            await ReplaceFormerAsync(stop);
        }
        catch (ControlException busy)
        {
            // The key is being rotated, the host is leaving, or an actor is late. Status reports each of these by itself.
            Log.Debug("the bootstrap skips a round: {0}", busy.Message);
        }

        return _memberProblems;
    }

    /// <summary>Publishes what the file holds, and says whether it admits. Null if that depends on its being the mesh's key.</summary>
    private async Task<bool?> AdmitsAsync(SecretFile secret, CancellationToken stop)
    {
        if (secret.Use is not { } use || await AdmissionAsync() is not { } report)
        {
            return null;
        }

        // A request keeps the state machine from idling, so it is sent only if something has changed.
        (string, bool) seen = (use.Token.Id, report.IsValid(use.Token.Id));
        if (report.InFile != use.Token.Id || seen != _announced)
        {
            await _presence.AskAsync<Acknowledged>(use, stop);
            _announced = seen;
            report = (await AdmissionAsync())!;
        }

        return report.IsValid(use.Token.Id);

        async Task<AdmissionReport?> AdmissionAsync() => (await _presence.AskAsync<KeyReport>(GetKeyReport.Instance, stop)).Admission;
    }

    private async Task<ImmutableArray<Problem>> WatchSeedsAsync(RunningMesh mesh, bool isSecretCurrent, CancellationToken stop)
    {
        if (_resolved is not { } resolved || Stopwatch.GetElapsedTime(resolved.At) >= (_hasSeed ? s_listAge : s_listAgeWithoutSeed))
        {
            // While names do not resolve, the last list is still the best guess.
            ResolvedSeeds fresh = await ResolveAsync(stop);
            _resolved = resolved = (fresh.Hosts.IsEmpty && _resolved is { } last ? fresh with { Hosts = last.Seeds.Hosts } : fresh, Stopwatch.GetTimestamp());
        }

        MembershipView members = await _presence.MembersAsync(stop);
        IPEndPoint[] alive = [.. members.Members.Values.Where(member => member.Status == MemberStatus.Alive).Select(member => member.Address)];
        IPEndPoint self = mesh.Underlay.Address;
        (_hasSeed, ImmutableArray<Problem> problems) = _exchange.Watch(mesh.Identity.Node.Cluster, resolved.Seeds.For(self), self, alive, isSecretCurrent);
        return problems;
    }

    /// <summary>Tries each set of former identities once for each start of the daemon.</summary>
    private async Task ReplaceFormerAsync(CancellationToken stop)
    {
        if (!_settings.ReplacesFormer)
        {
            return;
        }

        MembershipView members = await _presence.MembersAsync(stop);
        EpochReport epoch = await _presence.AskAsync<EpochReport>(GetEpoch.Instance, stop);
        ImmutableArray<string> former = [.. FormerIdentities.ToRemove(members, [.. epoch.Removals.Select(removal => removal.Node)]).Select(id => id.ToString())];
        if (!former.IsEmpty && !former.SequenceEqual(_replaced))
        {
            _replaced = former;
            Log.Warning("this host was re-imaged and has joined again; {0}", await _removal.ReplaceAsync(former, stop));
        }
    }

    private async Task<ResolvedSeeds> ResolveAsync(CancellationToken stop)
    {
        ImmutableArray<SeedName> printed = [];
        string? failure = null;
        try
        {
            printed = _settings.SeedCommand.Length == 0 ? [] : await SeedCommand.RunAsync(_settings.SeedCommand, SeedCommand.Timeout, stop);
        }
        catch (Exception error) when (error is IOException or FormatException)
        {
            failure = $"meshnet.bootstrap.seed-command ({_settings.SeedCommandOrigin}) failed: {error.Message}";
        }

        ResolvedSeeds seeds = await ResolvedSeeds.OfAsync(_settings.Seeds.Union(printed), _context.Settings.GossipPort, stop);
        return seeds with { Error = failure ?? seeds.Error ?? (seeds.Hosts.IsEmpty ? "meshnet.bootstrap.seed-command printed no host" : null) };
    }
}
