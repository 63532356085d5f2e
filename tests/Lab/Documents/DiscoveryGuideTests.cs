namespace MeshNet.Lab.Tests.Documents;

/// <summary>As <see cref="DocsTests"/>, for the guides that run other projects' images. There is no registry, so each image is made from the machine's program.</summary>
[Trait("Category", "Lab")]
public sealed class DiscoveryGuideTests(DocsLab lab) : IClassFixture<DocsLab>
{
    private const string Traefik = "docs/guides/traefik.md";
    private const string Caddy = "docs/guides/caddy.md";
    private const string Prometheus = "docs/guides/prometheus.md";

    public static IEnumerable<string> Guides => [Traefik, Caddy, Prometheus];

    [TraefikFact(isLong: true)]
    public Task The_traefik_guide_works() => Follow(Traefik, "traefik", TraefikFactAttribute.Program!, user: "0");

    [LongFact]
    public Task The_caddy_guide_works() => Follow(Caddy, "caddy", "/usr/bin/caddy", user: "0", "run", "--config", "/etc/caddy/Caddyfile");

    [LongFact]
    public Task The_prometheus_guide_works() => Follow(
        Prometheus, "prom/prometheus", "/usr/bin/prometheus", user: "65534:65534", "--config.file=/etc/prometheus/prometheus.yml", "--storage.tsdb.path=/tmp/data");

    private async Task Follow(string guide, string image, string program, string user, params string[] arguments)
    {
        LabHost host = lab.Lab.Hosts[0];
        _ = (await host.Docker(["create", "--name", "seed", "--user", user, "--entrypoint", "/bin/program", "lab", .. arguments])).Output;
        _ = (await host.Docker("cp", "--follow-link", program, "seed:/bin/program")).Output;
        _ = (await host.Docker("commit", "seed", image)).Output;
        _ = (await host.Docker("rm", "seed")).Output;
        await lab.Follow(guide);
    }
}
