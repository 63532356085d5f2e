using Akka.Actor;
using Akka.Event;
using MeshNet.Actors.Driver;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.MeshNode;
using MeshNet.Linux.Host;
using MeshNet.Node.ActorRuntime;
using MeshNet.Node.Api;
using MeshNet.Node.Lifecycle;

namespace MeshNet.Node.Underlay;

/// <summary>
/// Follows what this host is in the underlay, its address, what its link and the paths to the others carry, and tells the mesh when that has
/// changed. It acts on levels: the kernel's word only hastens the look that comes every few seconds anyway, and what the mesh has been told
/// it is told again, which changes nothing.
/// </summary>
public sealed class UnderlayWatch : IAsyncDisposable
{
    /// <summary>Between two looks that nothing has hastened.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    /// <summary>Between two packets that measure the path to another host.</summary>
    private static readonly TimeSpan MeasureInterval = TimeSpan.FromSeconds(1);

    /// <summary>From the kernel's word to the look: a change of an address comes as a removal and an addition, or the other way round.</summary>
    private static readonly TimeSpan Settles = TimeSpan.FromMilliseconds(250);

    private readonly IMeshAdapters _adapters;
    private readonly NodeRows _rows;
    private readonly string _advertise;
    private readonly MeshNodeParts _parts;
    private readonly NodeRecord _record;
    private readonly ILoggingAdapter _log;
    private readonly PathMtus _paths;
    private readonly UnderlayProblems _problems;
    private readonly Lock _gate = new();
    private readonly SemaphoreSlim _hastened = new(0, 1);
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _looking;
    private readonly Task _measuring;
    private volatile IReadOnlyList<Member> _peers = [];
    private volatile UnderlayLink _current;
    private LastUnderlay? _remembered;
    private ImmutableArray<IPAddress> _secondariesSeen;

    /// <param name="record">This host as it was described at the start.</param>
    public UnderlayWatch(IMeshAdapters adapters, NodeRows rows, MeshNodeParts parts, NodeRecord record, UnderlayLink current, ILoggingAdapter log)
    {
        _adapters = adapters;
        _rows = rows;
        _advertise = rows.Advertise;
        _parts = parts;
        _record = record;
        _current = current;
        _log = log;
        _remembered = rows.Underlay;
        _secondariesSeen = current.Secondaries;
        _paths = new PathMtus(UnfragmentedPing.PassesAsync, current.Last.PathMtu);
        _problems = new UnderlayProblems(log);
        _problems.Set(UnderlayConcern.Address, current.Problem);
        _looking = Task.Run(RunAsync);
        _looking.ObserveLoop("the watch over the underlay address");
        _measuring = Task.Run(MeasureAsync);
        _measuring.ObserveLoop("path MTU discovery");
    }

    public UnderlayLink Current => _current;

