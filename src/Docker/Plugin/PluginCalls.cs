using Akka.Actor;
using MeshNet.Actors.Plugin;

namespace MeshNet.Docker.Plugin;

/// <summary>Asks the plugin's actor.</summary>
/// <param name="plugin">The actor.</param>
/// <param name="timeout">How long a call waits while none succeeds. dockerd itself would wait forever.</param>
public sealed class PluginCalls(IActorRef plugin, TimeSpan timeout) : IPluginCalls
{
    /// <summary>How long past the timeout a late reply is still awaited. A pool granted even later expires by itself.</summary>
    private static readonly TimeSpan Lateness = TimeSpan.FromMinutes(1);

    private long _successes;

    public async Task<T> AskAsync<T>(object question, CancellationToken cancellationToken)
        where T : class
    {
        TimeSpan longest = (timeout * PluginOptions.TimeoutsMax) + Lateness;
        Task<object> answering = plugin.Ask<object>(question, longest, CancellationToken.None);
        object? answer = null;
        for (int timeouts = 1; answer is null; timeouts++)
        {
            long successes = Interlocked.Read(ref _successes);
            answer = await WaitAsync(answering, cancellationToken);

            // Each step of a join has a timeout of its own, which grows with the work that is ahead of it.
            bool isStalled = question is not JoinSandbox && successes == Interlocked.Read(ref _successes);
            if (answer is null && (timeouts == PluginOptions.TimeoutsMax || isStalled))
            {
                ReleaseLatePool(answering);
                string what = $"{question.GetType().Name} within {(timeout * timeouts).TotalSeconds:0.#} s";
                throw new PluginException($"meshnet did not answer {what}: see 'meshnet status' and its log");
            }
        }

        Interlocked.Add(ref _successes, answer is T ? 1 : 0);
        return answer switch
        {
            T expected => expected,
            Refused refused => throw new PluginException(refused.Reason),
            _ => throw new InvalidOperationException(
                $"{question.GetType().Name} was answered with {answer.GetType().Name}."),
        };
    }

    /// <returns>Null after one timeout.</returns>
    private async Task<object?> WaitAsync(Task<object> answering, CancellationToken cancellationToken)
    {
        try
        {
            return await answering.WaitAsync(timeout, cancellationToken);
        }
        catch (TimeoutException)
        {
            return null;
        }
        catch (OperationCanceledException)
        {
            ReleaseLatePool(answering);
            throw;
        }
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
