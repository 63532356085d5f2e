using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Tests.Docker;

public sealed class LabelTests
{
    [Fact]
    public void A_container_without_the_label_asks_for_nothing() =>
        Assert.Null(LabelRequest.Read("none", Mesh.Labels(("team", "blue"))));

    [Fact]
    public void A_service_alone_is_no_wish_to_join() =>
        Assert.Null(LabelRequest.Read("demo", Mesh.Labels(("meshnet.service", "shop"))));

    [Fact]
    public void The_labels_give_network_address_and_aliases()
    {
        LabelRequest? request = LabelRequest.Read(
            "none", Mesh.Labels(("meshnet.network", "demo"), ("meshnet.ip", "10.50.0.9"), ("meshnet.aliases", "www, shop,")));
        Assert.NotNull(request);
        Assert.Equal(("demo", IPAddress.Parse("10.50.0.9"), ""), (request.NetworkName, Assert.Single(request.Addresses), request.Error));
        Assert.Equal(["www", "shop"], request.Aliases.AsEnumerable());
    }

    [Theory]
    [InlineData("www shop")]
    [InlineData("[www, shop]")]
    [InlineData("[\"www\",\"shop\"]")]
    [InlineData("www;shop")]
    public void Aliases_and_ports_are_read_as_people_type_them(string aliases)
    {
        LabelRequest request = LabelRequest.Read("none", Mesh.Labels(("meshnet.network", "demo"), ("meshnet.alias", aliases), ("meshnet.publish", "53:53/UDP")))!;
        Assert.Equal(["www", "shop"], request.Aliases.AsEnumerable());
        Assert.Equal("53/udp", Assert.Single(request.Ports).ContainerPort);
    }

