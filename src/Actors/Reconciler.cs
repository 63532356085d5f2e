using MeshNet.Actors.Firewall;
using MeshNet.Actors.Health;
using MeshNet.Protocol;
using MeshNet.Protocol.Random;

namespace MeshNet.Actors;

/// <summary>
/// Keeps one part of this host's kernel equal to its desired state. A subclass supplies that state and the kernel
/// edits. This class follows the mesh view, resyncs periodically, retries with back-off, verifies, counts and publishes
/// repairs, and reports problems (docs/internals/design/runtime.md).
/// </summary>
public abstract class Reconciler<TDesired> : TaskActor, IWithTimers, IBlocks
    where TDesired : class
{
    private const string RetryTimer = "retry";
    private const string DebounceTimer = "debounce";

    /// <summary>One outside command may change the kernel in several steps, so a read-back can find more to repair.</summary>
    private const int ReadBacksMax = 3;

    private const int ProblemsMax = 100;

    private readonly ReconcilerOptions _options;
    private readonly IActorRef? _mesh;
    private readonly ProblemReporter _problems = new(Context.System);
    private readonly ProblemReporter _stall = new(Context.System);
    private readonly RepairLog _repairs;
    private readonly SplitMix64 _jitter = new SplitMix64(0).Child(Context.Self.Path.Name);
    private bool _hasRun;
    private int _failures;
    private uint _intervals;
    private Problem? _stalled;

    /// <param name="mesh">Answers <see cref="GetMeshView"/>. Null for a child whose parent answers that and passes the views on.</param>
    protected Reconciler(ReconcilerOptions options, IActorRef? mesh)
    {
        (_options, _mesh) = (options, mesh);
        _repairs = new(Context.System, Log, options.Part);
        Receive<MeshView>(OnView);
        Receive<KernelChanged>(_ => StartOnce(DebounceTimer, Pass.Resync, options.Debounce));
        Receive<FirewallChanged>(_ => StartOnce(DebounceTimer, Pass.Resync, options.Debounce));
        Receive<Pass>(OnDue);
    }

    public ITimerScheduler Timers { get; set; } = null!;

    protected ILoggingAdapter Log { get; } = Context.GetLogger();

    /// <summary>The latest; null before the first.</summary>
    protected MeshView? View { get; private set; }

    /// <summary>The desired state of the last pass. It tells drift from a change; what to edit is decided by reading the kernel.</summary>
    protected TDesired? Applied { get; private set; }

    /// <summary>What is being retried. Only a pass that compares everything clears a fault.</summary>
    protected ImmutableArray<KernelFault> Faults { get; private set; } = [];

    /// <summary>False in a pass that need not read the objects of a container that has not changed.</summary>
    protected bool ComparesAll { get; private set; }

    /// <summary>The name of this part in messages.</summary>
    protected abstract string Title { get; }

    /// <summary>The subject of its events.</summary>
    protected virtual string Subject => _options.Part;

    /// <summary>The fields of its entries in a JSON log.</summary>
    protected virtual About LogFields => default;

    /// <summary>False while the desired state is unknown, so that the kernel is left as it is (I3).</summary>
    protected virtual bool IsReady => View is not null;

    /// <returns>Null if nothing of this part should exist.</returns>
    protected abstract TDesired? Desire();

    /// <summary>Reads the kernel and edits what differs. Must report no edit if nothing does.</summary>
    protected abstract KernelResult Apply(TDesired desired);

    /// <summary>Edits only the difference between two desired states.</summary>
    /// <returns>Null to run <see cref="Apply"/> instead.</returns>
    protected virtual KernelResult? Change(TDesired applied, TDesired desired) => null;

    /// <summary>Removes everything of this part, including what a previous daemon left.</summary>
    protected virtual KernelResult Remove() => new();

    /// <summary>False if a view cannot have changed the desired state.</summary>
    protected virtual bool IsAffected(MeshView former, MeshView view) => true;

    protected virtual bool IsSame(TDesired applied, TDesired desired) => ReferenceEquals(applied, desired) || applied.Equals(desired);

    /// <summary>False if a test shows that restored kernel state does not have its effect. It is then not called a repair (I10).</summary>
    protected virtual bool IsEffective() => true;

    /// <summary>The problem that a fault stands for; null to report it as a plain kernel error.</summary>
    protected virtual Problem? Explain(KernelFault fault) => fault.Problem;

    /// <summary>The problems that are not kernel errors.</summary>
    protected virtual IEnumerable<Problem> Problems() => [];

    /// <summary>Override it to refresh inputs before a pass, or to act on its outcome.</summary>
    protected virtual void OnDue(Pass pass) => Reconcile(pass);

    /// <summary>Called after each message that may have changed the state.</summary>
    protected virtual void OnSettled()
    {
    }

    protected override void PreStart()
    {
        if (_mesh is not null)
        {
            Context.System.EventStream.Subscribe<MeshView>(Self);
        }

        if (_options.FollowsFirewall)
        {
            Context.System.EventStream.Subscribe<FirewallChanged>(Self);
        }

        // A restarted actor need not wait for the next change.
        (_mesh ?? Context.Parent).Tell(GetMeshView.Instance);

        // Each reconciler has its own phase: a hundred overlays that resync at once would exhaust the blocking threads.
        Timers.StartPeriodicTimer(nameof(Pass.Periodic), Pass.Periodic, _options.Interval * (1 - (_jitter.NextFraction() / 2)), _options.Interval);
    }

    protected override void PostStop()
    {
        Context.System.EventStream.Unsubscribe(Self);
        _problems.Clear();
    }

    protected override bool AroundReceive(Receive receive, object message)
    {
        if (message is MeshView)
        {
            return base.AroundReceive(receive, message);
        }

        // Any other message may call the kernel, also outside a pass. This problem's delay hides it unless such a call hangs.
        _stall.Report(_stalled?.Subject == Title ? _stalled : _stalled = ReconcilerProblems.Stalled.Raise(Title, Title));
        try
        {
            bool isHandled = base.AroundReceive(receive, message);
            Settle();
            return isHandled;
        }
        finally
        {
            _stall.Clear();
        }
    }

    /// <summary>Runs a pass at once. A request that somebody waits for calls it directly.</summary>
    /// <returns>What the pass did.</returns>
    protected KernelResult Reconcile(Pass pass)
    {
        if (!IsReady)
        {
            return new();
        }

        _intervals += pass == Pass.Periodic ? 1u : 0;
        bool isComparisonDue = pass == Pass.Periodic && _intervals % _options.IntervalsPerComparison == 0;
        ComparesAll = isComparisonDue || pass == Pass.Resync || !Faults.IsEmpty;
        TDesired? desired = Desire();
        KernelResult result = desired is not null ? Converge(desired, pass)
            : Applied is not null || !_hasRun || (pass != Pass.Change && !Faults.IsEmpty) ? Record(Remove(), isComplete: true)
            : new();
        (Applied, _hasRun) = (desired, true);
        return result;
    }

    /// <summary>Logs and keeps the faults of an operation, which causes a retry.</summary>
    /// <param name="isComplete">It covered everything, so earlier faults are over.</param>
    protected KernelResult Record(KernelResult result, bool isComplete = false)
    {
        foreach (KernelFault fault in result.Faults.Except(Faults))
        {
            if (fault.Object == KernelObject.Engine)
            {
                Log.Info("{0}: {1}", LogFields.Says(Title), fault.Message);
            }
            else
            {
                Log.Warning("{0}: {1}", LogFields.Says(Title), fault.Message);
            }
        }

        HashSet<(KernelObject, string)> replaced = [.. result.Faults.Select(fault => (fault.Object, fault.Key))];
        Faults = [.. Faults.Where(fault => !isComplete && !replaced.Contains((fault.Object, fault.Key))), .. result.Faults.Distinct()];
        return result;
    }

    /// <inheritdoc cref="RepairLog.Add"/>
    protected void CountRepair(KernelResult repair) => _repairs.Add(Title, Subject, LogFields, repair);

    /// <summary>Starts a timer unless it is running.</summary>
    protected void StartOnce(string timer, object message, TimeSpan delay)
    {
        if (!Timers.IsTimerActive(timer))
        {
            Timers.StartSingleTimer(timer, message, delay);
        }
    }

    /// <summary>Coalesces without a delay: the views that are in the mailbox already share one pass.</summary>
    private void OnView(MeshView view)
    {
        // The reply to GetMeshView may arrive after a newer view.
        if (view.Revision < View?.Revision)
        {
            return;
        }

        MeshView? former = View;
        View = view;
        if (!IsQueued(Pass.Change) && (former is null || IsAffected(former, view)))
        {
            Coalesce(Pass.Change);
        }
    }

    private KernelResult Converge(TDesired desired, Pass pass)
    {
        bool isSame = Applied is not null && IsSame(Applied, desired);
        if (pass == Pass.Change && Applied is not null && (isSame ? new() : Change(Applied, desired)) is { } change)
        {
            return Record(change);
        }

        // Edits are drift only if the kernel matched this very state before. What is built after a boot, a restart, a change or a failure is not.
        bool wasInSync = isSame && Faults.IsEmpty;
        KernelResult result = Apply(desired);
        return Record(wasInSync && result.Count > 0 ? Verify(desired, result) : result, isComplete: true);
    }

    private KernelResult Verify(TDesired desired, KernelResult repair)
    {
        for (int readBack = 0; repair.Succeeded; readBack++)
        {
            if (readBack == ReadBacksMax)
            {
                return repair.Failed(KernelObject.Setting, "", "its repair does not last: another program may be changing the same kernel objects");
            }

            KernelResult again = Apply(desired);
            if (again.IsUnchanged)
            {
                bool isEffective = false;
                if (repair.Try(KernelObject.Rules, Title, () => isEffective = IsEffective()) && isEffective)
                {
                    CountRepair(repair);
                }
                else
                {
                    Log.Warning("{0}: kernel state was changed outside meshnet and written again, but packets still do not pass: {1}", LogFields.Says(Title), repair);
                }

                break;
            }

            repair.Add(again);
        }

        return repair;
    }

    private void Settle()
    {
        if (Faults.IsEmpty)
        {
            _failures = 0;
            Timers.Cancel(RetryTimer);
        }
        else if (!Timers.IsTimerActive(RetryTimer))
        {
            Timers.StartSingleTimer(RetryTimer, Pass.Resync, _options.Retry.After(++_failures, _jitter));
        }

        string[] errors = [.. Faults.Where(fault => fault.Object != KernelObject.Engine && Explain(fault) is null).Select(fault => fault.Message).Distinct()];
        Problem? error = errors.Length == 0 ? null : ReconcilerProblems.KernelError.Raise(Title, (part: Title, error: KernelResult.Summary("; ", errors)));
        _problems.Report(Faults.Select(Explain).Prepend(error).OfType<Problem>().Concat(Problems()).Take(ProblemsMax));
        OnSettled();
    }
}

/// <param name="Part">The label of its repairs in <c>meshnet_repairs_total</c>.</param>
/// <param name="Interval">Between resyncs, which bounds how long drift lasts.</param>
public sealed record ReconcilerOptions(string Part, TimeSpan Interval)
{
    public BackOff Retry { get; init; } = new(TimeSpan.FromSeconds(1), Interval);

    /// <summary>Every how many periodic passes a part compares the objects of all its containers.</summary>
    public uint IntervalsPerComparison { get; init; } = 1;

    /// <summary>From <see cref="KernelChanged"/> to the resync: the kernel's events come in bursts.</summary>
    public TimeSpan Debounce { get; init; }

    /// <summary>It has rules in the host's firewall, and resyncs on <see cref="FirewallChanged"/>.</summary>
    public bool FollowsFirewall { get; init; }
}

/// <summary>To a reconciler: the kernel reported a change to its objects, possibly one of its own.</summary>
public sealed record KernelChanged;
