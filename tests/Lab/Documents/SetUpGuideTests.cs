namespace MeshNet.Lab.Tests.Documents;

/// <summary>As <see cref="DocsTests"/>, for the guides that need a lab of their own.</summary>
[Trait("Category", "Lab")]
public sealed class SetUpGuideTests
{
    private const string Home = "docs/guides/publish-from-home.md";
    private const string Compose = "docs/guides/moving-from-a-compose-bridge.md";
    private const string Vpns = "docs/guides/vpns.md";

    public static IEnumerable<string> Guides => [Home, Compose, Vpns];

    /// <summary>Only the second host is in the mesh. The third is the visitor and the certificate authority.</summary>
    [TraefikFact(isLong: true)]
    public Task A_container_at_home_is_published_with_https_until_the_server_is_locked_out() =>
        On(DockerLab.Another(hosts: 3, "--public", "--site", "home=2"), async docs =>
        {
            LabHost home = docs.Lab.Hosts[1];
            LabHost visitor = docs.Lab.Hosts[2];
            await Shell(visitor, $"echo {docs.Lab.Hosts[0].Address} shop.example.com >>/etc/hosts");
            await StartPebble(visitor);
            await MakeTraefikImage(home, authority: visitor);
            await FakeScp(home, server: docs.Lab.Hosts[0], "cloud.conf");

            await docs.Follow(Home);

            Assert.Contains(
                (await home.Docker("logs", "traefik")).Lines,
                line => line.StartsWith($"{visitor.Address} ", StringComparison.Ordinal)
                    && line.Contains("shop@docker", StringComparison.Ordinal));
            await Eventually.Becomes(
                "the server no longer reaches Traefik",
                () => visitor.Exec("curl", "-s", "-m", "2", "https://shop.example.com/"),
                request => !request.Ok);
        });

    [ComposeFact]
    public Task A_compose_project_moves_to_two_hosts_and_keeps_its_data() =>
        On(DockerLab.Another(hosts: 2), async docs =>
        {
            await Task.WhenAll(docs.Lab.Hosts.Select(host => Shell(host, $"""
                mkdir -p /root/.docker/cli-plugins
                ln -sf {ComposeFactAttribute.Program} /root/.docker/cli-plugins/docker-compose
                docker create --name seed --workdir /data lab redis-server --protected-mode no
                docker commit seed redis
                docker rm seed
                """)));
            await docs.Follow(Compose);
        });

    [LongFact]
    public Task A_mesh_runs_over_a_tunnel_with_the_rules_of_tailscale() =>
        On(DockerLab.Another(hosts: 2), async docs =>
        {
            foreach (LabHost host in docs.Lab.Hosts)
            {
                _ = (await host.Neighbour("start", "tailscale")).Output;
            }

            await AddTailnetPeer(docs.Lab.Hosts[0], docs.Lab.Hosts[1]);
            await AddTailnetPeer(docs.Lab.Hosts[1], docs.Lab.Hosts[0]);
            await docs.Follow(Vpns);
        });

    private static async Task On(DockerLab lab, Func<DocsLab, Task> test)
    {
        DocsLab docs = new(lab);
        try
        {
            await docs.InitializeAsync();
            await test(docs);
        }
        finally
        {
            await docs.DisposeAsync();
        }
    }

    /// <summary>The lab has no sshd, so the server takes that one file by HTTP.</summary>
    private static async Task FakeScp(LabHost client, LabHost server, string file)
    {
        await Shell(server, $"""
            mkdir -p /etc/wireguard /tmp/upload/cgi-bin
            printf '#!/bin/sh\nhead -c $CONTENT_LENGTH >/root/{file}; echo\n' |
              install /dev/stdin /tmp/upload/cgi-bin/put
            busybox httpd -p 22 -h /tmp/upload
            """);
        await Shell(client, $"""
            printf '#!/bin/sh\ncurl -fsS --data-binary @$1 {server.Address}:22/cgi-bin/put\n' |
              install /dev/stdin /run/lab/bin/scp
            """);
    }

    private static async Task AddTailnetPeer(LabHost host, LabHost peer)
    {
        string key = (await peer.Exec("wg", "show", "tailscale0", "public-key")).Output;
        await Shell(host, $"""
            wg set tailscale0 peer {key} endpoint {peer.Address}:41641 allowed-ips 100.101.0.{peer.Number}/32
            ip route add 100.101.0.{peer.Number} dev tailscale0 table 52
            """);
    }

    /// <summary>Starts an ACME server that validates on the real ports, and makes its host trust only that.</summary>
    private static Task StartPebble(LabHost host) => Shell(host, $$"""
        cd /tmp
        openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -keyout pebble.key -out pebble.pem \
          -subj /CN=pebble -addext subjectAltName=IP:{{host.Address}}
        echo '{ "pebble": {
          "listenAddress": ":14000", "managementListenAddress": ":15000", "httpPort": 80, "tlsPort": 443,
          "certificate": "pebble.pem", "privateKey": "pebble.key" } }' >pebble.json
        PEBBLE_VA_NOSLEEP=1 PEBBLE_WFE_NONCEREJECT=0 setsid pebble -config pebble.json >pebble.log 2>&1 </dev/null &
        curl -fsS --retry 30 --retry-delay 1 --retry-connrefused --cacert pebble.pem -o root.pem \
          https://{{host.Address}}:15000/roots/0 || { cat pebble.log; exit 1; }
        echo cacert=/tmp/root.pem >/root/.curlrc
        """);

    /// <summary>The image asks Pebble instead of Let's Encrypt, so the guide's command runs unchanged.</summary>
    private static Task MakeTraefikImage(LabHost host, LabHost authority)
    {
        File.Copy($"{authority.Root}/tmp/pebble.pem", $"{host.Root}/tmp/pebble.pem");
        string server = $"--certificatesresolvers.letsencrypt.acme.caserver=https://{authority.Address}:14000/dir";
        return Shell(host, $"""
            docker create --name seed --env LEGO_CA_CERTIFICATES=/pebble.pem lab
            docker cp --follow-link {TraefikFactAttribute.Program} seed:/bin/traefik
            docker cp /tmp/pebble.pem seed:/
            docker commit --change 'ENTRYPOINT ["traefik", "{server}"]' seed traefik
            docker rm seed
            """);
    }

    private static async Task Shell(LabHost host, string script) => _ = (await host.Exec("sh", "-ec", script)).Output;
}
