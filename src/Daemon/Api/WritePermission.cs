using System.Security.Cryptography;
using System.Text;
using MeshNet.Contracts;
using MeshNet.Daemon.Http;
using MeshNet.Daemon.WebPage;
using MeshNet.Hosting.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Daemon.Api;

/// <summary>
/// Guards the TCP routes that change state or reveal a secret: they need the bearer token, and read-only mode must be off. The unix socket needs no token, because only
/// root can open it. The <see cref="PrivateRecords"/> need the token or the page's key.
/// </summary>
internal sealed class WritePermission(ManagementSettings settings, PageKey pageKey)
{
    private const string Scheme = "Bearer ";

    /// <summary>Routes that are mapped here need the permission.</summary>
    public static IEndpointRouteBuilder Group(IEndpointRouteBuilder routes) => routes.MapGroup("").WithMetadata(Needed.Instance);

    public void Use(IApplicationBuilder application) => application.Use(next => context =>
    {
        if (context.GetEndpoint()?.Metadata.GetMetadata<Needed>() is not null)
        {
            Check(context);
        }
        else if (context.GetEndpoint()?.Metadata.GetMetadata<PrivateMark>() is not null)
        {
            CheckReader(context);
        }
        else if (!IsProtected(context) || !IsReader(context.Request))
        {
            PrivateRecords.Withhold(context);
        }

        return next(context);
    });

    private void Check(HttpContext context)
    {
        if (settings is not { IsReadOnly: false, Token: { } token })
        {
            throw ControlException.Forbidden(
                "this interface is read-only: run the command on the host itself, or set meshnet.management.read-only to false and a token");
        }

        if (!IsProtected(context))
        {
            throw ControlException.Forbidden(
                "the token and the mesh's secrets would cross the network in cleartext: set meshnet.management.certificate and key, or send the request from this host");
        }

        if (!Carries(context.Request, token))
        {
            context.Response.Headers.WWWAuthenticate = Scheme.TrimEnd();
            throw new ControlException(
                StatusCodes.Status401Unauthorized, "this request needs meshnet.management.token: send it as 'Authorization: Bearer …'");
        }
    }

    private void CheckReader(HttpContext context)
    {
        if (!IsProtected(context))
        {
            throw ControlException.Forbidden(
                "these records would cross the network in cleartext: forward the port with 'ssh -L', or set "
                + "meshnet.management.certificate and key");
        }

        if (!IsReader(context.Request))
        {
            context.Response.Headers.WWWAuthenticate = Scheme.TrimEnd();
            throw new ControlException(
                StatusCodes.Status401Unauthorized,
                "these records need the link that 'sudo meshnet page' prints: open it, or send its key as "
                + "'Authorization: Bearer …'");
        }
    }

    private bool IsReader(HttpRequest request) => request.Headers.Authorization.Count > 0
        && new[] { settings.Token, pageKey.Find() }.OfType<string>().Any(secret => Carries(request, secret));

    private static bool IsProtected(HttpContext context) =>
        context.Request.IsHttps || StaysOnThisHost(context.Connection);

    private static bool StaysOnThisHost(ConnectionInfo connection) =>
        connection.RemoteIpAddress is { } client && (IPAddress.IsLoopback(client) || client.Equals(connection.LocalIpAddress));

    private static bool Carries(HttpRequest request, string token)
    {
        string given = request.Headers.Authorization.ToString();
        return given.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase)
            && CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given[Scheme.Length..]), Encoding.UTF8.GetBytes(token));
    }

    internal sealed class Needed
    {
        public static readonly Needed Instance = new();
    }
}
