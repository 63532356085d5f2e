namespace MeshNet.Lab.Tests;

/// <summary>What Docker passes on unread is read here: an option, a name or a port that would do nothing is refused or noted.</summary>
public sealed class NetworkOptionTests(DockerLab lab) : LabTest(lab)
{
    [Theory]
    [InlineData("encrypted=always", "true or false")]
    [InlineData("vni=51", "assigns VNIs itself")]
    [InlineData("com.docker.network.driver.mut=1400", "did you mean com.docker.network.driver.mtu?")]
    [InlineData("mtu=12", "from 576 to 65485")]
    [InlineData("colour=blue", "mtu, multicast, spoofing")]
    public async Task An_option_that_would_do_nothing_is_refused(string option, string words)
    {
        (await Node1.CreateNetwork("demo", "-o", option)).Complains(words);
        (await Node1.MeshNet("network", "create", "demo", "-o", option)).Complains(words);
        Assert.Empty(await Node1.Networks());
    }

    [Theory]
    [InlineData("mtu")]
    [InlineData("com.docker.network.driver.mtu")]
    public async Task An_option_counts_in_its_short_and_in_dockers_spelling_on_every_host(string name)
    {
        await CreateNetworkEverywhere("demo", "-o", $"{name}=1300");
        await Node1.RunIdle("one", "--network", "demo");
        await Node2.RunIdle("two", "--network", "demo");
        Assert.Equal("1300", (await Node1.In("one", "cat", "/sys/class/net/eth0/mtu")).Output);
        Assert.Equal("1300", (await Node2.In("two", "cat", "/sys/class/net/eth0/mtu")).Output);

        // The oracle, which looks at every host after each test, knows no other MTU than the underlay's.
        await Lab.Clear();
    }

    [Fact]
    public async Task Harmless_settings_of_a_bridge_are_accepted_with_a_notice()
    {
        await CreateNetworkEverywhere("demo", "--ipam-opt", "colour=blue", "-o", "com.docker.network.bridge.name=br7");
        await Notes("ignores -o com.docker.network.bridge.name (driver_opts), --ipam-opt colour (ipam.options)");
    }

    [Fact]
    public async Task A_refusal_names_the_Compose_keys() =>
        (await Node1.CreateNetwork("demo", "-o", "com.docker.network.bridge.host_binding_ipv4=127.0.0.1"))
            .Complains("(in a Compose file, -o is driver_opts, -p is ports)");

    [Fact]
    public async Task Containers_get_addresses_out_of_the_ip_range_on_every_host_and_others_by_their_number()
    {
        await CreateNetworkEverywhere("demo", "--subnet", "10.68.0.0/24", "--ip-range", "10.68.0.64/28");
        foreach (LabHost host in Hosts)
        {
            Assert.Equal("10.68.0.64/28", (await host.Docker("network", "inspect", "-f", "{{(index .IPAM.Config 0).IPRange}}", "demo")).Output);
            await host.RunIdle($"on{host.Number}", "--network", "demo");
            await host.RunIdle($"chosen{host.Number}", "--network", "demo", "--ip", $"10.68.0.{200 + host.Number}");
            Assert.InRange(IPAddress.Parse(await host.AddressOf($"on{host.Number}", "demo")).GetAddressBytes()[3], 64, 79);
            _ = (await host.In($"on{host.Number}", "ping", "-c", "1", "-W", "2", "chosen1")).Output;
        }
    }

