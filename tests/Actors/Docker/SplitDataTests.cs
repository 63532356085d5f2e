using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Describe;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Health;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>One Compose service with a volume on each of several hosts.</summary>
public sealed class SplitDataTests : EngineTestKit
{
    private static readonly NetworkId Front = Mesh.Net(7);
    private static readonly NetworkId Back = Mesh.Net(8);
    private static readonly string EngineFront = Mesh.EngineId('a');

    public SplitDataTests()
    {
        Engine.Networks.Add(Mesh.Engine(EngineFront, "front", Front));
        MeshView view = Mesh.Empty.With(Mesh.Network(Front, "front")).With(Mesh.Network(Back, "back"));
        View = view.Bound(EngineFront, Front) with
        {
            Nodes = view.Nodes.Add(Mesh.Other, view.Nodes[Mesh.Self] with { Name = "node2" }),
        };
        Start(new() { LabelPrefixes = [] });
    }

    private string[] Splits =>
    [
        .. from problem in ProblemBoard.Of(Sys).Reported
           where problem.Type == ContainerProblems.DataSplit
           select $"{problem}",
    ];

    [Theory]
    [InlineData("/local", "other", "", "shop/db")]
    [InlineData("/local", "meshnet.separate-data", "false", "shop/db")]
    [InlineData("/local", "meshnet.separate-data", "true", null)]
    [InlineData("/local", "com.docker.compose.oneoff", "True", null)]
    [InlineData("/shared", "other", "", null)]
    public void A_host_marks_a_service_with_local_data(string mount, string label, string value, string? mark)
    {
        Engine.Details[Mesh.EngineId('c')] = Mesh.Details('c', "shop-db-1") with
        {
            Endpoints = [new(EngineFront, Mesh.EngineId('e'), [])],
            Labels = Mesh.Labels(
                ("com.docker.compose.project", "shop"), ("com.docker.compose.service", "db"), (label, value)),
            WritableMounts = [new("/srv/db", mount)],
        };

        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Mesh.EngineId('c')));

        ContainerLabels replicated = Assert.Single(Questions<DescribeEndpoint>()).Labels;
        Assert.Equal(mark, replicated.Decode().GetValueOrDefault(ContainerLabels.LocalData));
        Assert.Equal("shop", replicated.Find("com.docker.compose.project"));
        Assert.Empty(ProblemBoard.Of(Sys).Reported);
    }

    [Fact]
    public void A_service_has_one_problem_while_two_hosts_of_a_network_have_its_data()
    {
        Put(Front, '1', Mesh.Self, "shop/db");
        Put(Front, '2', Mesh.Self, "shop/db");
        Put(Front, '3', Mesh.Other, "blog/db");
        Put(Back, '4', Mesh.Other, "shop/db");
        Assert.Empty(Splits);

        Put(Front, '5', Mesh.Other, "shop/db");
        Put(Back, '6', Mesh.Self, "shop/db");
        Assert.Contains("shop/db has separate data on each of node1, node2.", Assert.Single(Splits));

        View = View.Without(Back);
        Assert.Single(Splits);

        Put(Front, '5', Mesh.Other, "shop/db", isDead: true);
        Assert.Single(Splits);

        View = View.Without(Front);
        Assert.Empty(Splits);
    }

    [Fact]
    public void A_restored_host_and_its_former_id_are_one_copy()
    {
        Put(Front, '1', Mesh.Self, "shop/db");
        Put(Front, '2', Mesh.Other, "shop/db", isDead: true);
        Assert.Single(Splits);

        AttributesRecord restored = new(Mesh.NoText.Add(RejoinedHosts.InPlace, $"{Mesh.Other}"));
        View = View with { Attributes = View.Attributes.SetItem(Mesh.Self, restored) };

        Assert.Empty(Splits);
    }

    [Fact]
    public void The_label_needs_no_mesh_network_but_a_valid_value()
    {
        EngineContainerDetails container = Mesh.Details('c', "cache");
        EngineContainerDetails valid = container with { Labels = Mesh.Labels(("meshnet.separate-data", "yes")) };
        EngineContainerDetails invalid = container with { Labels = Mesh.Labels(("meshnet.separate-data", "ture")) };

        Assert.Null(LabelRequest.Read("bridge", valid.Labels));
        Assert.Empty(LabelChecks.Of(valid, isOnMesh: false, stackOwner: "vpn"));
        Assert.Contains("neither true nor false", Assert.Single(LabelChecks.Of(invalid, true, null)).Message);
    }

    private void Put(NetworkId id, char digit, NodeId host, string service, bool isDead = false)
    {
        EndpointRecord record = new($"c{digit}", 1, digit, MacAddress.Zero, 1, 1, "", [], EndpointHealth.None)
        {
            Labels = default(ContainerLabels).With(ContainerLabels.LocalData, service),
        };
        EndpointView endpoint = new(EndpointId.Parse(Mesh.EngineId(digit)), host, record) { IsOnDeadHost = isDead };
        View = View.With(View.Networks[id] with { Endpoints = View.Networks[id].Endpoints.Put(endpoint) });
    }
}