    [Theory]
    [InlineData("none", "demo", "10.50.0.09", "leading zeros")]
    [InlineData("host", "demo", "10.50.0.9", "use --network none or a network")]
    [InlineData("container:0123", "demo", "10.50.0.9", "use --network none or a network")]
    [InlineData("none", "demo", "10.50.0.9,10.50.0.10", "at most one entry for each network")]
    [InlineData("none", " ", "10.50.0.9", "is empty")]
    [InlineData("none", "demo", "10.50.0", "not an address that a container can have")]
    [InlineData("none", "demo", "fe80::1", "not an address that a container can have")]
    public void A_label_that_cannot_be_followed_is_said(string mode, string network, string address, string expected)
    {
        LabelRequest? request = LabelRequest.Read(mode, Mesh.Labels(("meshnet.network", network), ("meshnet.ip", address)));
        Assert.NotNull(request);
        Assert.Contains(expected, request.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void Several_networks_take_an_address_a_mac_and_ports_each()
    {
        LabelRequest? request = LabelRequest.Read("bridge", Mesh.Labels(
            ("meshnet.network", "demo, other,DEMO"),
            ("meshnet.ip", "10.60.0.9"),
            ("meshnet.mac", "02:42:ac:11:00:02"),
            ("meshnet.alias", "www"),
            ("meshnet.aliases", "shop"),
            ("meshnet.publish", "8080:80/tcp, 53:53/udp,127.0.0.1:81:81,90")));
        Assert.NotNull(request);
        Assert.Equal("", request.Error);
        Assert.Empty(request.Problems);
        Assert.Equal("demo other", string.Join(' ', request.Networks));
        Assert.Equal("www shop", string.Join(' ', request.Aliases));
        Assert.Equal("02:42:ac:11:00:02", Assert.Single(request.Macs).ToString());
        Assert.Equal(
            [
                new EnginePort("80/tcp", "", "8080"), new EnginePort("53/udp", "", "53"), new EnginePort("81/tcp", "127.0.0.1", "81"),
                new EnginePort("90/tcp", "", ""),
            ],
            request.Ports.AsEnumerable());
    }

    [Theory]
    [InlineData("meshnet.netwrk", "demo", "did you mean meshnet.network?")]
    [InlineData("Meshnet.Network", "demo", "did you mean meshnet.network?")]
    [InlineData("meshnet.ip", "10.50.0.9", "does nothing without meshnet.network")]
    public void A_label_of_ours_without_a_network_is_said(string label, string value, string expected)
    {
        LabelRequest? request = LabelRequest.Read("bridge", Mesh.Labels((label, value)));
        Assert.NotNull(request);
        Assert.Contains(expected, request.Error, StringComparison.Ordinal);
        Assert.Empty(request.EndpointsOf(Mesh.EngineId('c')));
    }

    [Theory]
    [InlineData("meshnet.alais", "www", "did you mean meshnet.alias?")]
    [InlineData("meshnet.port", "80:80", "is not known and does nothing")]
    [InlineData("meshnet.publish", "80:80:80:80", "write it like 8080:80/tcp")]
    [InlineData("meshnet.publish", "8000-8010:80", "write it like 8080:80/tcp")]
    [InlineData("meshnet.publish", "80:web", "write it like 8080:80/tcp")]
    [InlineData("meshnet.publish", "80:80/tcp/udp", "write it like 8080:80/tcp")]
    public void A_label_that_does_nothing_leaves_the_container_its_network(string label, string value, string expected)
    {
        LabelRequest? request = LabelRequest.Read("none", Mesh.Labels(("meshnet.network", "demo"), (label, value)));
        Assert.NotNull(request);
        Assert.Equal(("", "demo"), (request.Error, request.NetworkName));
        Assert.Contains(expected, Assert.Single(request.Problems), StringComparison.Ordinal);
    }

    [Fact]
    public void More_ports_than_can_be_published_are_a_problem()
    {
        string ports = string.Join(',', Enumerable.Range(8000, 65).Select(port => $"{port}:80"));
        LabelRequest? request = LabelRequest.Read("none", Mesh.Labels(("meshnet.network", "demo"), ("meshnet.publish", ports)));
        Assert.Equal(64, request!.Ports.Length);
        Assert.Contains("has 65 ports, of which the first 64 are published: use at most 64", Assert.Single(request.Problems), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("02:42:ac:11:00")]
    [InlineData("01:00:5e:00:00:01")]
    [InlineData("00:00:00:00:00:00")]
    public void A_mac_that_no_interface_can_have_is_said(string mac)
    {
        LabelRequest? request = LabelRequest.Read("none", Mesh.Labels(("meshnet.network", "demo"), ("meshnet.mac", mac)));
        Assert.Contains("not a unicast MAC address", request!.Error, StringComparison.Ordinal);
    }

    [Fact]
    public void An_endpoint_is_the_same_for_the_same_container_and_network_only()
    {
        EndpointId web = LabelEndpoint.Of(Mesh.EngineId('a'), "demo");
        Assert.Equal(web, LabelEndpoint.Of(Mesh.EngineId('a'), "demo"));
        // As every version has derived it: another id would end the endpoint of a container that runs.
        Assert.Equal(EndpointId.Parse("7d6a7b0838914f93ae943730bd77ce72"), LabelEndpoint.Of(Mesh.EngineId('a'), "Demo"));
        Assert.NotEqual(web, LabelEndpoint.Of(Mesh.EngineId('a'), "other"));
        Assert.NotEqual(web, LabelEndpoint.Of(Mesh.EngineId('b'), "demo"));
    }

    [Fact]
    public void Bindings_become_published_ports()
    {
        PublishedPorts published = PublishedPorts.Read([
            new EnginePort("80/tcp", "", "8080"), new EnginePort("53/udp", "127.0.0.1", "53"), new EnginePort("81/tcp", "0.0.0.0", "")]);
        Assert.Empty(published.Errors);
        Assert.Equal(
            [
                new PublishedPort("tcp", null, 8080, 80),
                new PublishedPort("udp", IPAddress.Loopback, 53, 53),
                new PublishedPort("tcp", null, 0, 81),
            ],
            published.Ports.AsEnumerable());
    }

    [Theory]
    [InlineData("", "", "80")]
    [InlineData("80/tcp", "", "8000-8010")]
    [InlineData("80/tcp", "nowhere", "80")]
    [InlineData("eighty", "", "80")]
    [InlineData("0/tcp", "", "80")]
    public void A_binding_that_cannot_be_published_is_said_and_the_others_stay(string port, string address, string host)
    {
        PublishedPorts published = PublishedPorts.Read([new EnginePort(port, address, host), new EnginePort("443/tcp", "", "443")]);
        Assert.Equal(443, Assert.Single(published.Ports).HostPort);
        Assert.Single(published.Errors);
    }
}
