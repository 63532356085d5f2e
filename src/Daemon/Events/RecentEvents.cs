using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;

namespace MeshNet.Daemon.Events;

/// <summary>The latest events of all hosts, for the web page. All readers share one <see cref="MeshEvents"/>, so many cost the mesh no more than one. Thread-safe.</summary>
internal sealed class RecentEvents(IMeshControl control) : IDisposable
{
    /// <summary>As many as the page shows.</summary>
    /// <limit of="Management" beyond="the oldest are dropped">Events on the web page</limit>
    private const int KeptMax = 200;

    /// <summary>A larger mesh starts with an hour's events instead of a day's, since every host sends its own.</summary>
    /// <limit of="Management" beyond="it starts with an hour's">Hosts for which the web page starts with a day's events</limit>
    private const int HostsOfADayMax = 16;

    /// <summary>How long reading goes on without a reader, so that reconnecting does not make every host send its journal again.</summary>
    private static readonly TimeSpan Linger = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly CancellationTokenSource _stop = new();
    private Run? _run;

    /// <summary>Yields the kept events, then new ones, and an empty batch every second. A reader that falls behind skips what is no longer kept.</summary>
    /// <exception cref="ControlException">This host cannot query others.</exception>
    public async IAsyncEnumerable<ImmutableArray<EventRow>> ReadAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        Run run = Enter();
        try
        {
            long seen = 0;
            for (Task changed = run.Started; ;)
            {
                Task first = await Task.WhenAny(changed, run.Following).WaitAsync(cancellation);
                await first;
                ImmutableArray<EventRow> news;
                lock (_gate)
                {
                    run.Failure?.Throw();
                    news = [.. run.Kept.TakeLast((int)Math.Min(run.Count - seen, KeptMax))];
                    (seen, changed) = (run.Count, run.Changed.Task);
                }

                yield return news;
            }
        }
        finally
        {
            lock (_gate)
            {
                run.Readers--;
                run.LeftAt = Stopwatch.GetTimestamp();
            }
        }
    }

    public void Dispose()
    {
        if (!_stop.IsCancellationRequested)
        {
            _stop.Cancel();
            _stop.Dispose();
        }
    }

    private Run Enter()
    {
        lock (_gate)
        {
            if (_run is null)
            {
                (Run run, CancellationToken stop) = (_run = new(), _stop.Token);
                run.Following = Task.Run(() => FollowAsync(run, stop), stop);
            }

            _run.Readers++;
            return _run;
        }
    }

    private async Task FollowAsync(Run run, CancellationToken stop)
    {
        try
        {
            SharedEvents shared = new();
            string since = (await control.MembersAsync(stop)).Members.Count <= HostsOfADayMax ? "1d" : "1h";
            await foreach (ImmutableArray<EventRow> events in new MeshEvents(control).ReadAsync(since, stop))
            {
                if (!Add(run, [.. events.Where(shared.IsNews)]))
                {
                    return;
                }
            }
        }
        catch (Exception failure) when (!stop.IsCancellationRequested)
        {
            // Each reader's request fails with it, and the next reader starts again.
            lock (_gate)
            {
                _run = _run == run ? null : _run;
                run.Failure = ExceptionDispatchInfo.Capture(failure);
                run.Wake();
            }
        }
    }

    /// <returns>False once nobody reads any more.</returns>
    private bool Add(Run run, EventRow[] events)
    {
        lock (_gate)
        {
            run.Kept = [.. run.Kept.Concat(events).TakeLast(KeptMax)];
            run.Count += events.Length;
            run.Wake();
            _run = run.Readers == 0 && Stopwatch.GetElapsedTime(run.LeftAt) > Linger ? null : run;
            return _run is not null;
        }
    }

    /// <summary>One reading of all hosts' journals. Guarded by the lock.</summary>
    private sealed class Run
    {
        public Run() => Started = Changed.Task;

        /// <summary>Completes with the past events, or a failure.</summary>
        public Task Started { get; }

        /// <summary>Cancelled when the server stops, which ends the readers too.</summary>
        public Task Following { get; set; } = Task.CompletedTask;

        public TaskCompletionSource Changed { get; private set; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ImmutableArray<EventRow> Kept { get; set; } = [];

        /// <summary>Of all events so far, kept or not.</summary>
        public long Count { get; set; }

        public int Readers { get; set; }

        public long LeftAt { get; set; }

        public ExceptionDispatchInfo? Failure { get; set; }

        public void Wake()
        {
            Changed.SetResult();
            Changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }
}
