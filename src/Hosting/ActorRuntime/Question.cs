using Akka.Actor;
using MeshNet.Contracts;

namespace MeshNet.Hosting.ActorRuntime;

/// <summary>Asks an actor with a timeout.</summary>
public static class Question
{
    /// <param name="whom">Names the actor in the timeout message.</param>
    /// <exception cref="ControlException">Timeout or refusal.</exception>
    public static async Task<T> AskAsync<T>(
        this IActorRef actor, string whom, object question, TimeSpan timeout, CancellationToken cancellation)
    {
        object answer;
        try
        {
            answer = await actor.Ask<object>(question, timeout, cancellation);
        }
        catch (AskTimeoutException late)
        {
            throw ControlException.Late(
                $"{whom} did not respond within {timeout.TotalSeconds:0.#} s: see 'meshnet status' and the daemon's log", late);
        }

        return answer switch
        {
            Refused refused => throw ControlException.Of(refused),
            T expected => expected,
            _ => throw new InvalidOperationException($"{whom} answered {question.GetType().Name} with {answer.GetType().Name}"),
        };
    }
}
