using MeshNet.Contracts;
using MeshNet.Docker.Import.Bridges;
using static MeshNet.Node.Tests.Import.FakeConversionHost;

namespace MeshNet.Node.Tests.Import;

public sealed class BridgePlannerTests
{
    private const string Automatic = "172.18.0.0/16";
    private const string Chosen = "10.9.0.0/24";
    private const string Option = "com.docker.network.bridge.";

    private static readonly Dictionary<string, (Func<FakeConversionHost> Host, string Words)> s_blocked = new()
    {
        ["name-taken"] = (() => Second(Other("DB", "10.9.0.9")).Run("db"), "db has the name of DB on there"),
        ["name-taken by case"] = (() => WithBridge(Chosen).Run("db").Run("DB"), "DB and db have one name"),
        ["fixed-address"] = (() => Second(Other("db", "10.9.0.9")).Run("a", "--ip=10.9.0.9"), "which db on there has"),
        ["fixed-address outside"] =
            (() => WithBridge(Automatic).WithMeshNetwork(Chosen).Run("a", "--ip=172.18.0.9"),
                "outside the new network"),
        ["fixed-address of IPv6"] =
            (() => DualStack().Run("a", "--ip=10.9.0.16 --ip6=fd00:9::16"), "change it to fd00:9::10"),
        ["subnet-taken"] =
            (() => Taken(WithBridge(Chosen), "interface wg0").Run("a", "--ip=10.9.0.9"), "of interface wg0 on there"),
        ["subnet-taken here"] = (() => Taken(Second(), "interface wg0", isLocal: true), "wg0 on this host"),
        ["subnet-full"] =
            (() => WithBridge(Chosen).WithMeshNetwork("10.8.0.0/30").Run("a").Run("b"), "1 free addresses"),
        ["subnet-full when new"] = (() => WithBridge("10.9.0.0/30").Run("a").Run("b"), "1 free addresses"),
        ["option-refused"] = (() => WithOptions($"{Option}enable_ip_masquerade=false"), "always masqueraded"),
        ["container-option"] =
            (() => WithBridge(Chosen).Run("a", "--driver-opt=com.docker.network.endpoint.ifname=lan"), "ifname=lan"),
        ["removed-by-stop"] = (() => WithBridge(Automatic).Run("a", "", one => one with { AutoRemove = true }), "--rm"),
        ["removed-by-stop of a sidecar"] = (
            () => WithBridge(Automatic).Run("a")
                .Run("b", "", one => one with { Attachments = [], Dependencies = ["id-a"], AutoRemove = true }),
            "b must restart, because it depends on a"),
        ["removed-by-stop in a kept subnet"] =
            (() => WithBridge(Chosen).Run("a", "", one => one with { AutoRemove = true }), "its address changes"),
        ["subnet-taken of an idle bridge"] = (() => Taken(WithBridge(Chosen), "interface wg0"), "with --subnet"),
        ["mac-address"] = (
            () => WithBridge(Chosen).Run("a", "", one =>
                one with { Attachments = [one.Attachments[0] with { MacAddress = "02:00:00:00:00:09" }] }),
            "02:00:00:00:00:09, which Docker 25 to 29.2 forgets"),
        ["address-named"] = (() => WithBridge(Chosen).Run("db").Run("a", "", Calls("10.9.0.2:5432")), "address of db"),
        ["gateway-in-use"] = (() => Second().Run("a", "", Calls("10.9.0.1")), "host.docker.internal"),
        ["gateway-in-use from another network"] = (
            () => WithBridge(Chosen).Run("a", "", one => Calls("10.9.0.1")(one) with { Attachments = [] }),
            "a reaches this host"),
        ["gateway-in-use by a port"] = (
            () => WithBridge(Chosen).Run("a", "", one => one with { Ports = [new("80/tcp", "10.9.0.1", "80", false)] }),
            "publishes a port at the gateway's address"),
        ["paused"] = (() => WithBridge(Chosen).Run("a", "", one => one with { Paused = true }), "docker unpause a"),
        ["created-by-id"] = (() => WithBridge(Chosen).Run("a", "", one => one with { NetworkMode = "b0b0" }), "id"),
        ["network-differs"] = (
            () => WithBridge(Chosen, one => one with { Internal = true }).WithMeshNetwork(Chosen),
            "bridge is internal"),
        ["network-differs in icc"] =
            (() => WithOptions($"{Option}enable_icc=false").WithMeshNetwork(Chosen), "bridge has icc=false"),
        ["network-differs in IPv6"] = (() => DualStack().WithMeshNetwork(Chosen), "bridge has IPv6"),
        ["managed"] = (() => WithBridge(Chosen, one => one with { IsManaged = true }), "IPAM plugin"),
    };

    public static TheoryData<string> Blocked => [.. s_blocked.Keys];

