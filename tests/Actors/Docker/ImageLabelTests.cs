using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.Tests.Support;
using MeshNet.Protocol.Containers;
using LabelMap = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace MeshNet.Actors.Tests.Docker;

/// <summary>Which labels MeshNet obeys, if a container has them from its image or misspelt.</summary>
public sealed class ImageLabelTests
{
    private static readonly NetworkRecord Demo = Mesh.Network(Mesh.Net(7), "demo").Record;

    [Theory]
    [InlineData("meshnet.ingress", "80")]
    [InlineData("meshnet.publish", "80:80")]
    [InlineData("meshnet.network", "demo")]
    [InlineData("meshnet.service", "db")]
    [InlineData("meshnet.alias", "db")]
    [InlineData("meshnet.aliases", "db")]
    [InlineData("meshnet.vip", "db")]
    [InlineData("meshnet.ip", "10.0.0.9")]
    public void A_label_that_opens_something_counts_only_if_the_operator_gave_it_or_trusts_the_image(
        string key, string value)
    {
        LabelMap image = Mesh.Labels((key, value));
        LabelMap inherited = EffectiveLabels.Of(image, image);

        Assert.DoesNotContain(key, inherited.Keys);
        Assert.Contains(key, Ignored(inherited, Demo), StringComparison.Ordinal);
        Assert.Contains("no longer has", Ignored(EffectiveLabels.Of(image, null), Demo), StringComparison.Ordinal);
        Assert.Equal("", Ignored(EffectiveLabels.Of(image.Add("meshnet.trust-image", "false"), image), Demo));
        Assert.Equal(value, EffectiveLabels.Of(image, Mesh.Labels())[key]);
        Assert.Equal($"{value},", EffectiveLabels.Of(image.SetItem(key, $"{value},"), image)[key]);
        Assert.Equal(value, EffectiveLabels.Of(image.Add("meshnet.trust-image", "true"), image)[key]);
    }

    [Fact]
    public void An_image_cannot_trust_itself()
    {
        LabelMap image = Mesh.Labels(("meshnet.trust-image", "true"), ("meshnet.ingress", "80"));

        Assert.DoesNotContain("meshnet.ingress", EffectiveLabels.Of(image, image).Keys);
        Assert.Contains("meshnet.ingress", EffectiveLabels.Of(image.SetItem("meshnet.trust-image", "yes"), image).Keys);
    }

    [Theory]
    [InlineData("0.0.0.0/0", "none", "none", true)]
    [InlineData("internet tcp/443", "internet", "internet tcp/443", false)]
    [InlineData("internet tcp/443", "internet@cloud", "internet@cloud tcp/443", true)]
    [InlineData("internet", null, "internet", false)]
    [InlineData("internet tcp/443, 10.0.0.0/8@home", null, "internet tcp/443", true)]
    public void An_images_egress_list_only_narrows(string label, string? option, string effective, bool isReported)
    {
        LabelMap image = Mesh.Labels(("meshnet.egress", label));
        LabelMap labels = EffectiveLabels.Of(image, image);
        NetworkRecord network = option is null ? Demo : Demo with { Options = Mesh.Labels(("egress", option)) };
        LocalContainer container = new("", "app", [], [network])
        {
            Labels = AccessLabels.Of(labels),
            NetworkLists = option is null ? [] : [("demo", EgressList.Parse(option))],
        };

        Assert.Equal(effective, $"{container.Egress}");
        Assert.Equal(isReported, Ignored(labels, network).Length > 0);
    }

    [Fact]
    public void An_images_policy_closes_an_open_network_and_does_not_open_a_closed_one()
    {
        LabelMap image = Mesh.Labels(("meshnet.allow", "80"));
        LabelMap labels = EffectiveLabels.Of(image, image);

        Assert.Single(EffectiveLabels.PolicyOf(labels, Demo)!.Value);
        Assert.Null(EffectiveLabels.PolicyOf(labels, Demo with { Options = Mesh.Labels(("icc", "false")) }));
        Assert.Null(EffectiveLabels.PolicyOf(labels, Demo with { Labels = Mesh.Labels(("meshnet.alow", "80")) }));
    }

