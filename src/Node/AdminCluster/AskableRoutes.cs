namespace MeshNet.Node.AdminCluster;

/// <summary>
/// What other hosts may ask of this one. A command that looks at all hosts needs its route here. Never a route that tells the
/// token, that asks other hosts in turn, or whose answer does not end.
/// </summary>
internal static class AskableRoutes
{
    /// <summary>A star stands for one name.</summary>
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
        ("GET", "/meshnet/vitals"),
        ("GET", "/meshnet/doctor"),
        ("GET", "/meshnet/config"),
        ("GET", "/meshnet/policy"),
        ("GET", "/meshnet/ingress"),
        ("GET", "/meshnet/bridges"),
        ("POST", "/meshnet/log-level"),
        ("GET", "/meshnet/trace/*/*/half"),
    ];

    /// <param name="path">Without its query.</param>
    public static bool Contain(string method, string path) => All.Any(route => route.Method == method && Matches(route.Path.Split('/'), path.Split('/')));

    private static bool Matches(string[] route, string[] path) =>
        route.Length == path.Length && route.Zip(path).All(part => part.First == "*" ? part.Second.Length > 0 : part.First == part.Second);
}
