namespace MeshNet.Lab.Tests;

/// <summary>One name for several containers.</summary>
[BothShapes]
public sealed class ServiceTests(DockerLab lab) : LabTest(lab)
{
    private const int Questions = 90;

    /// <summary>Of 30 that are its due; by chance one in 100,000 runs has fewer.</summary>
    private const int ShareMin = 11;

    [Theory]
    [InlineData("getent ahostsv4 web | head -n 1 | cut -d ' ' -f 1")]
    [InlineData("curl -s http://web/address")]
    [InlineData("busybox wget -q -O - http://web/address")]
    public async Task One_address_at_a_time_balances_every_kind_of_client(string ask)
    {
        await CreateNetworkEverywhere("demo", "-o", "endpoint-mode=one");
        await StartServers("demo");
        await Node1.RunIdle("client", "--network", "demo");
        await Eventually.Prints("all three belong to web", () => Node1.In("client", "dig", "+short", "tasks.web"), text => text.Split('\n').Length == 3);

        string answers = (await Node1.In("client", "sh", "-c", $"for i in $(seq {Questions}); do {ask}; done")).Output;
        int[] shares = [.. answers.Split('\n').CountBy(line => line).Select(server => server.Value).Order()];

        Figures.Print($"services: {Questions} times {ask.Split(' ')[0]}, one address at a time: {string.Join(", ", shares)}");
        Assert.Equal(Questions, shares.Sum());
        Assert.Equal(3, shares.Length);
        Assert.All(shares, share => Assert.InRange(share, ShareMin, Questions));
    }

    [Fact]
    public async Task A_virtual_address_leads_to_all_and_shows_them_the_client()
    {
        const string service = "10.68.0.200";
        await CreateNetworkEverywhere("demo", "--subnet", "10.68.0.0/24", "--aux-address", $"web={service}");
        await StartServers("demo");
        await Node1.RunIdle("client", "--network", "demo");
        await Eventually.Prints("all three belong to web", () => Node1.In("client", "dig", "+short", "tasks.web"), text => text.Split('\n').Length == 3);
        Assert.Equal(service, (await Node1.In("client", "dig", "+short", "web")).Output);
        Assert.Equal("web.demo.", (await Node1.In("client", "dig", "+short", "-x", service)).Output);

        string answers = (await Node1.In("client", "sh", "-c", $"for i in $(seq {Questions}); do curl -s http://{service}/address; done")).Output;
        int[] shares = [.. answers.Split('\n').CountBy(line => line).Select(server => server.Value).Order()];
        Figures.Print($"services: {Questions} connections to a virtual address: {string.Join(", ", shares)}");
        Assert.Equal(3, shares.Length);
        Assert.All(shares, share => Assert.InRange(share, ShareMin, Questions));

        string client = await Node1.AddressOf("client", "demo");
        Assert.Contains(client, (await Node1.In("client", "curl", "-s", $"http://{service}/cgi-bin/client")).Output, StringComparison.Ordinal);
        foreach (string destination in (string[])["web", service])
        {
            string trace = (await Node2.MeshNet("trace", "client", destination)).Output;
            Assert.All([$"virtual IP {service}", "DNAT to server1", "DNAT to server2", "DNAT to server3", "it works"], part => Assert.Contains(part, trace, StringComparison.Ordinal));
        }

        // A container of the service may be the one that it gets.
        _ = (await Node1.In("server1", "wget", "-q", "-O", "-", $"http://{service}/address")).Output;
    }

    [Fact]
    public async Task A_name_answers_with_all_in_another_order_each_time()
    {
        await CreateNetworkEverywhere("demo");
        await StartServers("demo");
        await Node1.RunIdle("client", "--network", "demo");
        await Eventually.Prints("all three belong to web", () => Node1.In("client", "dig", "+short", "web"), text => text.Split('\n').Length == 3);

        string answers = (await Node1.In("client", "sh", "-c", $"for i in $(seq {Questions}); do dig +short web | head -n 1; done")).Output;
        int[] shares = [.. answers.Split('\n').CountBy(line => line).Select(server => server.Value).Order()];

        Figures.Print($"services: {Questions} times dig, first of all addresses: {string.Join(", ", shares)}");
        string sorted = (await Node1.In("client", "sh", "-c", $"for i in $(seq {Questions}); do getent ahostsv4 web | head -n 1; done")).Output;
        Figures.Print($"services: {Questions} times getent, which sorts them itself: {string.Join(", ", sorted.Split('\n').CountBy(line => line).Select(server => server.Value))}");
        Assert.Equal(3, shares.Length);
        Assert.All(shares, share => Assert.InRange(share, ShareMin, Questions));
    }

    [Fact]
    public async Task Srv_records_name_those_that_expose_a_port()
    {
        await CreateNetworkEverywhere("demo");
        await Node1.RunIdle("web1", "--network", "demo", "--network-alias", "web", "--expose", "80", "-p", "8053:53/udp");
        await Node2.RunIdle("web2", "--network", "demo", "--network-alias", "web", "--expose", "79-81");
        await Node3.RunIdle("web3", "--network", "demo", "--network-alias", "web");

        await Eventually.Prints("web1 and web2 serve port 80", () => Service("_80._tcp.web"), text => text == "0 1 80 web1.demo.\n0 1 80 web2.demo.");
        await Eventually.Prints("web1 serves port 53", () => Service("_53._udp.web.demo"), text => text == "0 1 53 web1.demo.");
        Assert.Equal("", (await Service("_53._tcp.web")).Output);

        Task<CommandResult> Service(string name) => Node3.In("web3", "sh", "-c", $"dig +short {name} SRV | sort");
    }

    /// <summary>One on each host: by alias, by the label of a service, and attached by labels. Each serves its own address.</summary>
    private async Task StartServers(string network)
    {
        string[][] paths =
        [
            ["--network", network, "--network-alias", "web"],
            ["--network", network, "--label", "meshnet.service=web"],
            ["--network", "none", "--label", $"meshnet.network={network}", "--label", "meshnet.service=web"],
        ];
        const string serve = "mkdir -p /tmp/cgi-bin; printf '#!/bin/sh\\necho; echo $REMOTE_ADDR\\n' >/tmp/cgi-bin/client; chmod +x /tmp/cgi-bin/client; ip -o -4 addr show dev eth0 | awk '{ sub(\"/.*\", \"\", $4); print $4 }' >/tmp/address; exec httpd -f -p 80 -h /tmp";
        await Task.WhenAll(Hosts.Zip(paths, async (host, path) =>
            (await host.Docker(["run", "-d", "--name", $"server{host.Number}", .. path, "lab", "sh", "-c", serve])).Output));
    }
}