    /// <summary>Why the others may not reach this host, or not for long.</summary>
    public ImmutableArray<string> Problems => _problems.All;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        try
        {
            await Task.WhenAll(_looking, _measuring).ConfigureAwait(false);
        }
        finally
        {
            lock (_gate)
            {
                _stop.Dispose();
                _hastened.Dispose();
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
                if (await _hastened.WaitAsync(Interval, _stop.Token).ConfigureAwait(false))
                {
                    await Task.Delay(Settles, _stop.Token).ConfigureAwait(false);
                }

                Follow();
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

    /// <returns>Null where the kernel refuses; the next look asks again.</returns>
    private IDisposable? Listen()
    {
        try
        {
            IDisposable events = _adapters.WatchUnderlay(() => _current.LinkName, Look);
            _problems.Set(UnderlayConcern.Events, null);
            return events;
        }
        catch (Exception failure)
        {
            _problems.Set(
                UnderlayConcern.Events,
                $"a change of this host's addresses is noticed after {Interval.TotalSeconds:0} s only, because the kernel does not report "
                + $"it: {failure.Message}");
            return null;
        }
    }

    private async Task MeasureAsync()
    {
        try
        {
            while (true)
            {
                await Task.Delay(MeasureInterval, _stop.Token).ConfigureAwait(false);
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
            bool differs = !current.IsMtuGiven && await IsUsedAsync().ConfigureAwait(false)
                && await _paths.TryNextAsync(_peers, current.LinkMtu, current.Mtu, _stop.Token).ConfigureAwait(false);
            _problems.Set(UnderlayConcern.Paths, null);
            if (differs)
            {
                Look();
            }
        }
        catch (Exception failure) when (!_stop.IsCancellationRequested)
        {
            // The next round tries again.
            _problems.Set(
                UnderlayConcern.Paths,
                $"what the paths to the other hosts carry could not be measured, so large packets may get lost ({failure.Message}): if this "
                + "stays, set driver.underlay-mtu to what passes, and reload the daemon");
        }
    }

    /// <summary>Also notes who can be tried. Where no container has a network no packet of theirs can get lost.</summary>
    private async Task<bool> IsUsedAsync()
    {
        try
        {
            MembershipView members = await _parts.Membership
                .AskAsync<MembershipView>("the membership", new GetMembershipView(), MeasureInterval, _stop.Token).ConfigureAwait(false);
            _peers =
            [
                .. members.Members.Values.Where(member =>
                    member.Id != members.Self && member.Status == MemberStatus.Alive
                    && member.Address.AddressFamily == _current.Address.AddressFamily),
            ];
            OverlayCount overlays = await _parts.Actors.Driver
                .AskAsync<OverlayCount>("the driver", new CountOverlays(), MeasureInterval, _stop.Token).ConfigureAwait(false);
            return overlays.Count > 0;
        }
        catch (ControlException)
        {
            // An actor that is busy answers the next time.
            return false;
        }
    }

    private void Look()
    {
        lock (_gate)
        {
            // One look that is due is enough, and who calls may not know yet that the mesh has ended.
            if (!_stop.IsCancellationRequested && _hastened.CurrentCount == 0)
            {
                _hastened.Release();
            }
        }
    }

    private void Follow()
    {
        try
        {
            UnderlayLink? now = _adapters.ResumeUnderlay(_advertise, _current.Last);
            if (now is null)
            {
                _problems.Set(
                    UnderlayConcern.Address,
                    $"this host no longer has the address {_current.Own} that the others reach it at, and no new one has replaced it on "
                    + $"{_current.LinkName}. It goes on when the address is back; to move to another ('ip address' shows what it has), set meshnet.advertise "
                    + "and reload the daemon");
                return;
            }

            _problems.Set(UnderlayConcern.Address, now.Problem);

            // A new address is often added just before the old one is deleted, so only one that two looks have seen is a secondary.
            (_secondariesSeen, now) = (now.Secondaries, now with { Secondaries = [.. now.Secondaries.Intersect(_secondariesSeen)] });
            Tell(now.Narrowed(_paths.Smallest(_peers.Select(peer => peer.Address.Address), now.LinkMtu)));
        }
        catch (Exception failure)
        {
            // The next look tries again.
            _problems.Set(UnderlayConcern.Address, $"this host's addresses could not be looked at: {failure.Message}");
            return;
        }

        Remember();
    }

    private void Tell(UnderlayLink now)
    {
        if (!now.Address.Equals(_current.Address))
        {
            _log.Warning("this host's underlay address {0} has become {1} on {2}: the others are told", _current.Address, now.Address, now.LinkName);
        }

        if (now.Mtu != _current.Mtu)
        {
            _log.Warning("what passes from {0} to all other hosts has become {1} bytes, from {2}: the others are told", now.LinkName, now.Mtu, _current.Mtu);
        }

        _current = now;
        _parts.Membership.Tell(new ChangeAddress(now.Address));
        _parts.Actors.Mesh.Tell(new DescribeHost(_record with { Vtep = now.Address.Address, UnderlayMtu = now.Mtu, Mac = now.Mac }));
    }

    /// <summary>Comes last: the others have to know even where the disk takes nothing.</summary>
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
                UnderlayConcern.Row,
                $"the others know that this host is at {_current.Address.Address} on {_current.LinkName}, but a restart does not, because that "
                + $"could not be written: {refused.Message}");
        }
    }
}
