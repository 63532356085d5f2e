using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Health;
using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>What a host tells the mesh about a container's service.</summary>
public sealed class ServiceLabelsTests : EngineTestKit
{
    private static readonly NetworkId Front = Mesh.Net(7);
    private static readonly string EngineFront = Mesh.EngineId('a');

    public ServiceLabelsTests()
    {
        Engine.Networks.Add(Mesh.Engine(EngineFront, "front", Front));
        View = Mesh.Empty.With(Mesh.Network(Front, "front")).Bound(EngineFront, Front);
        Start(new() { LabelPrefixes = [] });
    }

    [Theory]
    [InlineData("/local", "other", "", "shop/db")]
    [InlineData("/local", "meshnet.separate-data", "false", "shop/db")]
    [InlineData("/local", "meshnet.separate-data", "true", null)]
    [InlineData("/local", "com.docker.compose.oneoff", "True", null)]
    [InlineData("/shared", "other", "", null)]
    public void A_host_marks_a_service_with_local_data(string mount, string label, string value, string? mark)
    {
        ContainerLabels replicated = Describe(mount, label, value).Labels;

        Assert.Equal(mark, replicated.Decode().GetValueOrDefault(ContainerLabels.LocalData));
        Assert.Equal("shop", replicated.Find("com.docker.compose.project"));
        Assert.Empty(ProblemBoard.Of(Sys).Reported);
    }

    [Theory]
    [InlineData("other", "", "db", null)]
    [InlineData("meshnet.service", "Api, db", null, "api,db")]
    [InlineData("meshnet.service", "api", "db", "api")]
    public void Only_the_label_joins_a_service_with_other_projects(
        string label, string value, string? projectOnly, string? joins)
    {
        ContainerLabels replicated = Describe("/local", label, value).Labels;

        Assert.Equal(projectOnly, replicated.Find(ContainerLabels.ProjectOnly));
        Assert.Equal(joins, replicated.Find(ContainerLabels.Joins));
    }

    [Fact]
    public void A_job_has_its_services_name_as_a_sender()
    {
        DescribeEndpoint job = Describe("/local", "com.docker.compose.oneoff", "True");

        Assert.True(job.IsJob);
        Assert.Contains("db", job.Aliases);
    }

    [Theory]
    [InlineData("project=shop service=db version=5", "project=shop service=db version=5", false)]
    [InlineData("project=shop service=db oneoff=False", "project=shop service=db oneoff=False", false)]
    [InlineData("project=shop service=db oneoff=False", "project=shop service=db", true)]
    [InlineData("project=shop service=db", "", true)]
    [InlineData("project=shop service=db", null, false)]
    [InlineData("project=shop service=db oneoff=False", null, true)]
    public void An_images_labels_make_no_Compose_service(string labels, string? image, bool isService)
    {
        ImmutableSortedDictionary<string, string> effective =
            EffectiveLabels.Of(Parse(labels), image is null ? null : Parse(image));

        Assert.True(EffectiveLabels.NeedImage(Parse(labels)));
        Assert.Equal(isService, effective.ContainsKey(ContainerLabels.ComposeProject));

        static ImmutableSortedDictionary<string, string> Parse(string text) => text
            .Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(pair => pair.Split('='))
            .ToImmutableSortedDictionary(pair => $"com.docker.compose.{pair[0]}", pair => pair[1]);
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

    private DescribeEndpoint Describe(string mount, string label, string value)
    {
        Engine.Details[Mesh.EngineId('c')] = Mesh.Details('c', "shop-db-1") with
        {
            Endpoints = [new(EngineFront, Mesh.EngineId('e'), [])],
            Labels = Mesh.Labels(
                ("com.docker.compose.project", "shop"), ("com.docker.compose.service", "db"), (label, value)),
            WritableMounts = [new("/srv/db", mount)],
        };
        Do(() => Engine.Emit(EngineEventKind.ContainerStarted, containerId: Mesh.EngineId('c')));
        return Assert.Single(Questions<DescribeEndpoint>());
    }
}
