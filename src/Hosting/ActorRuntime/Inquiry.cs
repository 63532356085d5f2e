using Akka.Actor;

namespace MeshNet.Hosting.ActorRuntime;

/// <summary>Asks several actors in parallel. One that times out is recorded and does not delay the others.</summary>
public sealed class Inquiry(TimeSpan timeout, CancellationToken cancellation)
{
    private readonly List<string> _missing = [];

    /// <summary>The actors that timed out, sorted alphabetically.</summary>
    public ImmutableArray<string> Missing
    {
        get
        {
            lock (_missing)
            {
                return [.. _missing.Order(StringComparer.Ordinal)];
            }
        }
    }

    /// <returns>Null on a timeout or a refusal.</returns>
    public async Task<T?> AskAsync<T>(string whom, IActorRef actor, object question)
        where T : class
    {
        try
        {
            return await actor.Ask<object>(question, timeout, cancellation) switch
            {
                // While the store is unwritable, every request but the view is refused; the gossip status reports that.
                Refused => null,
                T answer => answer,
                object other => throw new InvalidOperationException($"{whom} answered with {other.GetType().Name}"),
            };
        }
        catch (AskTimeoutException)
        {
            lock (_missing)
            {
                _missing.Add(whom);
            }

            return null;
        }
    }
}
