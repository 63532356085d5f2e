using System.Text.Json;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Http;
using MeshNet.Hocon;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Extensions;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Daemon.Api;

/// <summary>
/// Proxies an allowlisted route to all hosts or to one: <c>/meshnet/all/status</c> returns a JSON line per host as responses arrive, <c>/meshnet/hosts/NAME/status</c>
/// returns that host's response. Over TCP both need a <see cref="WritePermission"/>.
/// </summary>
public static class HostsRoutes
{
    private const string Timeout = "timeout";

    private static readonly string[] Methods = [HttpMethods.Get, HttpMethods.Post];
    private static readonly TimeSpan TimeoutDefault = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan TimeoutMax = TimeSpan.FromMinutes(1);

    public static void Map(IEndpointRouteBuilder routes, IMeshHosts hosts)
    {
        RequestDelegate all = context => AskAllAsync(context, hosts);
        RequestDelegate one = context => AskAsync(context, hosts);
        RouteParameter path = new("path", "What follows `/meshnet/` in the route to ask, such as `status`", "status");
        RouteParameter timeout = new(Timeout, "How long to wait for a host: `5s` by default, up to `60s`", "2s");
        routes.MapMethods("/meshnet/all/{**path}", Methods, all).Returns<HostLine>("application/x-ndjson")
            .Describe("Asks every host, this one included", path, timeout)
            .WithDescription("One object a line, in the order in which the hosts answer.");
        routes.MapMethods("/meshnet/hosts/{host}/{**path}", Methods, one).Returns<JsonElement>()
            .Describe("Asks one host", new("host", "Its name, or its id or the beginning of it", "docker-node1"), path, timeout);
    }

    private static async Task AskAllAsync(HttpContext context, IMeshHosts hosts)
    {
        (HostQuestion question, TimeSpan timeout) = await ReadAsync(context);
        context.Response.ContentType = "application/x-ndjson";
        await foreach (HostResult result in hosts.AskAllAsync(question, timeout, context.RequestAborted))
        {
            byte[] line = [.. JsonSerializer.SerializeToUtf8Bytes(Line(result), LineJson.Sentences.HostLine), (byte)'\n'];
            await context.Response.Body.WriteAsync(line, context.RequestAborted);
            await context.Response.Body.FlushAsync(context.RequestAborted);
        }
    }

    private static async Task AskAsync(HttpContext context, IMeshHosts hosts)
    {
        (HostQuestion question, TimeSpan timeout) = await ReadAsync(context);
        string host = (string?)context.GetRouteValue("host") ?? "";
        HostResult result = await hosts.AskAsync(host, question, timeout, context.RequestAborted);
        HostAnswer answer = result.Answer ?? throw ControlException.Late(result.Error!);
        context.Response.StatusCode = answer.Status;
        context.Response.ContentType = "application/json; charset=utf-8";
        await context.Response.Body.WriteAsync(answer.Body, context.RequestAborted);
    }

    private static async Task<(HostQuestion Question, TimeSpan Timeout)> ReadAsync(HttpContext context)
    {
        HttpRequest request = context.Request;
        QueryBuilder query = new(request.Query.Where(pair => pair.Key != Timeout));
        using MemoryStream body = new();
        await request.Body.CopyToAsync(body, context.RequestAborted);
        string path = new PathString($"/meshnet/{context.GetRouteValue("path")}").ToUriComponent();
        HostQuestion question = new(request.Method, path + query.ToQueryString().ToUriComponent(), body.ToArray()) { RequestId = context.TraceIdentifier };
        return (question, ReadTimeout(request.Query[Timeout]));
    }

    private static TimeSpan ReadTimeout(string? text)
    {
        if (string.IsNullOrEmpty(text))
        {
            return TimeoutDefault;
        }

        try
        {
            TimeSpan timeout = HoconReader.FromValue(Timeout, text, "the query").GetTimeSpan(Timeout, allowInfinite: false);
            return timeout > TimeSpan.Zero && timeout <= TimeoutMax ? timeout
                : throw ControlException.BadRequest($"the timeout '{text}' is out of range: give a duration up to {TimeoutMax.TotalSeconds:0}s, for example 2s");
        }
        catch (HoconException error)
        {
            throw ControlException.BadRequest(error.Message);
        }
    }

    private static HostLine Line(HostResult result)
    {
        string node = result.Host.Id.ToString();
        if (result.Answer is not { } answer)
        {
            return new(result.Host.Name, node, null, null, result.Error);
        }

        try
        {
            using JsonDocument document = JsonDocument.Parse(answer.Body);
            return new(result.Host.Name, node, answer.Status, document.RootElement.Clone(), null);
        }
        catch (JsonException error)
        {
            return new(result.Host.Name, node, answer.Status, null, $"its response is not JSON ({error.Message}): see its daemon's log");
        }
    }
}
