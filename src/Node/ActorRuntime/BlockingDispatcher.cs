using Akka.Configuration;
using Akka.Dispatch;

namespace MeshNet.Node.ActorRuntime;

/// <summary>Akka makes it for <see cref="MeshNet.Actors.Dispatchers.Blocking"/>, by its name in the settings.</summary>
public sealed class BlockingDispatcherConfigurator : MessageDispatcherConfigurator
{
    private readonly BlockingDispatcher _dispatcher;

    public BlockingDispatcherConfigurator(Config config, IDispatcherPrerequisites prerequisites)
        : base(config, prerequisites) =>
        _dispatcher = new BlockingDispatcher(this, config.GetInt("thread-count"));

    public override MessageDispatcher Dispatcher() => _dispatcher;
}

/// <summary>
/// A few threads that sleep while there is nothing to do. Those of Akka's own pools look for more first, time and again: an eighth of all that a
/// daemon did while containers started.
/// </summary>
internal sealed class BlockingDispatcher : MessageDispatcher
{
    /// <summary>A thread without work for that long ends.</summary>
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

    /// <summary>The threads end by themselves, and others begin if actors come again.</summary>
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
