using MeshNet.Lab.Tests.Oracle;

namespace MeshNet.Lab.Tests.Nat;

/// <summary>A rented server publishes a container at home, and all hosts run other programs too (I14).</summary>
[Trait("Category", "Lab")]
public sealed class StartOrderTests
{
    private const int Server = 1;
    private const int Home = 3;

    [LongFact]
    public async Task Neighbours_may_start_before_or_after_meshnet()
    {
        await using NatLab nat = new(3, "--crowded", "--site", "home=3");
        await nat.Start();
        await nat.Serve(Home, "blog", "--network", NatLab.Network, "--label", nat.IngressOnAllHosts("8080:80"));
        await AllWork(nat);

        foreach (string action in (string[])["stop", "start"])
        {
            await nat.Run("neighbour", Server, action, "rp-filter", "fail2ban", "blocklist", "tailscale");
            await nat.Run("neighbour", Home, action, "rp-filter", "fail2ban", "blocklist", "vpn", "tailscale");
            await nat.Serve(Home, $"after-{action}", "--network", NatLab.Network);
            await nat.Fetches(Home, $"after-{action}", $"c{Server}");
            await AllWork(nat);
        }
    }

    private static async Task AllWork(NatLab nat)
    {
        await nat.AllTalk();
        await Eventually.Prints(
            "the ingress port answers",
            () => nat.Lab.Outside("curl", "-sS", "-m", "2", $"http://{nat[Server].Address}:8080"),
            page => page == "blog",
            NatLab.Timeout);

        string[] showAddress = ["curl", "-fsS", "-m", "10", "http://outside.example/cgi-bin/address"];
        Assert.Equal((await nat[Home].Exec(showAddress)).Output, (await nat[Home].In("blog", showAddress)).Output);

        await ClusterOracle.Agrees(nat.Lab.Hosts);
        await Task.WhenAll(nat.Lab.Hosts.Select(host => Eventually.Prints(
            $"{host.Name} has no problem",
            () => host.MeshNet("status"),
            status => !status.Contains("problem:", StringComparison.Ordinal),
            NatLab.Timeout)));
    }
}
