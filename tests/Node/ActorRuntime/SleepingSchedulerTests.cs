using System.Threading.Channels;
using Akka.Actor;
using Akka.Configuration;
using Akka.Event;
using MeshNet.Hosting.ActorRuntime;

namespace MeshNet.Node.Tests.ActorRuntime;

public sealed class SleepingSchedulerTests : IDisposable
{
    private static readonly TimeSpan Soon = TimeSpan.FromMilliseconds(5);

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(25);

    private readonly SleepingScheduler _scheduler = new(ConfigurationFactory.ParseString("akka.scheduler.tick-duration = 10 ms"), NoLogger.Instance);
    private readonly Channel<string> _rung = Channel.CreateUnbounded<string>();

    private IActionScheduler Actions => _scheduler;

    public void Dispose() => _scheduler.Dispose();

    [Fact]
    public async Task Timers_ring_in_their_order_although_the_thread_sleeps_for_a_later_one()
    {
        Actions.ScheduleOnce(TimeSpan.FromDays(100), () => Ring("never"));
        for (int round = 0; round < 3; round++)
        {
            Actions.ScheduleOnce(Soon, () => Ring("first"));
            Actions.ScheduleOnce(Soon, () => Ring("second"));
            Assert.Equal(("first", "second"), (await Next(), await Next()));
        }
    }

    [Fact]
    public async Task A_timer_is_never_early()
    {
        TimeSpan due = _scheduler.MonotonicClock + (5 * Soon);
        Actions.ScheduleOnce(5 * Soon, () => Ring(_scheduler.MonotonicClock < due ? "early" : "due"));
        Assert.Equal("due", await Next());
    }

    [Fact]
    public async Task A_repeated_timer_goes_on_after_a_failure_until_it_is_cancelled()
    {
        using Cancelable cancelable = new(Actions);
        int turns = 0;
        Actions.ScheduleRepeatedly(Soon, Soon, Turn, cancelable);
        Assert.Equal("3 turns", await Next());

        void Turn()
        {
            if (++turns < 3)
            {
                throw new InvalidOperationException("not yet");
            }

            cancelable.Cancel();
            Actions.ScheduleOnce(10 * Soon, () => Ring($"{turns} turns"));
        }
    }

    [Fact]
    public async Task Repeated_timers_are_slowed_down_and_single_ones_are_not()
    {
        _scheduler.IntervalMin = 2 * Timeout;
        Actions.ScheduleRepeatedly(Soon, Soon, () => Ring("repeated"));
        Actions.ScheduleOnce(10 * Soon, () => Ring("single"));
        Assert.Equal(("repeated", "single"), (await Next(), await Next()));

        _scheduler.IntervalMin = TimeSpan.Zero;
        Assert.Equal("repeated", await Next());
    }

    private void Ring(string name) => _rung.Writer.TryWrite(name);

    private Task<string> Next() => _rung.Reader.ReadAsync().AsTask().WaitAsync(Timeout);
}
