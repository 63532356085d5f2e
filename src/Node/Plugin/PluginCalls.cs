using Akka.Actor;

namespace MeshNet.Node.Plugin;

/// <summary>Asks the plugin's actor.</summary>
/// <param name="plugin">The actor.</param>
/// <param name="timeout">For one answer. dockerd itself would wait for ever.</param>
public sealed class PluginCalls(IActorRef plugin, TimeSpan timeout) : IPluginCalls
{
    /// <summary>How much longer an answer is awaited that nobody wants any more: a pool that is granted later still ends by itself.</summary>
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
            GiveBack(answering);
            throw new PluginException(
                $"meshnet did not answer {question.GetType().Name} within {timeout.TotalSeconds:0.#} s: see 'meshnet status' and its log", failure);
        }
        catch (OperationCanceledException)
        {
            GiveBack(answering);
            throw;
        }
        return answer switch
        {
            T expected => expected,
            Refused refused => throw new PluginException(refused.Reason),
            _ => throw new InvalidOperationException($"{question.GetType().Name} was answered with {answer.GetType().Name}."),
        };
    }

    /// <summary>Docker releases no pool that it has not heard of, and until then its subnet could not be used.</summary>
    private void GiveBack(Task<object> late) => late.ContinueWith(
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
    /// <summary>Asks and waits, within a limit, for the one answer.</summary>
    /// <exception cref="PluginException">A refusal, or no answer in time: a sentence for the user.</exception>
    Task<T> AskAsync<T>(object question, CancellationToken cancellationToken)
        where T : class;
}
