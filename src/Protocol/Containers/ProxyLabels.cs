namespace MeshNet.Protocol.Containers;

/// <summary>
/// The labels that configure a proxy. It gets all of a container's or none, because a route must not outlive the label
/// that has its authentication.
/// </summary>
public static class ProxyLabels
{
    public const string Traefik = "traefik";
    public const string Caddy = "caddy";

    private const string TraefikSwitch = "traefik.enable";

    /// <summary>The first word of a key such as <c>traefik.enable</c> or <c>caddy_1.reverse_proxy</c>.</summary>
    public static string ProxyOf(string key) => NameComparer.Fold(key.Split(['.', '_'], 2)[0]);

    public static bool IsDisabled(ImmutableSortedDictionary<string, string> labels, string proxy) =>
        proxy == Traefik && labels.GetValueOrDefault(TraefikSwitch) == "false";

    /// <summary>By default, Traefik routes to a container without any label too, so it is told not to.</summary>
    public static ImmutableSortedDictionary<string, string> Withhold(
        ImmutableSortedDictionary<string, string> labels, string proxy)
    {
        labels = labels.RemoveRange(labels.Keys.Where(key => ProxyOf(key) == proxy));
        return proxy == Traefik ? labels.Add(TraefikSwitch, "false") : labels;
    }
}
