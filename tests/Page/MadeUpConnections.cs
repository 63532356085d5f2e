using MeshNet.Contracts;

namespace MeshNet.Page.Tests;

/// <summary>The watched services of a made-up mesh: 3 in a small one, and 50 in a large one.</summary>
internal static class MadeUpConnections
{
    private static readonly DateTimeOffset s_noon = new(2026, 6, 15, 12, 0, 0, TimeSpan.Zero);

    public static ContainerAccess[] Of(MadeUpMesh mesh, Member host)
    {
        ConnectionRow refused = To(MadeUpMesh.HostileName) with { Allowed = false };
        ContainerAccess[] shop =
        [
            Service("proxy", To("acme.example.org")),
            Service("web", [From("proxy", 80), To("api.example.com"), .. mesh.IsHealthy ? [] : new[] { refused }]) with
            {
                Allow = "from:proxy tcp/80",
                Egress = "api.example.com tcp/443, internet@edge tcp/25",
                ExitHosts = "edge",
            },
            Service("db", From("web", 5432), From("proxy", 5432) with { Allowed = mesh.IsHealthy }),
        ];
        IEnumerable<ContainerAccess> others = Enumerable.Range(1, mesh.Members.Length > 3 ? 47 : 0).Select(number =>
            Service(
                $"app{number}",
                From(number % 3 == 1 ? "proxy" : $"app{number - 1}", 80),
                To($"api{number / 4}.example.com") with { Allowed = number % 7 > 0 }));
        return host == mesh.Members[0] ? [.. shop, .. others] : [];

        ContainerAccess Service(string name, params ImmutableArray<ConnectionRow> rows) =>
            new(host.Name, $"{name}-1", name, "demo", Watched: true, rows);
    }

    private static ConnectionRow From(string name, int port) =>
        new(Inbound: true, $"{name}-1", [name], $"tcp/{port}", Allowed: true, 12, s_noon);

    private static ConnectionRow To(string name) =>
        new(Inbound: false, "203.0.113.10", [name], "tcp/443", Allowed: true, 3, s_noon);
}
