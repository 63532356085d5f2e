namespace MeshNet.Lab.Tests.Edges;

/// <summary>It has a lab of its own, because a host keeps its key once it has heard of any edge.</summary>
public sealed class EdgeRenewalTests(EdgeSites sites) : EdgeTest(sites)
{
    [LongFact]
    public async Task A_host_that_the_file_lacks_serves_through_the_others_until_a_renewal_adds_it()
    {
        await AddEdge(absent: 4);
        await Serve(4, "site", "ingress=443:80@cloud");
        await Serves(443, "site");

        await Says(3, "status", "the file of edge cloud lacks docker-node4");
        CommandResult renewed = await Nat[3].MeshNet("edge", "renew", "cloud");
        Assert.DoesNotContain("\nPrivateKey", renewed.Output, StringComparison.Ordinal);
        await Says(3, "status", "lacks the rules of its newest file");
        await Serves(443, "site");
        await Says(3, "trace cloud:443", "it works");
        await Install(renewed);

        await Task.WhenAll(Home.Select(Connects));
        await Serves(443, "site");
    }
}
