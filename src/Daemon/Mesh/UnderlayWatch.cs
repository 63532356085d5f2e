using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Actors.Paths;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Underlay;
using MeshNet.Linux.Host;

namespace MeshNet.Daemon.Mesh;

/// <summary>
/// Tracks this host's underlay address, link MTU and measured path MTUs, and announces changes to the mesh. Level-triggered: a netlink event only brings the periodic
/// resync forward, and every resync repeats the announcement, which is idempotent.
/// </summary>
public sealed class UnderlayWatch : IAsyncDisposable
{
    /// <summary>The periodic resync interval.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    /// <summary>Debounces netlink events: an address change arrives as a removal and an addition, in either order.</summary>
    private static readonly TimeSpan DebounceDelay = TimeSpan.FromMilliseconds(250);

    private readonly IMeshAdapters _adapters;
    private readonly NodeRows _rows;
    private readonly string _advertise;
    private readonly MeshNodeParts _parts;
    private readonly NodeRecord _record;
    private readonly ILoggingAdapter _log;
    private readonly int _vxlanPort;
    private readonly UnderlayReport _problems;
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _resyncRequested = new(0, 1);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _resyncing;
    private volatile MeasuredMtus _measured;
    private volatile MembershipView? _members;
    private volatile UnderlayLink _current;
    private volatile bool _isBehindNat;
    private LastUnderlay? _remembered;
    private ImmutableArray<IPAddress> _secondariesSeen;

    /// <param name="record">This host's record at startup.</param>
    public UnderlayWatch(IMeshAdapters adapters, NodeRows rows, MeshNodeParts parts, NodeRecord record, UnderlayLink current, int vxlanPort, ActorSystem system)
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
        _vxlanPort = vxlanPort;
        _isBehindNat = current.FollowsRoute;
        _measured = current.Last.Paths ?? MeasuredMtus.Unlimited;
        _problems = new UnderlayReport(system);
        _problems.Set(UnderlayConcern.Address, current.Problem);
        TellPaths();
        _resyncing = Task.Run(RunAsync);
        _resyncing.ObserveLoop("the underlay address watcher");
    }

    public UnderlayLink Current => _current;

    public void See(MembershipView? members)
    {
        if (members?.Members.GetValueOrDefault(members.Self)?.Reach is { } reach)
        {
            _isBehindNat = reach.Inbound == Inbound.Translated;
        }
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        try
        {
            await _resyncing;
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
                if (await _resyncRequested.WaitAsync(Interval, _stop.Token))
                {
                    await Task.Delay(DebounceDelay, _stop.Token);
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
            _problems.Set(UnderlayConcern.Events, UnderlayProblems.Unwatched.Raise("", (seconds: $"{Interval.TotalSeconds:0}", error: failure.Message)));
            return null;
        }
    }

    private void TellPaths() => _parts.Of<PathsActor>().Tell(new ChangeUnderlay(_current.Own, _vxlanPort, _current.IsMtuGiven ? null : _current.LinkMtu, _measured, OnMeasured));

    private void OnMeasured(MeasuredMtus paths, MembershipView members)
    {
        (_members, _measured) = (members, paths);
        RequestResync();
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
            UnderlayLink? now = _adapters.ResumeUnderlay(_advertise, _current.Last with { FollowsRoute = _isBehindNat });
            if (now is null)
            {
                _problems.Set(UnderlayConcern.Address, UnderlayProblems.AddressLost.Raise("", (address: $"{_current.Own}", @interface: _current.LinkName)));
                return;
            }

            _problems.Set(UnderlayConcern.Address, now.Problem);

            // A new address is often added just before the old one is deleted, so a secondary must be seen by two resyncs.
            (_secondariesSeen, now) = (now.Secondaries, now with { Secondaries = [.. now.Secondaries.Intersect(_secondariesSeen)] });
            Announce(now.Narrowed(_measured));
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
        TellPaths();
        _parts.Transport.Tell(now.Local);
        _parts.Membership.Tell(new ChangeAddress(now.Address));
        _parts.Actors.Mesh.Tell(new DescribeHost(now.Describe(_record.Name)));
    }

    private string Describe(MeasuredMtus paths) =>
        KernelResult.Summary(", ", [$"{paths.Widest} bytes", .. paths.Narrow.Select(path => $"{path.Value} to {NameOf(path.Key)}")]);

    private string NameOf(NodeId host) => _members?.Members.GetValueOrDefault(host)?.Name ?? host.ToShortString();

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
            _problems.Set(
                UnderlayConcern.Row, UnderlayProblems.NotStored.Raise("", (address: $"{_current.Address.Address}", @interface: _current.LinkName, error: refused.Message)));
        }
    }
}
