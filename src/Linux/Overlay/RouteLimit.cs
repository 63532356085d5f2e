using MeshNet.Linux.Links;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// The MTU of a container's routes over its link. It is recorded in the alias of our end, so that a restarted daemon can read it without entering the
/// container.
/// </summary>
public static class RouteLimit
{
    private const string Prefix = "mtu ";

    /// <summary>Raises the MTU of both ends of a container's link, or lowers its routes' MTU if the overlay's is smaller, and records that.</summary>
    /// <param name="mtu">The overlay's MTU.</param>
    internal static void Fit(int mtu, LinkOperations ours, Link own, RoutingNetlink inside, Link far)
    {
        foreach ((LinkOperations side, Link link) in new[] { (ours, own), (inside.Links, far) })
        {
            if (link.Mtu < mtu)
            {
                side.Set(link.Index, new LinkChange { Mtu = mtu });
            }
        }

        int? limit = mtu < far.Mtu ? mtu : null;
        int? former = Noted(own);
        inside.Routes.Fit(far.Index, present => Next(present, former, limit));
        ours.Set(own.Index, new LinkChange { Alias = Write(limit) });
    }

    /// <summary>The alias text; empty for null, which is no limit.</summary>
    public static string Write(int? mtu) => mtu is { } limit ? string.Create(CultureInfo.InvariantCulture, $"{Prefix}{limit}") : "";

    /// <summary>The recorded limit; null when there is none.</summary>
    public static int? Noted(Link end)
    {
        ArgumentNullException.ThrowIfNull(end);
        return end.Alias is { } note && note.StartsWith(Prefix, StringComparison.Ordinal)
            && int.TryParse(note.AsSpan(Prefix.Length), NumberStyles.None, CultureInfo.InvariantCulture, out int limit)
            ? limit
            : null;
    }

    /// <summary>The effective MTU of the container behind this end, in bytes.</summary>
    public static int EffectiveMtu(Link end)
    {
        ArgumentNullException.ThrowIfNull(end);
        return Noted(end) ?? end.Mtu;
    }

    /// <summary>A route's new MTU. One that the container set is kept, unless the overlay's is smaller.</summary>
    /// <param name="present">The route's current MTU.</param>
    /// <param name="former">The limit that we last set, if any.</param>
    /// <param name="limit">The overlay's MTU, if it is below the link's.</param>
    public static int? Next(int? present, int? former, int? limit) =>
        present is { } own && own != former && own <= (limit ?? int.MaxValue) ? own : limit;
}
