using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Daemon.Control;

/// <summary>Reads the answers of other hosts to a mesh-wide query.</summary>
public static class HostAnswers
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    /// <returns>The response, or the error.</returns>
    public static (T? Answer, string Error) Read<T>(HostResult result, JsonTypeInfo<T> type)
        where T : class
    {
        try
        {
            return result.Answer switch
            {
                null => (null, result.Error ?? ""),
                { Status: StatusCodes.Status200OK } answer => (JsonSerializer.Deserialize(answer.Body.Span, type), ""),
                { } refusal => (null, JsonSerializer.Deserialize(refusal.Body.Span, ModelJson.Default.Failure)?.Error ?? ""),
            };
        }
        catch (JsonException error)
        {
            return (null, $"its response cannot be read: {error.Message}. Upgrade all hosts to the same version of meshnet");
        }
    }
}
