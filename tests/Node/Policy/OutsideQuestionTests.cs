using MeshNet.Contracts;
using MeshNet.Features.Policy;
using MeshNet.Node.Tests.DockerApi;

namespace MeshNet.Node.Tests.Policy;

public sealed class OutsideQuestionTests
{
    private const string Mappings = "0.0.0.0 8443/tcp 80,127.0.0.1 15432/tcp 5432";

    [Theory]
    [InlineData(Mappings, "80", true, "web has published port 8443:80/tcp")]
    [InlineData(Mappings, "8443", false, "to that port of web, which has published port 8443:80/tcp")]
    [InlineData(Mappings, "5432", false, "to that port of web, which has published port 8443:80/tcp")]
    [InlineData("192.0.2.1 8443/tcp 80", "80", true, "web has published port 8443:80/tcp")]
    [InlineData("[2001:db8::1] 8443/tcp 80", "80", false, "only at an address of the other IP version")]
    [InlineData("", "80", true, "published port 15432/tcp")]
    public void An_outsider_reaches_only_the_ports_that_a_mapping_leads_to(
        string mappings, string port, bool isAllowed, string reason)
    {
        EndpointView web = TestMesh.Endpoint('a', "web");
        ContainerLabels labels = web.Record.Labels
            .With(ContainerLabels.Published, "8443/tcp,15432/tcp")
            .With(ContainerLabels.Mappings, mappings);
        MeshView view = TestMesh.View([new(web.Id, web.Owner, web.Record with { Labels = labels })]);

        PolicyAnswer answer = OutsideQuestion.Answer(view, IPAddress.Parse("198.51.100.7"), "web", port);

        Assert.Equal(isAllowed, answer.Allowed);
        Assert.EndsWith(reason, answer.Reason, StringComparison.Ordinal);
    }
}
