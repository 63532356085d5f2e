namespace MeshNet.Daemon.AdminCluster;

/// <summary>
/// The allowlist of routes that other hosts may call; a mesh-wide command needs its route here. Never add one that reveals the token, calls other hosts in turn, or
/// streams without end.
/// </summary>
internal static class AskableRoutes
{
    /// <summary>A star matches one path segment.</summary>
    private static readonly (string Method, string Path)[] All =
    [
        ("GET", "/meshnet/status"),
        ("GET", "/meshnet/nodes"),
        ("GET", "/meshnet/epoch"),
        ("GET", "/meshnet/key"),
        ("GET", "/meshnet/networks"),
        ("GET", "/meshnet/networks/*"),
        ("GET", "/meshnet/endpoints"),
        ("GET", "/meshnet/address-space"),
        ("GET", "/meshnet/events"),
        ("GET", "/meshnet/paths"),
        ("GET", "/meshnet/traffic"),
        ("GET", "/meshnet/vitals"),
        ("GET", "/meshnet/doctor"),
        ("GET", "/meshnet/config"),
        ("GET", "/meshnet/policy"),
        ("GET", "/meshnet/connections"),
        ("GET", "/meshnet/egress/*/*"),
        ("GET", "/meshnet/ingress"),
        ("GET", "/meshnet/ingress-connections/*"),
        ("GET", "/meshnet/bridges"),
        ("GET", "/meshnet/clients"),
        ("GET", "/meshnet/edges"),
        ("GET", "/meshnet/edge-visitors/*"),
        ("GET", "/meshnet/invitations"),
        ("GET", "/meshnet/drain"),
        ("POST", "/meshnet/drain"),
        ("POST", "/meshnet/resume"),
        ("POST", "/meshnet/log-level"),
        ("GET", "/meshnet/trace/*/*/half"),
        ("GET", "/meshnet/trace/*/*/connection"),
        ("GET", "/meshnet/dial/*"),
    ];

    /// <param name="path">Without its query.</param>
    public static bool Contain(string method, string path) => All.Any(route => route.Method == method && Matches(route.Path.Split('/'), path.Split('/')));

    private static bool Matches(string[] route, string[] path) =>
        route.Length == path.Length && route.Zip(path).All(part => part.First == "*" ? part.Second.Length > 0 : part.First == part.Second);
}
