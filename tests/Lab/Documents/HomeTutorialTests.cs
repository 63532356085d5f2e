using static MeshNet.Lab.Tests.Documents.StandIns;

namespace MeshNet.Lab.Tests.Documents;

/// <summary>
/// As <see cref="DocsTests"/>, for the tutorial for machines at home. Host 1 is the rented server, and hosts 2 and 3
/// are at home. Host 4 is the visitor and the certificate authority, and has the phone on its LAN.
/// </summary>
[Trait("Category", "Lab")]
public sealed class HomeTutorialTests
{
    public const string Page = "docs/getting-started/home-and-server.md";

    [TraefikFact(isLong: true)]
    public Task A_project_at_home_gets_https_a_phone_and_a_ban() =>
        DocsLab.On(DockerLab.Another(hosts: 4, "--public", "--site", "home=2,3"), async docs =>
        {
            LabHost server = docs.Lab.Hosts[0];
            LabHost home1 = docs.Lab.Hosts[1];
            LabHost home2 = docs.Lab.Hosts[2];
            LabHost visitor = docs.Lab.Hosts[3];
            await NameHost(home1, "home1");
            await NameHost(home2, "home2");
            await Shell(visitor, $"echo {server.Address} shop.example.com >>/etc/hosts");
            await Shell(home2, $"echo {server.Address} shop.example.com >>/etc/hosts");
            await StartPebble(visitor);
            File.Copy($"{visitor.Root}/tmp/root.pem", $"{home2.Root}/tmp/root.pem");
            await Shell(home2, "echo cacert=/tmp/root.pem >/root/.curlrc");
            await MakeTraefikImage(home1, authority: visitor);
            await MakeRedisImage(home2);
            await FakeScp(server, home1);

            string printed = await docs.Follow(Page);

            Assert.Contains($"{visitor.Address} - - ", printed, StringComparison.Ordinal);
            await Shell(home2, "cd /root/shop; docker compose exec -T db redis-cli get orders | grep -x kept");

            // The LAN's requests by way of the server also show that the ban hits nobody else.
            await Serves(home2, "https://shop.example.com/");
            await Serves(home1, "http://192.168.1.11:8081/");
            Assert.False((await visitor.Exec("curl", "-s", "-m", "2", $"http://{server.Address}:8081/")).Ok);
            await Shell(home1, $"iptables -D DOCKER-USER -s {visitor.Address} -j DROP");
            await Serves(visitor, "https://shop.example.com/");

            await ThePhoneOpensThePrivatePage(docs.Lab, printed);
            await Task.WhenAll(DocsLab.HasNoProblem(home1), DocsLab.HasNoProblem(home2));

            await MakeTraefikImage(home2, authority: visitor);
            Directory.CreateDirectory($"{home2.Root}/root/proxy");
            File.Copy($"{home1.Root}/root/proxy/compose.yaml", $"{home2.Root}/root/proxy/compose.yaml");
            await Shell(home2, "cd /root/proxy; docker compose up -d");
            _ = (await docs.Lab.Script("crash", [$"{home1.Number}"])).Output;
            await Eventually.Prints(
                "the second proxy takes over",
                () => visitor.Exec("curl", "-ksS", "-m", "3", "https://shop.example.com/"),
                IsPage,
                TimeSpan.FromSeconds(60));
        });

    private static async Task ThePhoneOpensThePrivatePage(DockerLab lab, string printed)
    {
        IEnumerable<string> scanned = printed.Split('\n')
            .SkipWhile(line => line != "[Interface]")
            .TakeWhile(line => line is "" or ['[', ..] || line.Contains(" = ", StringComparison.Ordinal));
        _ = (await lab.Script("device", ["4", "phone", "up", "/dev/stdin"], input: string.Join('\n', scanned))).Output;

        string[] visit = ["4", "phone", "run", "curl", "-sS", "-m", "3", "admin.private.meshnet.internal"];
        await Eventually.Prints("the phone opens the admin page", () => lab.Script("device", visit), IsPage);
    }

    private static Task<string> Serves(LabHost client, string url) =>
        Eventually.Prints($"{client.Name} opens {url}", () => client.Exec("curl", "-sS", "-m", "3", url), IsPage);

    private static bool IsPage(string page) => page == "Welcome to nginx!";
}