    [Fact]
    public void An_image_alone_gets_no_route_from_a_proxy_and_keeps_its_authentication_beside_the_operators_route()
    {
        LabelMap image = Mesh.Labels(("traefik.http.routers.a.middlewares", "auth"), ("caddy_0", "bank.example"));

        Assert.Equal(["traefik.enable=false"], Replicated(EffectiveLabels.Of(image, image)));
        Assert.Equal(
            ["traefik.enable=true", "traefik.http.routers.a.middlewares=auth"],
            Replicated(EffectiveLabels.Of(image.Add("traefik.enable", "true"), image)));
    }

    [Fact]
    public void A_proxy_that_would_lack_a_label_gets_none()
    {
        string users = new('x', LabelSelection.BytesMax);
        LabelMap labels = Mesh.Labels(("caddy", "a.example"), ("caddy.basic_auth", users), ("traefik.enable", "true"));

        Assert.Equal(["traefik.enable=true"], Replicated(labels));
        Assert.Equal(["traefik.enable=false"], Replicated(labels.Add("traefik.users", users)));
    }

    [Theory]
    [InlineData("meshnet.egres", "meshnet.egress", "none")]
    [InlineData("Meshnet.Egress", "meshnet.egress", "none")]
    [InlineData("meshnet_egress", "meshnet.egress", "none")]
    [InlineData("meshnet.egress: none", "meshnet.egress", "none")]
    [InlineData("meshnet.egress-list", "meshnet.egress", "none")]
    [InlineData("mesnet.allow", "meshnet.allow", "")]
    [InlineData("com.meshnet.allow", "meshnet.allow", "")]
    public void A_misspelt_restriction_allows_nothing_and_is_a_problem(string key, string meant, string closed)
    {
        LabelMap labels = EffectiveLabels.Of(Mesh.Labels((key, "internet")), Mesh.Labels());

        Assert.Equal(closed, labels[meant]);
        Problem problem = Assert.Single(LabelChecks.Of(With(labels), isOnMesh: true, null));
        Assert.Contains($"the label {key} is not known, so the container", problem.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("meshnet.ingress")]
    [InlineData("meshnet.ingres")]
    [InlineData("meshnet.alias")]
    [InlineData("egress")]
    public void Other_labels_restrict_nothing(string key) =>
        Assert.Equal([key], EffectiveLabels.Of(Mesh.Labels((key, "80")), Mesh.Labels()).Keys);

    [Fact]
    public async Task An_image_is_read_once_and_remembered_while_a_container_uses_it()
    {
        FakeStore store = new();
        LabelMap labels = Mesh.Labels(("meshnet.ingress", "80"));
        await new ImageLabels(store, Assert.Fail).OfAsync("a", "image", labels, () => Read(Mesh.Labels()));

        ImageLabels restarted = new(store, Assert.Fail);
        Assert.Equal(labels, await restarted.OfAsync("a", "image", labels, () => Read(null)));
        restarted.KeepOnly([]);
        Assert.NotEmpty(store.Read("image-labels"));
        restarted.KeepOnly([]);
        Assert.Empty(store.Read("image-labels"));

        static Task<LabelMap?> Read(LabelMap? image) => Task.FromResult(image);
    }

    private static EngineContainerDetails With(LabelMap labels) => Mesh.Details('a', "app") with { Labels = labels };

    private static string Ignored(LabelMap labels, NetworkRecord network) =>
        LabelChecks.FindIgnored(With(labels), [network])?.Message ?? "";

    private static IEnumerable<string> Replicated(LabelMap labels) =>
        LabelSelection.Of(labels, ["traefik.", "caddy"]).Replicated.Decode().Select(one => $"{one.Key}={one.Value}");
}
