using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Node.Api;

/// <summary>
/// Checks the Host header of loopback requests against DNS rebinding: a foreign web page can resolve its own name to 127.0.0.1 and read this API through a local browser,
/// but its requests still carry that name.
/// </summary>
internal static class RequestedHost
{
    /// <exception cref="ControlException">A loopback request names a host other than <c>localhost</c>.</exception>
    public static void Use(IApplicationBuilder application) => application.Use(next => context =>
    {
        if (context.Connection.LocalIpAddress is { } own && IPAddress.IsLoopback(own) && !IsThisHost(context.Request.Host.Host))
        {
            throw new ControlException(
                StatusCodes.Status421MisdirectedRequest,
                $"the Host header '{context.Request.Host.Host}' is not allowed on loopback: use localhost or 127.0.0.1");
        }

        return next(context);
    });

    /// <param name="host">Without its port; empty if an HTTP/1.0 client named none.</param>
    private static bool IsThisHost(string host) =>
        host.Length == 0 || host.Equals("localhost", StringComparison.OrdinalIgnoreCase) || IPAddress.TryParse(host, out _);
}
