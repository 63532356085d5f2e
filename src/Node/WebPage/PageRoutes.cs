using System.Security.Cryptography;
using MeshNet.Node.Api;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Net.Http.Headers;

namespace MeshNet.Node.WebPage;

/// <summary>
/// The page of <c>/meshnet/ui</c>, which shows in a browser what the other routes answer. Its files are part of the program and need nothing from
/// elsewhere; the browser is told to take nothing from elsewhere either, and to run no code but theirs.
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
        routes.MapGet(Path, start);
        routes.MapGet($"{Path}/{{file}}", file);
    }

    /// <summary>The page names its files and its questions relative to its own path, so that both hold behind a proxy.</summary>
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
        await resource.CopyToAsync(content, context.RequestAborted).ConfigureAwait(false);
        byte[] bytes = content.ToArray();
        IHeaderDictionary headers = context.Response.Headers;
        headers.ContentSecurityPolicy = Policy;
        headers.XContentTypeOptions = "nosniff";
        // The next version's page must not run with this one's files.
        headers.CacheControl = "no-cache";
        EntityTagHeaderValue tag = new($"\"{Convert.ToHexStringLower(SHA256.HashData(bytes).AsSpan(0, 8))}\"");
        await TypedResults.Bytes(bytes, s_types[System.IO.Path.GetExtension(name)], entityTag: tag).ExecuteAsync(context).ConfigureAwait(false);
    }
}
