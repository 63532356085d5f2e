using MeshNet.Protocol.Events;

namespace MeshNet.Actors.Events;

/// <summary>
/// Writes this host's event journal from the differences between mesh views and from each published <see cref="MeshEvent"/>. It runs as long as the daemon, in a mesh or
/// not. Problems that predate its start are reported again.
/// </summary>
public sealed class EventsActor : CoalescingActor, IWithTimers, IBlocks
{
    /// <summary>A starting host considers all others lost until it hears from them, which takes a second or two.</summary>
    private static readonly TimeSpan MembersSettle = TimeSpan.FromSeconds(10);

    private readonly IEventJournal _journal;
    private MeshView? _view;
    private MembershipView? _members;
    private MembershipView? _newestMembers;
    private EpochReport? _epoch;
    private ImmutableArray<Problem> _lastSeen = [];
    private ImmutableArray<Problem> _problems = [];

    public EventsActor(IEventJournal journal)
    {
        _journal = journal;
        Receive<MeshEvent>(happened => _journal.Add([happened]));
        ReceiveNewest<MeshView>(OnView);
        ReceiveNewest<MembershipView>(OnMembers);
        Receive<MembersSettled>(_ => OnSettled());
        Receive<HostSnapshot>(OnSnapshot);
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

    private void OnView(MeshView view)
    {
        // After a change of mesh there is nothing to compare with, but existing conflicts are reported.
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

    private void OnSnapshot(HostSnapshot snapshot)
    {
        // Report only problems present in two snapshots in a row: many clear within seconds.
        HashSet<(string, string)> seen = [.. _lastSeen.Select(problem => problem.Key)];
        ImmutableArray<Problem> lasting = [.. snapshot.Problems.Where(problem => !problem.Type.HasOwnEvent && seen.Contains(problem.Key))];
        Add([.. ProblemEvents.Between(EventKind.ProblemBegan, EventKind.ProblemEnded, _problems, lasting)]);
        _lastSeen = snapshot.Problems;
        _problems = lasting;
        if (snapshot.Epoch is { } epoch)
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

    private sealed record MembersSettled;
}
