using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace MeshNet.Daemon.Http;

/// <summary>
/// Marks what tells which names containers looked up, and whom they called. Over TCP, only a request with the page's
/// key or the management token may read that.
/// </summary>
public static class PrivateRecords
{
    /// <summary>The whole route is refused without a credential.</summary>
    public static IEndpointConventionBuilder AsPrivate(this IEndpointConventionBuilder route) =>
        route.WithMetadata(new PrivateMark());

    /// <summary>For a route that anyone may read, and that leaves such records out.</summary>
    internal static bool AreWithheld(HttpContext context) => context.Features.Get<PrivateMark>() is not null;

    internal static void Withhold(HttpContext context) => context.Features.Set(new PrivateMark());
}

internal sealed class PrivateMark;
