using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Asks the hosts at the ends of a trace.</summary>
public interface ITraceHosts
{
    /// <param name="route">The API route, without <c>/meshnet/</c>.</param>
    /// <returns>The response, or why there is none.</returns>
    Task<(T? Answer, string Error)> AskAsync<T>(TraceEnd at, string route, JsonTypeInfo<T> type)
        where T : class;
}
