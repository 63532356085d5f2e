using MeshNet.Daemon.Control;
using static MeshNet.Node.Tests.DockerApi.TestMesh;

namespace MeshNet.Node.Tests.Api;

public sealed class RowsTests
{
    [Theory]
    [InlineData("unique", EndpointKind.Replica, "web")]
    [InlineData("shared", EndpointKind.Replica, "app web")]
    [InlineData("shared", EndpointKind.Host, "")]
    public void An_endpoint_s_services_are_its_aliases_and_a_shared_name_unless_it_is_a_host_s(string names, EndpointKind kind, string services)
    {
        EndpointView endpoint = Endpoint('a', "app");
        MeshView view = View([new(endpoint.Id, endpoint.Owner, endpoint.Record with { Kind = kind, Aliases = ["web"] })]);
        NetworkView network = view.Networks[new(1)];
        network = network with { Record = network.Record with { Options = network.Record.Options.Add("names", names) } };

        Assert.Equal(services, string.Join(' ', Assert.Single(Rows.Endpoints(view with { Networks = view.Networks.SetItem(network.Id, network) })).Services));
    }
}
