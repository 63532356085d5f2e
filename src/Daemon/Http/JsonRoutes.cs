using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using MeshNet.Contracts;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Daemon.Http;

/// <summary>Maps routes that take and answer JSON.</summary>
public static class JsonRoutes
{
    /// <remarks>Routing decodes every escape of a path segment but that of the slash.</remarks>
    public static string Value(HttpContext context, string key) =>
        ((string?)context.GetRouteValue(key) ?? "").Replace("%2F", "/", StringComparison.OrdinalIgnoreCase);

    /// <param name="query">The only query parameter allowed.</param>
    public static IEndpointConventionBuilder Get<T>(
        IEndpointRouteBuilder routes, string path, JsonTypeInfo<T> type, Func<HttpContext, Task<T>> work,
        string query = "")
    {
        RequestDelegate handler = async context =>
        {
            if (context.Request.Query.Keys.FirstOrDefault(key => key != query) is { } unknown)
            {
                throw ControlException.BadRequest($"{context.Request.Path} takes no parameter '{unknown}'");
            }

            await WriteAsync(context, await work(context), type);
        };
        return routes.MapGet(path, handler).Returns<T>();
    }

    public static IEndpointConventionBuilder Post<T>(
        IEndpointRouteBuilder routes, string path, JsonTypeInfo<T> type, string example, Func<T, CancellationToken, Task<string>> work)
        where T : class
    {
        RequestDelegate handler = async context =>
        {
            T body = await ReadAsync(context, type);
            Answer answer = new(await work(body, context.RequestAborted));
            await WriteAsync(context, answer, ModelJson.Default.Answer);
        };
        return routes.MapPost(path, handler).Returns<Answer>().WithMetadata(new RouteBody(typeof(T), example));
    }

    /// <summary>Maps a command that takes no body.</summary>
    public static IEndpointConventionBuilder Post(
        IEndpointRouteBuilder routes, string path, Func<CancellationToken, Task<string>> work)
    {
        RequestDelegate handler = async context =>
        {
            if (context.Request.ContentLength > 0)
            {
                throw ControlException.BadRequest($"{context.Request.Path} takes no body");
            }

            await WriteAsync(context, new Answer(await work(context.RequestAborted)), ModelJson.Default.Answer);
        };
        return routes.MapPost(path, handler).Returns<Answer>();
    }

    /// <param name="path">Ends in <c>{name}</c>, whose value <paramref name="work"/> gets.</param>
    public static IEndpointConventionBuilder Delete(
        IEndpointRouteBuilder routes, string path, Func<string, CancellationToken, Task<string>> work)
    {
        RequestDelegate handler = async context =>
        {
            Answer answer = new(await work(Value(context, "name"), context.RequestAborted));
            await WriteAsync(context, answer, ModelJson.Default.Answer);
        };
        return routes.MapDelete(path, handler).Returns<Answer>();
    }

    public static Task WriteAsync<T>(HttpContext context, T value, JsonTypeInfo<T> type) =>
        context.Response.WriteAsJsonAsync(value, type, cancellationToken: context.RequestAborted);

    public static async Task<T> ReadAsync<T>(HttpContext context, JsonTypeInfo<T> type)
        where T : class
    {
        HttpRequest request = context.Request;
        if (!request.HasJsonContentType())
        {
            throw new ControlException(
                StatusCodes.Status415UnsupportedMediaType, $"{request.Path} takes a body of application/json, not '{request.ContentType}'");
        }

        try
        {
            return await JsonSerializer.DeserializeAsync(request.Body, type, context.RequestAborted)
                ?? throw ControlException.BadRequest("the body is null: send a JSON object");
        }
        catch (JsonException error)
        {
            string what = error.Message.Replace($"{typeof(T).Namespace}.", "", StringComparison.Ordinal);
            throw ControlException.BadRequest($"the body is not the JSON that {request.Path} takes: {what}");
        }
    }
}