    /// <summary>Docker itself gives them to the interface, and tells no plugin.</summary>
    [Theory]
    [InlineData("deny", false)]
    [InlineData("allow", true)]
    public async Task Link_local_addresses_are_reached_where_containers_may_send_from_any_address(string spoofing, bool isReached)
    {
        await CreateNetworkEverywhere("demo", "--ipv6", "-o", $"spoofing={spoofing}");
        foreach (LabHost host in new[] { Node1, Node2 })
        {
            string name = $"on{host.Number}";
            string[] addresses = [$"169.254.7.{host.Number}", $"fe80::77:{host.Number}"];
            await host.RunIdle(name, "--network", "bridge");
            _ = (await host.Docker("network", "connect", "--link-local-ip", addresses[0], "--link-local-ip", addresses[1], "demo", name)).Output;
            string shown = (await host.In(name, "ip", "address", "show", "eth1")).Output;
            Assert.All(addresses, address => Assert.Contains(address, shown, StringComparison.Ordinal));
        }

        _ = (await Node2.In("on2", "ping", "-c", "1", "-W", "2", "on1")).Output;
        Assert.Equal(isReached, (await Node2.In("on2", "ping", "-c", "1", "-W", "2", "169.254.7.1")).Ok);
        Assert.Equal(isReached, (await Node2.In("on2", "ping", "-c", "1", "-W", "2", "fe80::77:1%eth1")).Ok);
    }

    [Fact]
    public async Task A_network_with_an_invalid_name_is_removed_and_status_says_why()
    {
        _ = await Node1.CreateNetwork("bad/name");
        await IsRemoved("bad/name", "'bad/name'");
    }

    /// <summary>Docker 29 shows only the subnets that it has allocated, so MeshNet cannot learn of this one.</summary>
    [Fact]
    public async Task An_ipv6_subnet_without_ipv6_is_ignored_as_on_a_bridge()
    {
        const string Ignored = "fd00:1::/64";
        string[] subnets = ["--subnet", "10.61.0.0/24", "--subnet", Ignored];
        _ = (await Node1.Docker(["network", "create", .. subnets, "plain"])).Output;
        CommandResult bridge = await Node1.Docker("network", "inspect", "plain");
        await Lab.RemoveLocalNetworks(Node1, "plain");

        await CreateNetworkEverywhere("six", subnets);
        Assert.Equal("false", (await Node2.Docker("network", "inspect", "-f", "{{.EnableIPv6}}", "six")).Output);
        if (bridge.Output.Contains(Ignored, StringComparison.Ordinal))
        {
            await Notes($"{Ignored} without --ipv6");
        }
    }

    private async Task Notes(string words) =>
        await Eventually.Becomes("the notice", Node1.Status, text => text.Contains(words, StringComparison.Ordinal));

    private async Task IsRemoved(string name, string words)
    {
        string status = await Eventually.Prints($"why {name} is gone", () => Node1.MeshNet("status"), text => text.Contains(words, StringComparison.Ordinal));
        Assert.Contains(words, status);
        await Eventually.Becomes("no network", Node1.Networks, networks => networks.Length == 0);
        Assert.Empty(await Node2.Networks());
    }

    [Fact]
    public async Task A_name_that_no_path_can_hold_is_refused_by_the_command_line() =>
        (await Node1.MeshNet("network", "create", "bad/name")).Complains("'bad/name'");

    [Fact]
    public async Task A_port_of_a_container_that_is_only_on_an_internal_network_is_ignored_with_a_notice()
    {
        await CreateNetworkEverywhere("inside", "--internal");
        await CreateNetworkEverywhere("outside");
        await Node1.RunIdle("web", "-p", "8081:80", "--network", "inside");
        Assert.Empty((await Node1.Docker("port", "web")).Output);
        await Notes("network inside ignores -p (ports) of container web");
        _ = await Node1.Docker("rm", "-f", "web");

        _ = (await Node1.Docker("create", "--name", "both", "-p", "8081:80", "--network", "inside", "lab", "sleep", "100000")).Output;
        _ = (await Node1.Docker("network", "connect", "outside", "both")).Output;
        _ = (await Node1.Docker("start", "both")).Output;
        Assert.Contains("0.0.0.0:8081", (await Node1.Docker("port", "both")).Output);

        _ = (await Node1.Docker("rm", "-f", "both")).Output;
        _ = (await Node1.Docker("network", "rm", "inside")).Output;
        await Eventually.Becomes(
            "no notice", Node1.Status, text => !text.Contains("network inside ignores", StringComparison.Ordinal));
    }
}
