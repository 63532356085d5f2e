using System.Security.Cryptography;
using MeshNet.Contracts;
using MeshNet.Daemon.Http;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace MeshNet.Daemon.WebPage;

/// <summary>
/// Serves the web UI at <c>/meshnet/ui</c>, a view of the other API routes. Its files are embedded and self-contained, and the Content-Security-Policy forbids other
/// origins and inline code.
/// </summary>
internal static class PageRoutes
{
    private const string Path = "/meshnet/ui";
    private const string Folder = "page/";
    private const string Start = "index.html";

    private const string Policy = "default-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'";

    private static readonly Dictionary<string, string> s_types = new(StringComparer.Ordinal)
    {
        [".html"] = "text/html; charset=utf-8",
        [".css"] = "text/css; charset=utf-8",
        [".js"] = "text/javascript; charset=utf-8",
        [".svg"] = "image/svg+xml",
    };

    public static void Map(IEndpointRouteBuilder routes)
    {
        RequestDelegate start = SendStartAsync;
        RequestDelegate file = context => SendAsync(context, (string)context.GetRouteValue("file")!);
        routes.MapGet(Path, start).Returns<string>("text/html").Describe("The web page");
        routes.MapGet($"{Path}/{{file}}", file).Returns<string>("text/javascript")
            .Describe("A static file of the web page", new RouteParameter("file", "Its name", "main.js"));
    }

    /// <param name="findRoot">The URL at which this host's loopback serves the API.</param>
    public static void MapLink(IEndpointRouteBuilder routes, PageKey key, Func<string> findRoot)
    {
        // A browser sends no fragment to a server, so the key stays out of every log.
        string LinkWith(Func<string> readKey) => $"{findRoot()}{Path}#key={readKey()}";

        JsonRoutes.Post(routes, "/meshnet/page-link", _ => Task.FromResult(LinkWith(key.FindOrCreate)))
            .Describe("Returns a link to the web page that also shows containers' connections and lookups");
        JsonRoutes.Post(routes, "/meshnet/page-link/renew", _ => Task.FromResult(LinkWith(key.Renew)))
            .Describe("Returns a new such link, and revokes the earlier ones");
    }

    /// <summary>The page uses relative URLs for its files and API calls, so that it works behind a reverse proxy.</summary>
    private static Task SendStartAsync(HttpContext context)
    {
        if (!context.Request.Path.Value!.EndsWith('/'))
        {
            return SendAsync(context, Start);
        }

        context.Response.Redirect("../ui");
        return Task.CompletedTask;
    }

    private static async Task SendAsync(HttpContext context, string name)
    {
        using Stream resource = typeof(PageRoutes).Assembly.GetManifestResourceStream(Folder + name)
            ?? throw ControlException.NotFound($"the page has no file '{name}'");
        using MemoryStream content = new();
        await resource.CopyToAsync(content, context.RequestAborted);
        byte[] bytes = content.ToArray();
        IHeaderDictionary headers = context.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        // The next version's page must not run with this one's files.
        headers.CacheControl = "no-cache";
        EntityTagHeaderValue tag = new($"\"{Convert.ToHexStringLower(SHA256.HashData(bytes).AsSpan(0, 8))}\"");
        await TypedResults.Bytes(bytes, s_types[System.IO.Path.GetExtension(name)], entityTag: tag).ExecuteAsync(context);
    }
}
