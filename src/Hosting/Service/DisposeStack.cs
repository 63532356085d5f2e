using Akka.Event;

namespace MeshNet.Hosting.Service;

/// <summary>Disposes resources in reverse order of opening, and continues if one of them fails.</summary>
public sealed class DisposeStack(ILoggingAdapter log) : IAsyncDisposable
{
    private readonly Stack<(string Name, Func<ValueTask> Close)> _closers = new();

    /// <summary>Registers a resource for disposal and returns it.</summary>
    public T Add<T>(T thing)
        where T : notnull
    {
        _closers.Push((thing.GetType().Name, () => DisposeAsync(thing)));
        return thing;
    }

    public void Add(string name, Func<ValueTask> close) => _closers.Push((name, close));

    public async ValueTask DisposeAsync()
    {
        while (_closers.TryPop(out (string Name, Func<ValueTask> Close) next))
        {
            try
            {
                await next.Close();
            }
            catch (Exception failure)
            {
                // Log and continue: the rest must still be closed, and this must not mask the original error.
                log.Warning("{0} could not be closed: {1}", next.Name, failure);
            }
        }
    }

    private static ValueTask DisposeAsync(object thing)
    {
        if (thing is IAsyncDisposable later)
        {
            return later.DisposeAsync();
        }

        ((IDisposable)thing).Dispose();
        return ValueTask.CompletedTask;
    }
}
