using Akka.Actor;

namespace MeshNet.Node.ActorRuntime;

/// <summary>Questions to several actors at once. One that does not answer in time holds up nobody, and is named.</summary>
internal sealed class Inquiry(TimeSpan timeout, CancellationToken cancellation)
{
    private readonly List<string> _missing = [];

    /// <summary>A sentence for each that gave no answer, in alphabetical order.</summary>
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

    /// <returns>Null when there was no answer, or a refusal.</returns>
    public async Task<T?> AskAsync<T>(string whom, IActorRef actor, object question)
        where T : class
    {
        try
        {
            return await actor.Ask<object>(question, timeout, cancellation).ConfigureAwait(false) switch
            {
                T answer => answer,
                // Over a disk that takes nothing all but the view is refused, and the gossip's own status says so.
                Refused => null,
                object other => throw new InvalidOperationException($"{whom} answered with {other.GetType().Name}"),
            };
        }
        catch (AskTimeoutException)
        {
            lock (_missing)
            {
                _missing.Add($"{whom} gave no answer within {timeout.TotalSeconds:0.#} s: see the daemon's log; "
                    + "to restart it without disturbing any container, run 'systemctl restart meshnet'");
            }

            return null;
        }
    }
}
