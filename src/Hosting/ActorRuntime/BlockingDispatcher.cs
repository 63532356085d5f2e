using Akka.Configuration;
using Akka.Dispatch;

namespace MeshNet.Hosting.ActorRuntime;

/// <summary>Akka creates this by type name from akka.conf, for each of <see cref="MeshNet.Actors.Dispatchers"/>.</summary>
public sealed class BlockingDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly BlockingDispatcher _dispatcher;

    public BlockingDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) =>
        _dispatcher = new BlockingDispatcher(this, config.GetInt("thread-count"));

    public override MessageDispatcher Dispatcher() => _dispatcher;
}

/// <summary>A small thread pool that blocks when idle. Akka's own pools spin first, which cost an eighth of the daemon's CPU time during container starts.</summary>
internal sealed class BlockingDispatcher : MessageDispatcher
{
    /// <summary>Idle time after which a thread exits.</summary>
    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(1);

    private readonly object _gate = new();
    private readonly Queue<IRunnable> _work = new();
    private readonly int _threadsMax;
    private int _threads;
    private int _sleeping;

    /// <summary>A thread has been woken or started, and has not looked at the queue yet.</summary>
    private bool _isWaking;

    public BlockingDispatcher(MessageDispatcherConfigurator configurator, int threadsMax)
        : base(configurator)
    {
        _threadsMax = threadsMax;
        Id = configurator.Config.GetString("id");
    }

    protected override void ExecuteTask(IRunnable run)
    {
        lock (_gate)
        {
            _work.Enqueue(run);
            Wake();
        }
    }

    /// <summary>Idle threads exit by themselves, and new work starts new ones.</summary>
    protected override void Shutdown()
    {
    }

    /// <summary>
    /// One thread at a time, which wakes the next if it leaves work in the queue. A view reaches many actors at once, and most are done with it sooner than a thread wakes.
    /// </summary>
    private void Wake()
    {
        if (_isWaking || _work.Count == 0)
        {
            return;
        }

        if (_sleeping > 0)
        {
            Monitor.Pulse(_gate);
            _isWaking = true;
        }
        else if (_threads < _threadsMax)
        {
            new Thread(Work) { IsBackground = true, Name = Id }.UnsafeStart();
            _threads++;
            _isWaking = true;
        }
    }

    private void Work()
    {
        for (IRunnable? run = Next(isNew: true); run is not null; run = Next(isNew: false))
        {
            run.Run();
        }
    }

    private IRunnable? Next(bool isNew)
    {
        lock (_gate)
        {
            _isWaking &= !isNew;
            while (_work.Count == 0)
            {
                _sleeping++;
                bool isWoken = Monitor.Wait(_gate, s_timeout);
                _sleeping--;
                _isWaking = false;
                if (!isWoken && _work.Count == 0)
                {
                    _threads--;
                    return null;
                }
            }

            IRunnable run = _work.Dequeue();
            Wake();
            return run;
        }
    }
}
