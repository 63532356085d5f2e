using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Actors.Tests.GatewayBridge;

public sealed class UnlistedPortsTests
{
    [Theory]
    [InlineData("8080", "a=b", null)]
    [InlineData("", "a=b", "random-port-unlisted")]
    [InlineData("8000-8009", "a=b", "random-port-unlisted")]
    [InlineData("8080", "traefik.http.routers.a.rule=x", "traefik-port-unlisted")]
    [InlineData("8080", "traefik.enable=true traefik.tcp.services.a.loadBalancer.server.port=80", null)]
    [InlineData("8080", "traefik.enable=False", null)]
    public void A_notice_appears_only_where_somebody_needs_dockers_list(string hostPort, string labels, string? code)
    {
        ImmutableSortedDictionary<string, string> read =
            labels.Split(' ').ToImmutableSortedDictionary(one => one.Split('=')[0], one => one.Split('=')[1]);
        EnginePort port = new(ContainerPort: "80/tcp", HostAddress: "", HostPort: hostPort);
        EngineContainerDetails web = new("", "web", 1, EndpointHealth.None, "", "", "", read, [port], []);

        Assert.Equal(code, UnlistedPorts.NoticesOf(web, "yard").SingleOrDefault()?.Type.Code);
        Assert.Empty(UnlistedPorts.NoticesOf(web with { ListsPorts = true }, "yard"));
    }
}
