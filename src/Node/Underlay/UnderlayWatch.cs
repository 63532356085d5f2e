using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Driver;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Membership;
using MeshNet.Actors.MeshNode;
using MeshNet.Linux.Host;
using MeshNet.Node.ActorRuntime;
using MeshNet.Node.Api;
using MeshNet.Node.Lifecycle;

namespace MeshNet.Node.Underlay;

/// <summary>
/// Tracks this host's underlay address, link MTU and path MTUs, and announces changes to the mesh. Level-triggered: a netlink event only brings the periodic resync
/// forward, and every resync repeats the announcement, which is idempotent.
/// </summary>
public sealed class UnderlayWatch : IAsyncDisposable
{
    /// <summary>The periodic resync interval.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    /// <summary>The interval between path MTU probes.</summary>
    private static readonly TimeSpan MeasureInterval = TimeSpan.FromSeconds(1);

    /// <summary>How long a path MTU probe waits for its ack.</summary>
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromMilliseconds(400);

    /// <summary>Debounces netlink events: an address change arrives as a removal and an addition, in either order.</summary>
    private static readonly TimeSpan DebounceDelay = TimeSpan.FromMilliseconds(250);

    private readonly IMeshAdapters _adapters;
    private readonly NodeRows _rows;
    private readonly string _advertise;
    private readonly MeshNodeParts _parts;
    private readonly NodeRecord _record;
    private readonly ILoggingAdapter _log;
    private readonly PathMtus _paths;
    private readonly TunnelMtus _tunnels;
    private readonly UnderlayReport _problems;
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _resyncRequested = new(0, 1);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _resyncing;
    private readonly Task _measuring;
    private volatile IReadOnlyList<Member> _peers = [];
    private volatile UnderlayLink _current;
    private LastUnderlay? _remembered;
    private bool _hasOverlays = true;
    private ImmutableArray<IPAddress> _secondariesSeen;

    /// <param name="record">This host's record at startup.</param>
    public UnderlayWatch(IMeshAdapters adapters, NodeRows rows, MeshNodeParts parts, NodeRecord record, UnderlayLink current, ActorSystem system)
    {
        _adapters = adapters;
        _rows = rows;
        _advertise = rows.Advertise;
        _parts = parts;
        _record = record;
        _current = current;
        _log = system.Log;
        _remembered = rows.Underlay;
        _secondariesSeen = current.Secondaries;
        _paths = new PathMtus(PassesAsync, current.Last.Paths);
        _tunnels = new TunnelMtus(adapters, parts);
        _problems = new UnderlayReport(system);
        _problems.Set(UnderlayConcern.Address, current.Problem);
        _resyncing = Task.Run(RunAsync);
        _resyncing.ObserveLoop("the underlay address watcher");
        _measuring = Task.Run(MeasureAsync);
        _measuring.ObserveLoop("path MTU discovery");
    }

