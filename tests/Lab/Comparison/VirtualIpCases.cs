namespace MeshNet.Lab.Tests.Comparison;

/// <summary>A virtual IP works wherever the server's own address does on the bridge.</summary>
internal static class VirtualIpCases
{
    public static Case[] All =>
    [
        new("a service answers", "server", async site => await (await site.Container("plain")).Run(Get(site))),
        new("a service answers a client that is routed through a container", "server", async site => await (await BehindRouter(site)).Run(Get(site))),
        new("a service answers after a firewall flush in the client", "server", async site =>
        {
            Container client = await site.Container("guarded");
            await client.RunUntilOutput(Get(site));
            await client.Administer("nft flush ruleset");
            return await client.RunUntilOutput(Get(site));
        }),
    ];

    public static Case[] Slow =>
    [
        new("a service answers 75 s after the client's half-close", "done", async site =>
        {
            Container client = await site.Container("plain");
            return (await site.Host.Docker(TimeSpan.FromMinutes(3), ["exec", client.Name, "sh", "-c", $"echo job | timeout 100 nc {site.Network.Service} {Network.SlowPort}"])).Output;
        }),
    ];

    private static string Get(Site site) => $"curl -s -m 2 {site.Network.Service}";

    /// <summary>A container without networks, behind one that masquerades for it, as a VPN gateway does.</summary>
    private static async Task<Container> BehindRouter(Site site)
    {
        Container router = await site.Container("router", "--sysctl", "net.ipv4.ip_forward=1");
        Container client = new(site.Host, $"routed-{site.Name}");
        await site.Host.RunIdle(client.Name, "--network", "none");
        await router.Administer($$"""
            ip link add inner type veth peer name inner netns {{await client.ProcessId()}}
            ip address add 172.31.9.1/24 dev inner
            ip link set inner up
            nft 'add table ip vpn; add chain ip vpn out { type nat hook postrouting priority 100; }; add rule ip vpn out ip saddr 172.31.9.2 masquerade'
            """);
        await client.Administer("ip address add 172.31.9.2/24 dev inner; ip link set inner up; ip route add default via 172.31.9.1");
        await router.RunUntilOutput(Get(site));
        return client;
    }
}