    [Theory]
    [MemberData(nameof(Blocked))]
    public void What_stands_in_the_way_blocks_the_plan(string kind)
    {
        PlanFinding blocker = Assert.Single(Plan(s_blocked[kind].Host()).Plan.Blockers);
        Assert.Equal(kind.Split(' ')[0], blocker.Code);
        Assert.Contains(s_blocked[kind].Words, blocker.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_subnet_from_dockers_pools_is_replaced_unless_a_fixed_address_needs_it()
    {
        Conversion replaced = Plan(WithBridge(Automatic).Run("a"));
        Assert.Equal("", replaced.NewNetwork!.Subnet);
        Assert.Contains("subnet-changes", Warnings(replaced));
        Assert.True(Assert.Single(replaced.Plan.Containers).Restarts);

        Conversion kept = Plan(WithBridge(Automatic).Run("a", "--ip=172.18.0.9"));
        Assert.Equal(Automatic, kept.NewNetwork!.Subnet);
        Assert.False(Assert.Single(kept.Plan.Containers).Restarts);
    }

    [Theory]
    [InlineData("network proxy (driver bridge)", Chosen, "bridge-on-other-host")]
    [InlineData("network other (driver bridge)", "", "subnet-changes")]
    public void Only_a_bridge_of_the_same_name_may_have_the_subnet_elsewhere(string holder, string subnet, string code)
    {
        Conversion conversion = Plan(Taken(WithBridge(Chosen), holder).Run("a"));
        Assert.Equal(subnet, conversion.NewNetwork!.Subnet);
        Assert.Contains(code, Warnings(conversion));
    }

    [Fact]
    public void A_bridge_whose_projects_are_down_keeps_its_subnet()
    {
        FakeConversionHost host = WithBridge(Automatic).Run("proxy", "", one => one with { Running = false });
        Assert.Equal(Automatic, Plan(host).NewNetwork!.Subnet);
    }

    [Fact]
    public void A_container_that_calls_the_gateway_keeps_it_with_the_subnet_and_one_interface()
    {
        Conversion conversion = Plan(WithBridge(Automatic).Run("a", "", Calls("172.18.0.1:8123")));
        Assert.Empty(conversion.Plan.Blockers);
        Assert.Equal((Automatic, true), (conversion.NewNetwork!.Subnet, conversion.Plan.SingleInterface));
        Assert.DoesNotContain("gateway-changes", Warnings(conversion));
        Assert.Contains("gateway-changes", Warnings(Plan(WithBridge(Chosen).Run("a"))));
    }

    [Fact]
    public void A_random_port_is_in_the_plan()
    {
        HostPort[] ports = [new("80/tcp", "", "32768", IsRandom: true), new("443/tcp", "", "443", IsRandom: false)];
        ConversionPlan plan = Plan(WithBridge(Chosen).Run("a", "", one => one with { Ports = [.. ports] })).Plan;
        Assert.Equal("restarts: its address changes; its random host port 32768 changes", plan.Containers[0].Effect);
    }

    [Fact]
    public void A_network_that_has_become_external_is_converted_without_the_labels_of_compose()
    {
        FakeConversionHost host =
            WithBridge(Chosen, one => one with { Labels = Pairs("com.docker.compose.project=a") });
        Assert.Equal("compose-defined", Assert.Single(Plan(host).Plan.Blockers).Code);
        Assert.Equal(Pairs("meshnet.keep=true"), Plan(host, new(Name, External: true)).NewNetwork!.Labels);
    }

    [Fact]
    public void The_definition_carries_over()
    {
        NetworkRequest network = Plan(WithBridge(Chosen, bridge => bridge with
        {
            Pools = [new(Chosen, "10.9.0.1", "10.9.0.128/25", Pairs("nas=10.9.0.5")), new("fd00:9::/64", "", "", None)],
            Internal = true,
            EnablesIpv6 = true,
            Labels = Pairs("team=blue"),
            Options = Pairs($"{Option}enable_icc=false", $"{Option}name=br0", "com.docker.network.driver.mtu=1500"),
        })).NewNetwork!;

        Assert.Equal((Chosen, "10.9.0.128/25", "fd00:9::/64"), (network.Subnet, network.IPRange, network.IPv6Subnet));
        Assert.True(network is { Internal: true, EnableIPv6: true });
        Assert.Equal(Pairs("meshnet.keep=true", "team=blue"), network.Labels);
        Assert.Equal(Pairs($"{Option}enable_icc=false", "own-host-first=true"), network.Options);
        Assert.Equal(Pairs("nas=10.9.0.5"), network.AuxiliaryAddresses);
    }

    [Fact]
    public void A_proxy_restarts_if_another_address_changes_and_other_containers_do_not()
    {
        FakeConversionHost host = Second().Run("app")
            .Run("front", "--ip=10.9.0.8", one => one with { PublishesPorts = true }).Run("worker", "--ip=10.9.0.9");
        Assert.Equal(
            [
                "restarts: its address changes", "restarts: it may have cached an address that changes",
                "keeps running",
            ],
            Plan(host).Plan.Containers.Select(container => container.Effect));
    }

    [Theory]
    [InlineData(false, false, false, "nothing here needs")]
    [InlineData(true, false, true, "a listens only at its address on eth0")]
    [InlineData(false, true, false, "b has a random host port")]
    [InlineData(true, true, false, "b has a random host port")]
    public void The_shape_follows_from_the_containers(bool isBound, bool needsList, bool isSingle, string reason)
    {
        Conversion conversion = Plan(WithBridge(Chosen)
            .Run("a", "", one => one with { BoundAddresses = isBound ? ["10.9.0.2"] : ["127.0.0.1"] })
            .Run("b", "", one => one with { PortListUse = needsList ? "has a random host port" : "" }));

        Assert.Equal(isSingle, conversion.Plan.SingleInterface);
        Assert.Equal(isSingle, conversion.NewNetwork!.Options!.ContainsKey("single-interface"));
        Assert.Contains(reason, conversion.Plan.ShapeReason, StringComparison.Ordinal);
        Assert.Equal(isBound && !isSingle, Warnings(conversion).Contains("bound-to-eth0"));
    }

    [Fact]
    public void A_chosen_shape_wins_with_a_warning_and_cannot_change_an_existing_network()
    {
        ConversionRequest single = new(Name, Options: Pairs("single-interface=yes"));
        Conversion first = Plan(WithBridge(Chosen).Run("b", "", one => one with { PortListUse = "has -P" }), single);
        Assert.True(first.Plan.SingleInterface);
        Assert.Contains("needs-port-list", Warnings(first));
        Assert.Equal(
            ["meshnet import --from bridge proxy --apply -o single-interface=yes"], first.Plan.Commands.ToArray());
        Assert.Equal("network-differs", Assert.Single(Plan(Second(), single).Plan.Blockers).Code);
    }

    [Theory]
    [InlineData("shop-db-1", false, "", "")]
    [InlineData("database", false, "", "container-name")]
    [InlineData("shop-db-1", true, "", "local-data")]
    [InlineData("shop-db-1", true, "true", "")]
    public void The_two_common_mistakes_are_named(string name, bool hasVolume, string separate, string code)
    {
        FakeConversionHost host =
            WithBridge(Chosen).Run(name, "", one => InProject(one, "shop") with { KeepsData = hasVolume });
        if (separate.Length > 0)
        {
            HostContainer one = host.Containers[$"id-{name}"];
            host.Containers[one.Id] = one with { Labels = one.Labels.Add("meshnet.separate-data", separate) };
        }

        Assert.Equal(code, string.Concat(Warnings(Plan(host)).Except(["host-access", "gateway-changes"])));
    }

    [Theory]
    [InlineData(true, "split-data")]
    [InlineData(false, "shared-name")]
    public void A_service_that_another_host_has_too_is_no_conflict_but_a_warning(bool hasVolume, string code)
    {
        Conversion conversion = Plan(Second(new NetworkUserRow("there", "shop-db-1", "10.9.0.9", true, ["db"]))
            .Run("shop-db-1", "--alias=db", one => InProject(one, "shop") with { KeepsData = hasVolume }));
        Assert.Empty(conversion.Plan.Blockers);
        Assert.Contains(code, Warnings(conversion));
    }

    [Fact]
    public void A_private_name_that_another_host_has_in_the_mesh_network_is_a_warning()
    {
        FakeConversionHost host = Second(new NetworkUserRow("there", "wiki-db-1", "10.9.0.9", true, ["db"])).Run("app");
        HostContainer app = host.Containers["id-app"];
        host.Containers[app.Id] = app with { Attachments = app.Attachments.Add(new("back", "", [])) };
        host.Containers["id-db"] = new("id-db", "shop-db-1", [new("back", "", ["--alias=db"])], None);

        PlanFinding warning = Assert.Single(Plan(host).Plan.Warnings, one => one.Code == "shadowed-name");
        Assert.Contains("may reach wiki-db-1 on there by the name db", warning.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_network_of_a_compose_file_gets_lines_and_commands_instead_of_a_conversion()
    {
        ImmutableSortedDictionary<string, string> labels =
            Pairs("com.docker.compose.project=shop", "com.docker.compose.network=front");
        Conversion conversion = Plan(WithBridge(Automatic, bridge => bridge with { Labels = labels })
            .Run("shop-db-1", "", one => InProject(one, "shop") with { BoundAddresses = ["172.18.0.2"] })
            .Run("wiki-db-1", "", one => InProject(one, "wiki"))
            .Run("tool", "--alias=t"));

        Assert.Null(conversion.Record);
        Assert.Equal(
            [
                "networks:", "  front:", "    driver: meshnet", "    ipam:", "      driver: meshnet",
                "    driver_opts:",
                "      own-host-first: \"true\"",
                "      single-interface: \"true\"",
            ],
            conversion.Plan.ComposeLines.ToArray());
        Assert.Equal(
            [
                "docker network disconnect proxy tool",
                "# run your usual 'docker compose down' for wiki, then shop, with the same files and profiles as "
                    + "for 'up'",
                "# check that 'docker network ls' no longer lists proxy",
                "# now add the lines to the file",
                "# run your usual 'docker compose up -d' for shop, then wiki",
                "docker network connect --alias=t proxy tool",
            ],
            conversion.Plan.Commands.ToArray());
    }

    [Fact]
    public void Without_a_mesh_there_is_a_plan_that_cannot_be_applied()
    {
        BridgePlanner planner = new(WithBridge(Chosen).Run("a").Survey, mesh: null, [], "this host is in no mesh");
        ConversionPlan plan = planner.Plan(new(Name)).Plan;
        Assert.Single(plan.Containers);
        Assert.EndsWith("this host is in no mesh", Assert.Single(plan.Blockers).Message, StringComparison.Ordinal);
        Assert.EndsWith("It has: proxy", Assert.Throws<CliException>(() => planner.Plan(new("prxy"))).Message);
    }

    [Fact]
    public void Undo_lets_docker_choose_if_the_old_subnet_has_been_reused()
    {
        FakeConversionHost host = WithBridge(Chosen, one => one with { Driver = "meshnet" }).WithMeshNetwork(Chosen);
        LocalNetwork bridge = WithBridge(Automatic).Networks[0];
        host.Run("a").Networks.Add(bridge with { Name = "newer" });

        Conversion undo = new BridgePlanner(host.Survey, host.Mesh, [new(bridge, [])]).Plan(new(Name, Undo: true));
        Assert.Empty(undo.Record!.Bridge.Pools);
        Assert.Equal(["subnet-changes"], Warnings(undo));
    }

    [Fact]
    public void Undo_on_a_host_that_had_no_bridge_leaves_the_subnet_to_the_mesh_network()
    {
        FakeConversionHost host = WithBridge(Chosen, one => one with { Driver = "meshnet" }).WithMeshNetwork(Chosen);

        Conversion undo = new BridgePlanner(host.Run("a").Survey, host.Mesh, []).Plan(new(Name, Undo: true));

        Assert.Empty(undo.Record!.Bridge.Pools);
    }

    [Theory]
    [InlineData("true", true)]
    [InlineData("false", false)]
    public void One_interface_warns_that_docker_lists_no_ports(string isSingle, bool warns)
    {
        FakeConversionHost host = WithBridge(Chosen).Run("a", "", one => one with { PublishesPorts = true });

        Conversion conversion = Plan(host, new(Name, Options: Pairs($"single-interface={isSingle}")));

        Assert.Equal(warns, Warnings(conversion).Contains("ports-unlisted"));
    }

    private static Conversion Plan(FakeConversionHost host, ConversionRequest? request = null) =>
        new BridgePlanner(host.Survey, host.Mesh, []).Plan(request ?? new(Name));

    private static Func<HostContainer, HostContainer> Calls(string server) =>
        container => container with { Contacts = [IPEndPoint.Parse(server)] };

    private static string[] Warnings(Conversion conversion) => [.. conversion.Plan.Warnings.Select(one => one.Code)];

    private static FakeConversionHost Second(params NetworkUserRow[] users) =>
        WithBridge(Chosen).WithMeshNetwork(Chosen, users);

    private static NetworkUserRow Other(string name, string address) => new("there", name, address, false, []);

    private static FakeConversionHost WithOptions(params string[] options) =>
        WithBridge(Chosen, bridge => bridge with { Options = Pairs(options) });

    private static FakeConversionHost DualStack() => WithBridge(
        Chosen, bridge =>
            bridge with { EnablesIpv6 = true, Pools = bridge.Pools.Add(new("fd00:9::/64", "", "", None)) });

    private static FakeConversionHost Taken(FakeConversionHost host, string holder, bool isLocal = false)
    {
        host.Mesh = host.Mesh with { Subnets = [new(isLocal ? "here" : "there", "10.9.0.0/16", holder, isLocal)] };
        return host;
    }

    private static HostContainer InProject(HostContainer container, string project) => container with
    {
        Labels = Pairs(
            $"com.docker.compose.project={project}",
            "com.docker.compose.service=db",
            "com.docker.compose.project.config_files=a.yml"),
    };
}
