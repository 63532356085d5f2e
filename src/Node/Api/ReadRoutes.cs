using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace MeshNet.Node.Api;

/// <summary>
/// Routes that only read. Whoever may GET may also ask by HEAD, as load balancers and monitors do (RFC 9110, 9.3.2); the server leaves out the body by
/// itself. A stream has no end, so there is nothing that its head could speak for.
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
