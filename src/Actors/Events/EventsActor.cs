using MeshNet.Protocol.Events;

namespace MeshNet.Actors.Events;

/// <summary>
/// Writes this host's journal: compares each view of the mesh with the one before it, and takes what other actors publish as
/// <see cref="MeshEvent"/>. It lives as long as the daemon, in a mesh or not. What was wrong before its start and still is, it tells anew.
/// </summary>
public sealed class EventsActor : ReceiveActor, IWithTimers, IBlocks
{
    /// <summary>A node that starts takes all others for lost until it has heard of them, which takes a second or two.</summary>
    private static readonly TimeSpan MembersSettle = TimeSpan.FromSeconds(10);

    private readonly IEventJournal _journal;
    private MeshView? _view;
    private MeshView? _newestView;
    private MembershipView? _members;
    private MembershipView? _newestMembers;
    private EpochReport? _epoch;
    private ImmutableArray<string> _lookedAt = [];
    private ImmutableArray<string> _problems = [];

    public EventsActor(IEventJournal journal)
    {
        _journal = journal;
        Receive<MeshEvent>(happened => _journal.Add([happened]));
        Receive<MeshView>(OnView);
        Receive<CompareViews>(_ => Compare());
        Receive<MembershipView>(OnMembers);
        Receive<MembersSettled>(_ => OnSettled());
        Receive<HostSnapshot>(OnLook);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected override void PreStart()
    {
        Context.System.EventStream.Subscribe<MeshEvent>(Self);
        Context.System.EventStream.Subscribe<MeshView>(Self);
        Context.System.EventStream.Subscribe<MembershipView>(Self);
        Context.System.EventStream.Subscribe<HostSnapshot>(Self);
    }

    protected override void PostStop() => Context.System.EventStream.Unsubscribe(Self);

    /// <summary>In a large mesh views come faster than they can be compared: only the newest of a burst is.</summary>
    private void OnView(MeshView view)
    {
        if (_newestView is null)
        {
            Self.Tell(new CompareViews());
        }

        _newestView = view;
    }

    private void Compare()
    {
        MeshView view = _newestView!;
        _newestView = null;
        // In another mesh nothing is to be compared, but what is wrong there is news.
        MeshView before = _view?.Self == view.Self ? _view : view with { Conflicts = [] };
        _view = view;
        Add(ViewEvents.Between(before, view));
    }

    private void OnMembers(MembershipView members)
    {
        if (_newestMembers?.Self != members.Self)
        {
            _members = null;
            _epoch = null;
            Timers.StartSingleTimer(nameof(MembersSettled), new MembersSettled(), MembersSettle);
        }

        _newestMembers = members;
        if (_members is { } before)
        {
            _members = members;
            Add([.. MemberEvents.Between(before, members)]);
        }
    }

    private void OnSettled()
    {
        _members = _newestMembers!;
        Add([.. MemberEvents.Lost(_members)]);
    }

    private void OnLook(HostSnapshot look)
    {
        // What is gone at the next look was not worth telling: much mends itself within seconds.
        ImmutableArray<string> lasting = [.. look.Problems.Intersect(_lookedAt)];
        Add([.. ProblemEvents.Between(EventKind.ProblemBegan, EventKind.ProblemEnded, _problems, lasting)]);
        _lookedAt = look.Problems;
        _problems = lasting;
        if (look.Epoch is { } epoch)
        {
            Add([.. RemovalEvents.Between(_epoch, epoch)]);
            _epoch = epoch;
        }
    }

    private void Add(ImmutableArray<MeshEvent> events)
    {
        if (!events.IsEmpty)
        {
            _journal.Add(events);
        }
    }

    private sealed record CompareViews;

    private sealed record MembersSettled;
}
