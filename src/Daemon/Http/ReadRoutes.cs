using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Daemon.Http;

/// <summary>
/// Read-only routes. Each also accepts HEAD, for load balancers and monitors (RFC 9110, 9.3.2); the server omits the body. Streams are the exception, as they never end.
/// </summary>
internal static class ReadRoutes
{
    private static readonly HttpMethodMetadata s_both = new([HttpMethods.Get, HttpMethods.Head]);

    public static IEndpointRouteBuilder Group(IEndpointRouteBuilder routes)
    {
        RouteGroupBuilder group = routes.MapGroup("");
        ((IEndpointConventionBuilder)group).Finally(route =>
        {
            if (!route.Metadata.OfType<StreamMark>().Any())
            {
                route.Metadata.Add(s_both);
            }
        });
        return group;
    }
}
