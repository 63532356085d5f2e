using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Node.Api;

/// <summary>
/// Whom a request that came over the loopback was meant for. A page from elsewhere can have its own name resolve to 127.0.0.1 and would then read
/// this API in the browser of somebody who works on this host (DNS rebinding); its requests still carry that name.
/// </summary>
internal static class RequestedHost
{
    /// <exception cref="ControlException">Each request over the loopback that asks for another name than <c>localhost</c>.</exception>
    public static void Use(IApplicationBuilder application) => application.Use(next => context =>
    {
        if (context.Connection.LocalIpAddress is { } own && IPAddress.IsLoopback(own) && !IsThisHost(context.Request.Host.Host))
        {
            throw new ControlException(
                StatusCodes.Status421MisdirectedRequest,
                $"this is not '{context.Request.Host.Host}': over the loopback ask for localhost or 127.0.0.1");
        }

        return next(context);
    });

    /// <param name="host">Without its port; empty if an HTTP/1.0 client named none.</param>
    private static bool IsThisHost(string host) =>
        host.Length == 0 || host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || IPAddress.TryParse(host, out _);
}
