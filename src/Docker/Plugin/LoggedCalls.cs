using Akka.Event;
using MeshNet.Actors.Plugin;

namespace MeshNet.Docker.Plugin;

/// <summary>
/// Logs refused calls and endpoint deletions. The actors log successful calls, because they know more about them. Each line starts with the endpoint's short
/// id, for correlation with other components and hosts.
/// </summary>
public sealed class LoggedCalls(IPluginCalls calls, ILoggingAdapter log) : IPluginCalls
{
    public async Task<T> AskAsync<T>(object question, CancellationToken cancellationToken)
        where T : class
    {
        try
        {
            T answer = await calls.AskAsync<T>(question, cancellationToken);
            if (question is DeleteEndpoint ended)
            {
                log.Info("endpoint {0}: ended", ended.Endpoint.ToShortString());
            }

            return answer;
        }
        catch (PluginException refusal)
        {
            log.Warning("{0}: refused Docker's {1} request: {2}", Subject(question), question.GetType().Name, refusal.Message);
            throw;
        }
    }

    private static string Subject(object question) => question switch
    {
        BindAddress { Endpoint: var endpoint } => $"endpoint {endpoint.ToShortString()}",
        JoinSandbox { Endpoint: var endpoint } => $"endpoint {endpoint.ToShortString()}",
        LeaveSandbox { Endpoint: var endpoint } => $"endpoint {endpoint.ToShortString()}",
        DeleteEndpoint { Endpoint: var endpoint } => $"endpoint {endpoint.ToShortString()}",
        BindNetwork { EngineNetworkId: var network } => $"Docker's network {Short(network)}",
        UnbindNetwork { EngineNetworkId: var network } => $"Docker's network {Short(network)}",
        RequestPool { Pool: { Length: > 0 } pool } => $"subnet {pool}",
        _ => "a network",
    };

    /// <summary>As <c>docker network ls</c> prints it.</summary>
    private static string Short(string engineId) => engineId.Length > 12 ? engineId[..12] : engineId;
}
