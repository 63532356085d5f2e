using static MeshNet.Lab.Tests.Documents.StandIns;

namespace MeshNet.Lab.Tests.Documents;

/// <summary>As <see cref="DocsTests"/>, for the guides that need a lab of their own.</summary>
[Trait("Category", "Lab")]
public sealed class SetUpGuideTests
{
    private const string Home = "docs/guides/publish-from-home.md";
    private const string Compose = "docs/guides/moving-from-a-compose-bridge.md";
    private const string Vpns = "docs/guides/vpns.md";

    public static IEnumerable<string> Guides => [Home, Compose, Vpns];

    /// <summary>Only the second host is in the mesh. The third is the visitor.</summary>
    [LongFact]
    public Task A_container_at_home_is_published_until_the_edge_is_removed() =>
        DocsLab.On(DockerLab.Another(hosts: 3, "--public", "--site", "home=2"), async docs =>
        {
            LabHost server = docs.Lab.Hosts[0];
            await FakeScp(server, docs.Lab.Hosts[1]);

            await docs.Follow(Home);

            await Eventually.Becomes(
                "the server no longer reaches the container",
                () => docs.Lab.Hosts[2].Exec("curl", "-s", "-m", "2", $"http://{server.Address}:8000/"),
                request => !request.Ok);
        });

    [ComposeFact]
    public Task A_compose_project_moves_to_two_hosts_and_keeps_its_data() =>
        DocsLab.On(DockerLab.Another(hosts: 2), async docs =>
        {
            await Task.WhenAll(docs.Lab.Hosts.Select(host => Shell(host, $"""
                mkdir -p /root/.docker/cli-plugins
                ln -sf {ComposeFactAttribute.Program} /root/.docker/cli-plugins/docker-compose
                """)));
            await Task.WhenAll(docs.Lab.Hosts.Select(MakeRedisImage));
            await docs.Follow(Compose);
        });

    [LongFact]
    public Task A_mesh_runs_over_a_tunnel_with_the_rules_of_tailscale() =>
        DocsLab.On(DockerLab.Another(hosts: 2), async docs =>
        {
            foreach (LabHost host in docs.Lab.Hosts)
            {
                _ = (await host.Neighbour("start", "tailscale")).Output;
            }

            await AddTailnetPeer(docs.Lab.Hosts[0], docs.Lab.Hosts[1]);
            await AddTailnetPeer(docs.Lab.Hosts[1], docs.Lab.Hosts[0]);
            await docs.Follow(Vpns);
        });

    private static async Task AddTailnetPeer(LabHost host, LabHost peer)
    {
        string key = (await peer.Exec("wg", "show", "tailscale0", "public-key")).Output;
        await Shell(host, $"""
            wg set tailscale0 peer {key} endpoint {peer.Address}:41641 allowed-ips 100.101.0.{peer.Number}/32
            ip route add 100.101.0.{peer.Number} dev tailscale0 table 52
            """);
    }
}
