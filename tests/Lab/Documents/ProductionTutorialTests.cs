using static MeshNet.Lab.Tests.Documents.StandIns;

namespace MeshNet.Lab.Tests.Documents;

/// <summary>
/// As <see cref="DocsTests"/>, for the tutorial for three servers. Host 4 is the office, and receives the webhook.
/// </summary>
[Trait("Category", "Lab")]
public sealed class ProductionTutorialTests
{
    public const string Page = "docs/getting-started/production.md";

    private const string Receive = """
        mkdir -p /tmp/hook/cgi-bin; touch /tmp/posts
        install /dev/stdin /tmp/hook/cgi-bin/shop <<'END'
        #!/bin/sh
        head -c "$CONTENT_LENGTH" | jq -r .message >>/tmp/posts
        printf 'Content-Type: text/plain\r\n\r\n'
        END
        busybox httpd -p 8090 -h /tmp/hook
        """;

    [TraefikFact(isLong: true)]
    public Task The_shop_survives_an_update_a_reboot_and_a_dead_host() =>
        DocsLab.On(DockerLab.Another(hosts: 4, "--public"), async docs =>
        {
            LabHost[] servers = [.. docs.Lab.Hosts.Take(3)];
            LabHost office = docs.Lab.Hosts[3];
            await Task.WhenAll(servers.Select(async server =>
            {
                await NameHost(server, $"server{server.Number}");
                await MakeRedisImage(server);
                await MakeTraefikImage(server);
            }));
            await Shell(office, Receive);

            await docs.Follow(Page, ("https://ntfy.example.com", $"http://{office.Address}:8090/cgi-bin"));

            string[] promised = DocsLab.BlocksOf(Page).Last(block => block.Language == "text").Text.Split('\n');
            string posts = await Eventually.Prints(
                "the dead host is posted",
                () => office.Exec("cat", "/tmp/posts"),
                text => promised.All(text.Contains),
                TimeSpan.FromSeconds(90));
            Assert.DoesNotContain("server3 (", posts, StringComparison.Ordinal);
            Assert.True((await docs.Lab.Outside("curl", "-fsm", "20", $"http://{servers[2].Address}/")).Ok);
            Assert.False((await docs.Lab.Outside("curl", "-sm", "2", $"http://{servers[2].Address}:8080/")).Ok);
        });
}
