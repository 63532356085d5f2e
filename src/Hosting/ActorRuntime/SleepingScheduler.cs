using System.Diagnostics;
using Akka.Actor;
using Akka.Configuration;
using Akka.Dispatch;
using Akka.Event;
using MeshNet.Actors.AdminCluster;

namespace MeshNet.Hosting.ActorRuntime;

/// <summary>
/// A scheduler with one thread that sleeps until the next tick with a timer due. Akka's own wakes the thread pool on every tick, which is most of an idle daemon's CPU
/// time. The admin supervisor slows down its system's periodic timers. Akka creates it by type name from akka.conf.
/// </summary>
public sealed class SleepingScheduler : SchedulerBase, IIdleScheduler, IDisposable
{
    /// <summary>A timer's delay can exceed Monitor.Wait's maximum.</summary>
    private static readonly TimeSpan SleepMax = TimeSpan.FromDays(1);

    private readonly object _gate = new();
    private readonly SortedSet<Alarm> _alarms = new(Comparer<Alarm>.Create((one, other) => (one.Due, one.Number).CompareTo((other.Due, other.Number))));
    private readonly TimeSpan _tick;
    private TimeSpan _wakes;
    private TimeSpan _intervalMin;
    private long _added;
    private bool _isOver;

    public SleepingScheduler(Config config, ILoggingAdapter log)
        : base(config, log)
    {
        _tick = config.GetTimeSpan("akka.scheduler.tick-duration");
        new Thread(Run) { IsBackground = true, Name = "timers" }.UnsafeStart();
    }

    public TimeSpan IntervalMin
    {
        set
        {
            lock (_gate)
            {
                bool wakes = value < _intervalMin;
                _intervalMin = value;
                TimeSpan now = MonotonicClock;
                foreach (Alarm alarm in wakes ? _alarms.Where(alarm => alarm.Interval > TimeSpan.Zero).ToArray() : [])
                {
                    // Keep the phase: all hosts speed up at the same time, and must not then gossip at the same time.
                    Set(alarm, now + TimeSpan.FromTicks((alarm.Due - now).Ticks % IntervalOf(alarm).Ticks));
                }
            }
        }
    }

    public override TimeSpan MonotonicClock => Stopwatch.GetElapsedTime(0);

    public override TimeSpan HighResMonotonicClock => MonotonicClock;

    protected override DateTimeOffset TimeNow => DateTimeOffset.UtcNow;

    public void Dispose()
    {
        lock (_gate)
        {
            _isOver = true;
            _alarms.Clear();
            Monitor.Pulse(_gate);
        }
    }

    protected override void InternalScheduleTellOnce(TimeSpan delay, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable) =>
        Add(delay, TimeSpan.Zero, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleTellRepeatedly(
        TimeSpan initialDelay, TimeSpan interval, ICanTell receiver, object message, IActorRef sender, ICancelable? cancelable) =>
        Add(initialDelay, interval, () => receiver.Tell(message, sender), cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, Action action, ICancelable? cancelable) =>
        Add(delay, TimeSpan.Zero, action, cancelable);

    protected override void InternalScheduleOnce(TimeSpan delay, IRunnable action, ICancelable? cancelable) =>
        Add(delay, TimeSpan.Zero, action.Run, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, Action action, ICancelable? cancelable) =>
        Add(initialDelay, interval, action, cancelable);

    protected override void InternalScheduleRepeatedly(TimeSpan initialDelay, TimeSpan interval, IRunnable action, ICancelable? cancelable) =>
        Add(initialDelay, interval, action.Run, cancelable);

    private void Add(TimeSpan delay, TimeSpan interval, Action action, ICancelable? cancelable)
    {
        Alarm alarm = new(Interlocked.Increment(ref _added), interval, action);
        lock (_gate)
        {
            if (_isOver || cancelable is { IsCancellationRequested: true })
            {
                return;
            }

            Set(alarm, MonotonicClock + delay);
        }

        cancelable?.Token.Register(() =>
        {
            lock (_gate)
            {
                _alarms.Remove(alarm);
            }
        });
    }

    private void Set(Alarm alarm, TimeSpan due)
    {
        _alarms.Remove(alarm);
        alarm.Due = due;
        _alarms.Add(alarm);
        if (TickAfter(due) < _wakes)
        {
            Monitor.Pulse(_gate);
        }
    }

    private TimeSpan IntervalOf(Alarm alarm) => alarm.Interval > _intervalMin ? alarm.Interval : _intervalMin;

    private TimeSpan TickAfter(TimeSpan time) => TimeSpan.FromTicks(time.Ticks - (time.Ticks % _tick.Ticks)) + _tick;

    private void Run()
    {
        while (Next() is { } action)
        {
            try
            {
                action();
            }
            catch (Exception failure)
            {
                // Unhandled, it would kill the daemon.
                Log.Error(failure, "a timer failed");
            }
        }
    }

    /// <returns>Null once disposed.</returns>
    private Action? Next()
    {
        lock (_gate)
        {
            while (!_isOver)
            {
                TimeSpan now = MonotonicClock;
                _wakes = _alarms.Min is { } first && first.Due < now + SleepMax ? TickAfter(first.Due) : now + SleepMax;
                if (_wakes <= now)
                {
                    return Take(_alarms.Min!, now);
                }

                Monitor.Wait(_gate, (int)Math.Ceiling((_wakes - now).TotalMilliseconds));
            }

            return null;
        }
    }

    private Action Take(Alarm alarm, TimeSpan now)
    {
        _alarms.Remove(alarm);
        if (alarm.Interval > TimeSpan.Zero)
        {
            // Keep a fixed rate, but skip the periods missed while the process was suspended.
            TimeSpan next = alarm.Due + IntervalOf(alarm);
            Set(alarm, next > now ? next : now);
        }

        return alarm.Action;
    }

    /// <param name="Number">Orders timers that are due at the same time.</param>
    /// <param name="Interval">Zero for a one-shot timer.</param>
    private sealed record Alarm(long Number, TimeSpan Interval, Action Action)
    {
        public TimeSpan Due { get; set; }
    }
}
