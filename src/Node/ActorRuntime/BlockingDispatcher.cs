using Akka.Configuration;
using Akka.Dispatch;

namespace MeshNet.Node.ActorRuntime;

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
            if (_sleeping >= _work.Count)
            {
                Monitor.Pulse(_gate);
            }
            else if (_threads < _threadsMax)
            {
                _threads++;
                new Thread(Work) { IsBackground = true, Name = Id }.UnsafeStart();
            }
        }
    }

    /// <summary>Idle threads exit by themselves, and new work starts new ones.</summary>
    protected override void Shutdown()
    {
    }

    private void Work()
    {
        while (Next() is { } run)
        {
            run.Run();
        }
    }

    private IRunnable? Next()
    {
        lock (_gate)
        {
            while (_work.Count == 0)
            {
                _sleeping++;
                bool isWoken = Monitor.Wait(_gate, s_timeout);
                _sleeping--;
                if (!isWoken && _work.Count == 0)
                {
                    _threads--;
                    return null;
                }
            }

            return _work.Dequeue();
        }
    }
}
