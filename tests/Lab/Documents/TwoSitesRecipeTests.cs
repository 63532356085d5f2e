using static MeshNet.Lab.Tests.Documents.StandIns;

namespace MeshNet.Lab.Tests.Documents;

/// <summary>As <see cref="DocsTests"/>, for two sites that meet through a WireGuard server, which is host 1.</summary>
[Trait("Category", "Lab")]
public sealed class TwoSitesRecipeTests
{
    public const string Page = "docs/guides/two-sites.md";

    [LongFact]
    public Task Two_sites_meet_through_a_server_that_reaches_no_published_port() => DocsLab.On(
        DockerLab.Another(hosts: 3, "--public", "--site", "home=2", "--site", "office:symmetric=3"),
        async docs =>
        {
            LabHost server = docs.Lab.Hosts[0];
            LabHost home = docs.Lab.Hosts[1];
            LabHost office = docs.Lab.Hosts[2];
            await NameHost(home, "home");
            await NameHost(office, "office");
            await FakeScp(server, home, office);

            await docs.Follow(Page);

            Assert.False((await VisitPublishedPort()).Ok);

            await Shell(home, "wg-quick down sites; wg-quick up sites >/tmp/up.log 2>&1 </dev/null");
            await Eventually.Becomes(
                "the office reaches the container after a restart of the tunnel",
                () => office.Docker("run", "--rm", "--network", "demo", "lab", "curl", "-sS", "-m", "3", "web"),
                request => request.Ok,
                TimeSpan.FromSeconds(60));
            await Task.WhenAll(DocsLab.HasNoProblem(home), DocsLab.HasNoProblem(office));

            await Shell(home, "nft delete table inet sites");
            await Eventually.Becomes("the server gets in without the rules", VisitPublishedPort, visit => visit.Ok);

            Task<CommandResult> VisitPublishedPort() => server.Exec("curl", "-s", "-m", "2", "http://10.99.0.2:8080/");
        });
}
