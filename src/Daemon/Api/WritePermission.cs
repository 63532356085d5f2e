using System.Security.Cryptography;
using System.Text;
using MeshNet.Contracts;
using MeshNet.Hosting.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Daemon.Api;

/// <summary>
/// Guards the TCP routes that change state or reveal a secret: they need the bearer token, and read-only mode must be off. The unix socket needs no token, because only
/// root can open it.
/// </summary>
internal sealed class WritePermission(ManagementSettings settings)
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

        return next(context);
    });

    private void Check(HttpContext context)
    {
        if (settings is not { IsReadOnly: false, Token: { } token })
        {
            throw ControlException.Forbidden(
                "this interface is read-only: run the command on the host itself, or set meshnet.management.read-only to false and a token");
        }

        if (!context.Request.IsHttps && !StaysOnThisHost(context.Connection))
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
