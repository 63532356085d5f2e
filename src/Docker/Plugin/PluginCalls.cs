using Akka.Actor;

namespace MeshNet.Docker.Plugin;

/// <summary>Asks the plugin's actor.</summary>
/// <param name="plugin">The actor.</param>
/// <param name="timeout">The timeout for one reply. dockerd itself would wait forever.</param>
public sealed class PluginCalls(IActorRef plugin, TimeSpan timeout) : IPluginCalls
{
    /// <summary>How long past the timeout a late reply is still awaited. A pool granted even later expires by itself.</summary>
    private static readonly TimeSpan Lateness = TimeSpan.FromMinutes(1);

    public async Task<T> AskAsync<T>(object question, CancellationToken cancellationToken)
        where T : class
    {
        Task<object> answering = plugin.Ask<object>(question, timeout + Lateness, CancellationToken.None);
        object answer;
        try
        {
            answer = await answering.WaitAsync(timeout, cancellationToken);
        }
        catch (TimeoutException failure)
        {
            ReleaseLatePool(answering);
            throw new PluginException(
                $"meshnet did not answer {question.GetType().Name} within {timeout.TotalSeconds:0.#} s: see 'meshnet status' and its log", failure);
        }
        catch (OperationCanceledException)
        {
            ReleaseLatePool(answering);
            throw;
        }
        return answer switch
        {
            T expected => expected,
            Refused refused => throw new PluginException(refused.Reason),
            _ => throw new InvalidOperationException($"{question.GetType().Name} was answered with {answer.GetType().Name}."),
        };
    }

    /// <summary>Releases a pool that was granted too late. Docker never learns of it, so its subnet would stay unusable until it expires.</summary>
    private void ReleaseLatePool(Task<object> late) => late.ContinueWith(
        answered =>
        {
            if (answered.Result is PoolGranted granted)
            {
                plugin.Tell(new ReleasePool(granted.PoolId), plugin);
            }
        },
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);
}

/// <summary>How the plugin's handler reaches the actors.</summary>
public interface IPluginCalls
{
    /// <summary>Sends a request and waits for its reply, with a timeout.</summary>
    /// <exception cref="PluginException">The request was refused or timed out; the message is for the user.</exception>
    Task<T> AskAsync<T>(object question, CancellationToken cancellationToken)
        where T : class;
}
