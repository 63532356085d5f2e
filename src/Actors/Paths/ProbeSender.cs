using MeshNet.Actors.Transport;
using MeshNet.Protocol.Paths;

namespace MeshNet.Actors.Paths;

/// <summary>Executes the effects of <see cref="PathProber"/> that need a socket. A step that fails ends its probe without a result, and is logged.</summary>
/// <param name="level">Of a failure's log entry, unless it repeats the last one.</param>
internal sealed class ProbeSender(IProbeSockets sockets, IActorRef transport, ILoggingAdapter log, LogLevel level) : IDisposable
{
    private readonly List<(ListenerId Id, IProbeListener Socket)> _listeners = [];
    private string _lastError = "";

    /// <returns>The error, which is also logged; null if there was none.</returns>
    public string? Execute(PathEffect effect)
    {
        string? error = Try(() => Use(effect));
        if (error is null && effect.Then is var (peer, message))
        {
            transport.Tell(new SendTo(peer, message));
        }

        return error;
    }

    /// <inheritdoc cref="Execute"/>
    public string? Try(Action step)
    {
        try
        {
            step();
            return null;
        }
        catch (IOException failure)
        {
            log.Log(failure.Message == _lastError ? LogLevel.DebugLevel : level, cause: null, "a path cannot be probed: {0}", failure.Message);
            return _lastError = failure.Message;
        }
    }

    /// <summary>Closes all listeners. It can be used again afterwards.</summary>
    public void Dispose() => Close(_ => true);

    private void Use(PathEffect effect)
    {
        switch (effect)
        {
            case PathEffect.Listen listen:
                _listeners.Add((listen.Listener, sockets.Listen(listen.From, listen.ProbeId)));
                break;
            case PathEffect.ReadListener read:
                Captured captured = new(read, HasArrived: null, []);
                if (_listeners.Find(listener => listener.Id == read.Listener).Socket is { } socket)
                {
                    Try(() => captured = new(read, socket.HasArrived, read.WantsSources ? socket.TakeSources() : []));
                }

                transport.Tell(captured);
                break;
            case PathEffect.StopListening stop:
                Close(listener => listener.Id == stop.Listener);
                break;
            case PathProbe probe:
                sockets.Send(probe);
                break;
        }
    }

    private void Close(Predicate<(ListenerId Id, IProbeListener Socket)> isEnded)
    {
        _listeners.FindAll(isEnded).ForEach(listener => listener.Socket.Dispose());
        _listeners.RemoveAll(isEnded);
    }
}
