using Akka.Actor;
using Akka.Event;
using MeshNet.Actors;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Health;
using MeshNet.Contracts;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Underlay;

namespace MeshNet.Daemon.Mesh;

/// <summary>To the <see cref="NameLookupActor"/>: the operator says that a host of the mesh is at one of these, or waits there to join.</summary>
internal sealed record AlsoTry(ImmutableArray<SeedName> Names);

/// <summary>
/// Follows the DNS names that the mesh depends on: this host's own public name, and, while this host is cut off, its seeds and the hosts that it has joined through.
/// </summary>
internal sealed class NameLookupActor : CoalescingActor, IWithTimers
{
    /// <summary>A waiting <c>join --wait</c> listens for about five seconds at a time, so a call is repeated often, for a minute.</summary>
    private const int CallRounds = 60;

    private static readonly TimeSpan s_callInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(5);

    private readonly ProblemReporter _problems = new(Context.System);
    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly DaemonContext _context;
    private readonly NodeRows _rows;
    private readonly IActorRef _membership;
    private ExternalAddress? _external;
    private ExternalAddress? _stored;
    private MembershipView? _members;
    private ImmutableArray<SeedName> _called = [];
    private int _callsLeft;
    private bool _isLookingUp;

    public NameLookupActor(DaemonContext context, IActorRef membership, ExternalAddress? external)
    {
        (_context, _rows, _membership, _external) = (context, new(context.Store), membership, external);
        _stored = _rows.External;
        ReceiveNewest<MembershipView>(view => _members = view);
        Receive<AlsoTry>(also =>
        {
            (_called, _callsLeft) = (also.Names, CallRounds);
            LookUp();
        });
        Receive<Due>(_ => LookUp());
        Receive<Found>(Use);
        Receive<Status.Failure>(failed => throw new InvalidOperationException("a look-up of DNS names failed", failed.Cause));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        _membership.Tell(new GetMembershipView());
        Timers.StartSingleTimer(nameof(Due), new Due(), s_callInterval);
    }

    protected override void PostStop() => _problems.Clear();

    private static async Task<Found> LookUpAsync(ImmutableArray<SeedName> names, int gossipPort, ExternalAddress? external)
    {
        Task<ResolvedSeeds> contacts = ResolvedSeeds.OfAsync(names, gossipPort, CancellationToken.None);
        string? error = null;
        try
        {
            external = external is null ? null : await ExternalAddress.ResolveAsync(external.Given, external.Address, CancellationToken.None);
        }
        catch (ControlException unresolved)
        {
            error = unresolved.Message;
        }

        return new([.. (await contacts).Addresses], external, error);
    }

    private void LookUp()
    {
        if (!_isLookingUp)
        {
            _isLookingUp = true;
            IEnumerable<SeedName> known = _members?.IsCutOff == true ? _rows.Contacts.Concat(_context.Settings.Bootstrap?.Seeds ?? []) : [];
            LookUpAsync([.. known.Union(_callsLeft > 0 ? _called : [])], _context.Settings.GossipPort, _external).PipeTo(Self);
        }
    }

    private void Use(Found found)
    {
        HashSet<IPEndPoint> answering = [.. _members?.Members.Values.Where(member => member.Status == MemberStatus.Alive).Select(member => member.Address) ?? []];
        foreach (IPEndPoint address in found.Contacts.Where(address => !answering.Contains(address)))
        {
            _membership.Tell(new TryAddress(address));
        }

        if (found.External != _external)
        {
            _context.Adapters.UseExternal((_external = found.External)?.Address);
        }

        Store();
        _problems.Report(
            found.Error is null ? [] : [UnderlayProblems.ExternalUnresolved.Raise("", (error: found.Error, address: $"{_external?.Address}", name: _external!.Given))]);
        (_isLookingUp, _callsLeft) = (false, Math.Max(0, _callsLeft - 1));
        Timers.StartSingleTimer(nameof(Due), new Due(), _callsLeft > 0 ? s_callInterval : s_interval);
    }

    private void Store()
    {
        try
        {
            if (_external is { IsName: true } && _external != _stored)
            {
                _rows.Remember(_external);
                _stored = _external;
            }
        }
        catch (StoreException unwritable)
        {
            // Status reports the store, and the next look-up retries.
            _log.Debug("the address of {0} was not stored: {1}", _external, unwritable.Message);
        }
    }

    private sealed record Due;

    private sealed record Found(ImmutableArray<IPEndPoint> Contacts, ExternalAddress? External, string? Error);
}
