using Akka.Dispatch;

namespace MeshNet.Deterministic;

/// <summary>
/// The cores of one machine. A system that runs on them pays for each message in virtual time, and waits while all cores are busy. Systems take turns as processes
/// do, and within a system the actor that has waited longest is next. A turn takes effect at its start.
/// </summary>
/// <param name="cost">How long a core needs for a message.</param>
public sealed class Processor(DeterministicLoop loop, int cores, Func<object, TimeSpan> cost)
{
    private readonly Queue<LoopDispatcher> _waiting = new();
    private int _idleCores = cores;
    private TimeSpan _turn;

    /// <summary>The share of each core that other programs leave to the systems.</summary>
    public double Share { get; set; } = 1;

    /// <summary>The cost of all messages so far.</summary>
    public TimeSpan Used { get; private set; }

    internal void Add(LoopDispatcher owner, IRunnable work)
    {
        owner.Backlog.Enqueue(work);
        if (owner.Backlog.Count == 1)
        {
            _waiting.Enqueue(owner);
        }

        if (_idleCores > 0)
        {
            _idleCores--;
            loop.Schedule(TimeSpan.Zero, GiveTurn);
        }
    }

    internal void Charge(object message) => _turn += cost(message);

    private void GiveTurn()
    {
        while (_waiting.TryDequeue(out LoopDispatcher? owner))
        {
            IRunnable work = owner.Backlog.Dequeue();
            if (owner.Backlog.Count > 0)
            {
                _waiting.Enqueue(owner);
            }

            if (owner.Held is { } held)
            {
                held.Add((owner, work));
            }
            else if (!owner.IsAbandoned)
            {
                _turn = TimeSpan.Zero;
                loop.RunOn(this, work);
                Used += _turn;
                loop.Schedule(_turn / Share, GiveTurn);
                return;
            }
        }

        _idleCores++;
    }
}
