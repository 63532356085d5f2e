using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Asks the hosts at the ends of a trace.</summary>
public interface ITraceHosts
{
    /// <summary>The trace was asked for with the right to change the host, and not by a reader of the page.</summary>
    bool IsPrivileged => false;

    /// <param name="route">The API route, without <c>/meshnet/</c>.</param>
    /// <returns>The response, or why there is none.</returns>
    Task<(T? Answer, string Error)> AskAsync<T>(TraceEnd at, string route, JsonTypeInfo<T> type)
        where T : class;
}
