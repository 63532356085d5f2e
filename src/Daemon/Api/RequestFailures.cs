using Akka.Actor;
using MeshNet.Actors.Gossip;
using MeshNet.Contracts;
using MeshNet.Daemon.AkkaManagement;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Failure = MeshNet.Contracts.Failure;

namespace MeshNet.Daemon.Api;

/// <summary>Called for each failed request with its method, path and client, the response status, and the cause.</summary>
public delegate void RequestFailed(string request, int status, Exception cause);

/// <summary>Turns any failure of a request into a status code and message, in the format of the API that was called.</summary>
internal sealed class RequestFailures(RequestFailed failed)
{
    public void Use(IApplicationBuilder application) => application.Use(next => context => GuardAsync(context, next));

    private async Task GuardAsync(HttpContext context, RequestDelegate next)
    {
        RequestId.Assign(context);
        try
        {
            await next(context);
            if (context.Response is { HasStarted: false, StatusCode: >= 400 })
            {
                await WriteAsync(context, context.Response.StatusCode, Unrouted(context));
            }
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            // The client has disconnected.
        }
        catch (Exception error)
        {
            (int status, string sentence) = Describe(error, context.TraceIdentifier);
            failed(Name(context), status, error);
            if (context.Response.HasStarted)
            {
                // A truncated response must not look complete.
                context.Abort();
                return;
            }

            await WriteAsync(context, status, sentence, (error as ControlException)?.Code);
        }
    }

    /// <summary>Describes a request for the log. Clients on the unix socket have no address.</summary>
    private static string Name(HttpContext context) =>
        $"{context.Request.Method} {context.Request.Path}{(context.Connection.RemoteIpAddress is { } sender ? $" from {sender}" : "")} (request {context.TraceIdentifier})";

    private static (int Status, string Sentence) Describe(Exception error, string id) => error switch
    {
        ControlException refused => (refused.Status, refused.Message),
        BadHttpRequestException { StatusCode: StatusCodes.Status413PayloadTooLarge } =>
            (StatusCodes.Status413PayloadTooLarge, $"the body is too large: send at most {ManagementServer.BodyBytesMax} bytes"),
        BadHttpRequestException unreadable => (unreadable.StatusCode, $"the request cannot be read: {unreadable.Message}"),
        AskTimeoutException => (StatusCodes.Status504GatewayTimeout, "a part of the daemon timed out: see 'meshnet status' for which, and the daemon's log for why"),
        StoreException refused => (StatusCodes.Status503ServiceUnavailable, refused.Message),
        _ => (StatusCodes.Status500InternalServerError,
            $"the daemon failed because of a bug ({error.GetType().Name}: {error.Message}): see request {id} in its log, and please report it"),
    };

    /// <summary>The message for a request that routing itself rejected.</summary>
    private static string Unrouted(HttpContext context)
    {
        HttpRequest request = context.Request;
        return context.Response.StatusCode switch
        {
            StatusCodes.Status404NotFound =>
                $"there is no route {request.Path}: GET /meshnet/openapi.json lists them",
            StatusCodes.Status405MethodNotAllowed => $"{request.Path} takes {context.Response.Headers.Allow}, not {request.Method}",
            int status => $"{request.Method} {request.Path} failed with status {status}",
        };
    }

    private static Task WriteAsync(HttpContext context, int status, string sentence, RefusalCode? code = null)
    {
        HttpResponse response = context.Response;
        PathString path = context.Request.Path;
        response.StatusCode = status;
        if (ClusterRoutes.IsAkkaRoute(path))
        {
            return response.WriteAsJsonAsync(new ClusterMessage(sentence), ClusterJson.Sentences.ClusterMessage, cancellationToken: context.RequestAborted);
        }

        if (ClusterRoutes.IsHealthCheck(path))
        {
            response.ContentType = ClusterRoutes.PlainText;
            return response.WriteAsync($"Health Check Failed: {sentence}", context.RequestAborted);
        }

        Failure failure = Failure.Of(sentence, code ?? ControlException.CodeOf(status));
        return response.WriteAsJsonAsync(failure, ModelJson.Sentences.Failure, cancellationToken: context.RequestAborted);
    }
}