    public UnderlayLink Current => _current;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        try
        {
            await Task.WhenAll(_resyncing, _measuring).ConfigureAwait(false);
        }
        finally
        {
            _problems.Clear();
            lock (_gate)
            {
                _stop.Dispose();
                _resyncRequested.Dispose();
            }
        }
    }

    private async Task RunAsync()
    {
        IDisposable? events = null;
        try
        {
            while (true)
            {
                events ??= Listen();
                if (await _resyncRequested.WaitAsync(Interval, _stop.Token).ConfigureAwait(false))
                {
                    await Task.Delay(DebounceDelay, _stop.Token).ConfigureAwait(false);
                }

                Resync();
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Disposed of.
        }
        finally
        {
            events?.Dispose();
        }
    }

    /// <returns>Null if subscribing fails; the next resync retries.</returns>
    private IDisposable? Listen()
    {
        try
        {
            IDisposable events = _adapters.WatchUnderlay(() => _current.LinkName, RequestResync);
            _problems.Set(UnderlayConcern.Events, null);
            return events;
        }
        catch (Exception failure)
        {
            _problems.Set(UnderlayConcern.Events, UnderlayProblems.Unwatched.Raise("", $"{Interval.TotalSeconds:0}", failure.Message));
            return null;
        }
    }

    private async Task MeasureAsync()
    {
        try
        {
            while (true)
            {
                await Task.Delay(_hasOverlays ? MeasureInterval : Interval, _stop.Token).ConfigureAwait(false);
                await MeasureNextAsync().ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (_stop.IsCancellationRequested)
        {
            // Disposed of.
        }
    }

    private async Task MeasureNextAsync()
    {
        try
        {
            UnderlayLink current = _current;
            if (!current.IsMtuGiven && await IsUsedAsync().ConfigureAwait(false))
            {
                MtuTarget[] peers = [.. _peers.Select(peer => new MtuTarget(peer.Id, peer.Address.Address, IsReachable: peer.Status == MemberStatus.Alive))];
                await _paths.TryNextAsync(peers, current.LinkMtu, _stop.Token).ConfigureAwait(false);
            }

            if (current.Narrowed(_paths.Known).Paths != current.Paths)
            {
                RequestResync();
            }

            if (current.IsMtuGiven || _hasOverlays)
            {
                await _tunnels.TryNextAsync(current.IsMtuGiven, _stop.Token).ConfigureAwait(false);
            }

            _problems.Set(UnderlayConcern.Paths, null);
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            // The next round tries again.
            _problems.Set(UnderlayConcern.Paths, UnderlayProblems.PathMtuUnknown.Raise("", failure.Message));
        }
    }

    /// <summary>Probes over the gossip port, which is open where ICMP may be filtered or rate-limited.</summary>
    private async Task<bool> PassesAsync(IPAddress address, int packetBytes, CancellationToken cancellation)
    {
        TaskCompletionSource answered = new(TaskCreationOptions.RunContinuationsAsynchronously);
        Member target = _peers.First(peer => peer.Status == MemberStatus.Alive && peer.Address.Address.Equals(address));
        _parts.Membership.Tell(new ProbePathMtu(target, packetBytes, answered.SetResult));
        await answered.Task.WaitAsync(ProbeTimeout, cancellation).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellation.ThrowIfCancellationRequested();
        return answered.Task.IsCompleted;
    }

    /// <summary>Whether this host has any overlay, as otherwise the path MTU does not matter. Also refreshes the peers to probe.</summary>
    private async Task<bool> IsUsedAsync()
    {
        try
        {
            MembershipView members = await _parts.Membership
                .AskAsync<MembershipView>("the membership actor", new GetMembershipView(), MeasureInterval, _stop.Token).ConfigureAwait(false);

            // A host behind NAT measures the paths to its relays, so that its uplink limits no other pair.
            Reach? reach = members.Members.GetValueOrDefault(members.Self) is { IsOutboundOnly: true } self ? self.Reach : null;
            _peers =
            [
                .. members.Members.Values.Where(member =>
                    member.Id != members.Self && member is { Status: not MemberStatus.Left, IsOutboundOnly: false } && reach?.Relays.Contains(member.Id) != false
                    && member.Address.AddressFamily == _current.Address.AddressFamily),
            ];
            OverlayCount overlays = await _parts.Actors.Driver
                .AskAsync<OverlayCount>("the driver", new CountOverlays(), MeasureInterval, _stop.Token).ConfigureAwait(false);
            _hasOverlays = overlays.Count > 0;
            return _hasOverlays;
        }
        catch (ControlException)
        {
            // The actor is busy; the next round retries.
            return false;
        }
    }

    private void RequestResync()
    {
        lock (_gate)
        {
            // One pending resync is enough, and the caller may not know yet that the mesh has stopped.
            if (!_stop.IsCancellationRequested && _resyncRequested.CurrentCount == 0)
            {
                _resyncRequested.Release();
            }
        }
    }

    private void Resync()
    {
        try
        {
            UnderlayLink? now = _adapters.ResumeUnderlay(_advertise, _current.Last);
            if (now is null)
            {
                _problems.Set(UnderlayConcern.Address, UnderlayProblems.AddressLost.Raise("", $"{_current.Own}", _current.LinkName));
                return;
            }

            _problems.Set(UnderlayConcern.Address, now.Problem);

            // A new address is often added just before the old one is deleted, so a secondary must be seen by two resyncs.
            (_secondariesSeen, now) = (now.Secondaries, now with { Secondaries = [.. now.Secondaries.Intersect(_secondariesSeen)] });
            Announce(now.Narrowed(_paths.Known));
        }
        catch (Exception failure)
        {
            // The next resync retries.
            _problems.Set(UnderlayConcern.Address, UnderlayProblems.Unreadable.Raise("", failure.Message));
            return;
        }

        Remember();
    }

    private void Announce(UnderlayLink now)
    {
        if (!now.Address.Equals(_current.Address))
        {
            _log.Warning("this host's underlay address {0} changed to {1} on {2}; announcing it to the other hosts", _current.Address, now.Address, now.LinkName);
        }

        if (now.Paths != _current.Paths)
        {
            _log.Warning("the path MTU on {0} changed to {1} from {2}; announcing it to the other hosts", now.LinkName, Describe(now.Paths), Describe(_current.Paths));
        }

        _current = now;
        _parts.Transport.Tell(now.Local);
        _parts.Membership.Tell(new ChangeAddress(now.Address));
        _parts.Actors.Mesh.Tell(new DescribeHost(_record with { Vtep = now.Address.Address, UnderlayMtu = now.Paths.Smallest, PathMtus = now.Paths, Mac = now.Mac }));
    }

    private string Describe(MeasuredMtus paths) => KernelResult.Summary(
        ", ",
        [$"{paths.Widest} bytes", .. paths.Narrow.Select(path => $"{path.Value} to {_peers.FirstOrDefault(peer => peer.Id == path.Key)?.Name ?? path.Key.ToShortString()}")]);

    /// <summary>Runs last: other hosts must learn of the change even if the store is unwritable.</summary>
    private void Remember()
    {
        try
        {
            LastUnderlay last = _current.Last;
            if (last != _remembered)
            {
                _rows.Remember(last);
                _remembered = last;
            }

            _problems.Set(UnderlayConcern.Row, null);
        }
        catch (StoreException refused)
        {
            _problems.Set(UnderlayConcern.Row, UnderlayProblems.NotStored.Raise("", $"{_current.Address.Address}", _current.LinkName, refused.Message));
        }
    }
}
