namespace MeshNet.Lab.Tests.Comparison;

/// <summary>Published ports answer the host's own containers, and the operator's rules in DOCKER-USER come first.</summary>
internal sealed class FirewallCases(DockerLab lab)
{
    private const string Outside = "203.0.113.10";

    public Case[] All =>
    [
        new("a container reaches its own published port at the host's address", "hi", async site => await (await Server(site)).Run(Get(site, Port(site)))),
        new("a neighbour reaches a published port at the host's address", "hi", async site =>
        {
            await Server(site);
            return await (await site.Container("plain")).Run(Get(site, Port(site)));
        }),
        new("an inserted DROP closes a published port", "closed", site => FromOutside(site, Port(site), ("-I", "DROP"))),
        new("an appended DROP closes a published port", "closed", site => FromOutside(site, Port(site), ("-A", "DROP"))),
        new("a RETURN before that DROP keeps it open", "hi", site => FromOutside(site, Port(site), ("-A", "DROP"), ("-I", "RETURN"))),
        new("a DROP closes an ingress port", "closed", site => FromOutside(site, IngressPort(site), ("-A", "DROP"))),
        new("a DROP stops egress", "open closed", async site =>
        {
            Container client = await site.Container("plain");
            string source = await client.Run($"ip route get {Outside} | sed -n 's/.* src \\([0-9.]*\\).*/\\1/p'");
            if (site.Network.IsSingleInterface)
            {
                // The host sees the container's address on the gateway bridge.
                CommandResult map = await site.Host.InOverlay(site.Network.Name, "nft list map inet meshnet_nat ip_outward");
                source = map.Output.Split($"{source} : ")[1].Split(',', ' ')[0];
            }

            string get = $"curl -s -m 2 -o /dev/null {Outside} && echo open || echo closed";
            return $"{await client.Run(get)} {await Under(site, $"-s {source} -d {Outside}", [("-A", "DROP")], () => client.Run(get))}";
        }),
    ];

    private static int Port(Site site) => 8100 + site.Number;

    private static int IngressPort(Site site) => Port(site) + 100;

    private static string Get(Site site, int port) => $"curl -s -m 4 {site.Host.Address}:{port}";

    /// <summary>Before version 28, Docker ends the chain with RETURN, which an operator removes in order to append.</summary>
    private static async Task<string> Under(Site site, string match, (string Verb, string Target)[] rules, Func<Task<string>> observe)
    {
        await site.Host.Exec("iptables", "-w", "-D", "DOCKER-USER", "-j", "RETURN");
        _ = (await site.Host.Exec("sh", "-ec", string.Join(';', rules.Select(rule => $"iptables -w {rule.Verb} DOCKER-USER {match} -j {rule.Target}")))).Output;
        try
        {
            return await observe();
        }
        finally
        {
            _ = (await site.Host.Exec("sh", "-ec", string.Join(';', rules.Select(rule => $"iptables -w -D DOCKER-USER {match} -j {rule.Target}")))).Output;
        }
    }

    /// <summary>On the bridge, a second published port stands in for the ingress port.</summary>
    private async Task<Container> Server(Site site)
    {
        string[] ingress = site.Network.IsMesh ? ["--label", $"meshnet.ingress={IngressPort(site)}:80"] : ["-p", $"{IngressPort(site)}:80"];
        Container server = await site.Container("published", site.Network, "echo hi >/tmp/index.html; httpd -h /tmp", ["-p", $"{Port(site)}:80", .. ingress]);
        foreach (int port in new[] { Port(site), IngressPort(site) })
        {
            await Eventually.Prints($"port {port} answers", () => lab.Outside(Get(site, port).Split(' ')), page => page == "hi");
        }

        return server;
    }

    private async Task<string> FromOutside(Site site, int port, params (string Verb, string Target)[] rules)
    {
        await Server(site);
        return await Under(site, $"-p tcp -m conntrack --ctorigdstport {port}", rules, async () =>
            await lab.Outside("curl", "-s", "-m", "2", $"{site.Host.Address}:{port}") is { Ok: true } answer ? answer.Output : "closed");
    }
}
