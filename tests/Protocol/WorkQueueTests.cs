namespace MeshNet.Protocol.Tests;

public sealed class WorkQueueTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly WorkQueue _queue = new(new(Second, 4 * Second), runningMax: 2);

    [Fact]
    public void Requests_during_a_step_share_one_further_step()
    {
        _queue.Add("a");
        Assert.Equal<string>(["a"], _queue.StartDue(TimeSpan.Zero));
        _queue.Add("a");
        _queue.Add("a");
        Assert.Empty(_queue.StartDue(TimeSpan.Zero));

        _queue.Succeeded("a");
        Assert.Equal<string>(["a"], _queue.StartDue(TimeSpan.Zero));
        _queue.Succeeded("a");

        Assert.Empty(_queue.StartDue(TimeSpan.Zero));
    }

    [Fact]
    public void A_failing_key_backs_off_up_to_the_limit_and_holds_up_no_other()
    {
        TimeSpan now = TimeSpan.Zero;
        foreach (int seconds in (int[])[1, 2, 4, 4])
        {
            Assert.True(_queue.TryStart("a", now));
            _queue.Failed("a", now);
            _queue.Add("b");
            Assert.Equal<string>(["b"], _queue.StartDue(now));
            _queue.Succeeded("b");
            Assert.Equal(now + (seconds * Second), _queue.NextRetry(now));
            now += seconds * Second;
        }
    }

    [Fact]
    public void Delayed_requests_share_one_step_at_the_earliest_of_their_times()
    {
        _queue.AddAt("a", 3 * Second);
        _queue.AddAt("a", 2 * Second);
        _queue.AddAt("a", 5 * Second);

        Assert.Empty(_queue.StartDue(Second));
        Assert.Equal<string>(["a"], _queue.StartDue(2 * Second));
        _queue.Succeeded("a");
        Assert.Empty(_queue.StartDue(9 * Second));
    }

    [Theory]
    [InlineData(0, 2, 2)]
    [InlineData(3, 2, 3)]
    public void A_request_during_a_step_waits_for_its_own_time_and_for_the_pause(int requested, int pause, int due)
    {
        _queue.Start("a");
        _queue.AddAt("a", requested * Second);

        _queue.Succeeded("a", pauseUntil: pause * Second);

        Assert.Equal(due * Second, _queue.NextRetry(TimeSpan.Zero));
    }

    [Fact]
    public void A_new_request_ends_the_back_off_but_keeps_the_count_of_failures()
    {
        _queue.Failed("a", TimeSpan.Zero);

        _queue.Add("a");

        Assert.Equal<string>(["a"], _queue.StartDue(TimeSpan.Zero));
        Assert.Equal(2, _queue.Failed("a", TimeSpan.Zero));
    }

    [Fact]
    public void No_more_steps_run_than_the_limit_unless_one_is_forced()
    {
        Array.ForEach(["a", "b", "c"], _queue.Add);
        Assert.Equal<string>(["a", "b"], _queue.StartDue(TimeSpan.Zero));

        _queue.Start("urgent");
        _queue.Remove("a");
        Assert.Empty(_queue.StartDue(TimeSpan.Zero));
        _queue.Failed("b", TimeSpan.Zero);

        Assert.Equal<string>(["c"], _queue.StartDue(TimeSpan.Zero));
    }

    [Fact]
    public void Removing_the_waiting_keys_leaves_a_running_step()
    {
        _queue.Start("a");
        _queue.Failed("b", TimeSpan.Zero);

        _queue.RemoveWaiting(_ => true);

        Assert.Equal((true, 0, null), (_queue.IsRunning("a"), _queue.Failures("b"), _queue.NextRetry(TimeSpan.Zero)));
    }
}
