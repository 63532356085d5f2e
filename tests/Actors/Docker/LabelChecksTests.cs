using MeshNet.Actors.Docker.Labels;

namespace MeshNet.Actors.Tests.Docker;

public sealed class LabelChecksTests
{
    [Theory]
    [InlineData("meshnet_ingress", "80", "did you mean the label meshnet.ingress?")]
    [InlineData("meshnet.watch", "ture", "neither true nor false")]
    [InlineData("meshnet.ingress", "8080:80 8443:80", "invalid entry")]
    [InlineData("meshnet.allow", "from:web tcp/80, 443", "opens 443 only to the sender before it")]
    public void A_label_that_misses_its_aim_is_a_problem(string key, string value, string text) =>
        Says(text, LabelChecks.Of(With(key, value), isOnMesh: true, null));

    [Theory]
    [InlineData("meshnet.allow", "tcp/80,443")]
    [InlineData("meshnet.allow", "from:web tcp/80, from:* 443")]
    [InlineData("meshnet.allow", "from:web tcp/80,443")]
    [InlineData("traefik.enable", "true")]
    public void Others_are_none(string key, string value) =>
        Assert.Empty(LabelChecks.Of(With(key, value), isOnMesh: true, null));

    [Theory]
    [InlineData("meshnet.allow")]
    [InlineData("meshnet.egress")]
    [InlineData("meshnet.ingress")]
    [InlineData("meshnet.watch")]
    public void A_label_in_the_wrong_place_is_a_problem(string key)
    {
        ImmutableSortedDictionary<string, string> none = Mesh.Labels();
        Says("stack of container vpn", LabelChecks.Of(With(key, "1"), isOnMesh: false, "vpn"));
        Says("network", LabelChecks.Of(With(key, "1") with { NetworkMode = "host" }, isOnMesh: false, null));
        Says("environment variable", LabelChecks.Of(With("a", "") with { VariableNames = [key] }, true, null));
        Says("not read there", LabelChecks.OfNetwork(
            new("shop", 1, new(0, 24), 1, 1, 0, false, true, Labels: Mesh.Labels((key, "1")), Options: none)));
    }

    [Fact]
    public void A_container_without_a_mesh_network_is_told_to_connect_to_one() =>
        Says("connect it to one", LabelChecks.Of(With(EngineNames.AllowLabel, "80"), isOnMesh: false, null));

    private static EngineContainerDetails With(string key, string value) =>
        Mesh.Details('a', "app") with { Labels = Mesh.Labels((key, value)), NetworkMode = "bridge" };

    private static void Says(string text, IEnumerable<Problem> problems) =>
        Assert.Contains(text, $"{Assert.Single(problems)}", StringComparison.Ordinal);
}
