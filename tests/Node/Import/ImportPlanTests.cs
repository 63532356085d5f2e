using MeshNet.Docker.Import;

namespace MeshNet.Node.Tests.Import;

public sealed class ImportPlanTests
{
    private static readonly ImmutableSortedDictionary<string, string> None = ImmutableSortedDictionary<string, string>.Empty;

    private static readonly EngineNetwork Demo = new(
        "3cy4vcgiin5g", "demo", "overlay", "default", Internal: true, ["10.0.9.0/24"], ["10.0.9.1"], None, None, None, [])
    {
        Attachable = true,
        Scope = "swarm",
    };

    [Fact]
    public void The_new_network_is_as_the_old_one_and_gets_its_containers()
    {
        EngineNetwork network = Demo with
        {
            Options = None.Add("com.docker.network.driver.mtu", "1400").Add("com.docker.network.driver.overlay.vxlanid_list", "4097"),
            Labels = None.Add("team", "the shop's"),
            EnablesIpv6 = true,
        };

        ImportPlan plan = ImportPlan.ToConnect(
            new(network, [Container("web") with { Aliases = ["www", "shop"] }, Container("db")]), "demo-mesh", "10.9.0.0/16", exists: false);

        Assert.Equal(
            [
                "docker network create -d meshnet --ipam-driver meshnet --internal --ipv6 --subnet 10.9.0.0/16 "
                    + @"-o com.docker.network.driver.mtu=1400 --label team=the\ shop\'s demo-mesh",
                "docker network connect --alias www --alias shop demo-mesh web",
                "docker network connect demo-mesh db",
            ],
            plan.Steps.Select(step => step.Command));
        Assert.Empty(plan.Remarks);
    }

    [Fact]
    public void What_is_done_already_is_not_done_again()
    {
        OldOverlay old = new(Demo, [Container("web") with { Moved = true }, Container("db")]);
        Assert.Equal(["docker network connect demo-mesh db"], ImportPlan.ToConnect(old, "demo-mesh", "", exists: true).Steps.Select(step => step.Command));
    }

    [Fact]
    public void What_does_not_come_along_is_named()
    {
        EngineNetwork network = Demo with
        {
            Subnets = ["10.8.0.0/16"],
            Auxiliary = [KeyValuePair.Create("printer", "10.8.0.200")],
            Options = None.Add("encrypted", "").Add("strange", "1"),
            Labels = None.Add("com.docker.stack.namespace", "shop"),
        };

        ImportPlan plan = ImportPlan.ToConnect(
            new(network, [Container("db") with { RequestedAddress = "10.8.0.7" }, Container("api.1.x") with { Service = "api" }, Container("api.2.y") with { Service = "api" }]),
            "demo-mesh",
            "",
            exists: false);

        string[] matters = ["option strange=1", "label com.docker.stack.namespace", "10.8.0.200, which was reserved for printer", "10.8.0.0/16", "10.8.0.7 of container db", "service api"];
        Assert.Equal(matters.Length, plan.Remarks.Length);
        Assert.All(matters.Zip(plan.Remarks), pair => Assert.Contains(pair.First, pair.Second, StringComparison.Ordinal));
        Assert.DoesNotContain("stack", plan.Steps[0].Command, StringComparison.Ordinal);
        Assert.Contains("-o encrypted", plan.Steps[0].Command, StringComparison.Ordinal);
        Assert.Equal("docker network connect demo-mesh db", plan.Steps[^1].Command);
    }

    [Fact]
    public void A_network_of_the_mesh_keeps_all_its_options_under_another_name()
    {
        OldOverlay old = new(Demo with { Name = "demo-mesh", Driver = "meshnet", Options = None.Add("multicast", "true") }, [Container("db")]);
        ImportPlan plan = ImportPlan.ToConnect(old, ImportSource.Mesh.NewName("demo-mesh"), "", exists: false);
        Assert.Equal(
            ["docker network create -d meshnet --ipam-driver meshnet --internal -o multicast=true demo", "docker network connect demo db"],
            plan.Steps.Select(step => step.Command));
        Assert.Empty(plan.Remarks);
    }

    [Fact]
    public void Only_what_is_on_the_new_network_leaves_the_old_one()
    {
        ImportPlan plan = ImportPlan.ToDisconnect(
            new(Demo, [Container("web") with { Moved = true }, Container("db"), Container("api.1.x") with { Service = "api" }]), "demo-mesh");

        Assert.Equal("docker network disconnect demo web", Assert.Single(plan.Steps).Command);
        Assert.Equal(2, plan.Remarks.Length);
        Assert.Contains("container db is not on demo-mesh yet", plan.Remarks[0], StringComparison.Ordinal);
    }

    private static OldContainer Container(string name) => new(name, "", [], "", Moved: false);
}
