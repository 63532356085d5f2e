using MeshNet.Protocol.Policy;
using MeshNet.Protocol.Tests.Dns;

namespace MeshNet.Protocol.Tests.Policy;

public sealed class NetworkPolicyTests
{
    private static readonly EndpointView Web1 = MeshViews.Endpoint(1, "web1", "10.0.0.1", aliases: ["web"]);
    private static readonly EndpointView Web2 = MeshViews.Endpoint(2, "web2", "10.0.0.2", health: EndpointHealth.Unhealthy, aliases: ["Web"]);
    private static readonly EndpointView Other = MeshViews.Endpoint(3, "other", "10.0.0.3");

    [Fact]
    public void A_container_without_a_label_is_open_unless_the_network_is_closed()
    {
        Assert.Null(Of(isClosed: false, Other).Of(Other));
        Assert.Empty(Of(isClosed: true, Other).Of(Other)!.Value);
        Assert.Empty(Of(isClosed: true).Of(null)!.Value);
    }

    /// <summary>Also those that a resolver leaves out at the moment: an unhealthy client is still that client.</summary>
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_label_closes_its_container_to_all_but_those_whom_it_names(bool isClosed)
    {
        EndpointView database = Database(new AllowRule("web", "tcp", 5432), new AllowRule("other", "", 0), new AllowRule("", "udp", 53), new AllowRule("later", "", 0));
        NetworkPolicy policy = Of(isClosed, Web1, Web2, Other, database);
        Assert.Equal(
            [new(MacAddress.Zero, "udp", 53), new(Web1.Record.Mac, "tcp", 5432), new(Web2.Record.Mac, "tcp", 5432), new(Other.Record.Mac, "", 0)],
            policy.Of(database)!.Value.AsEnumerable());
        Assert.Equal("from:web tcp/5432", policy.RuleFor(Web2, database, "tcp", 5432)?.ToString());
        Assert.Equal("from:other", policy.RuleFor(Other, database, "tcp", 5432)?.ToString());
        Assert.Equal("from:* udp/53", policy.RuleFor(Web1, database, "udp", 53)?.ToString());
        Assert.Null(policy.RuleFor(Web1, database, "tcp", 80));
    }

    [Fact]
    public void Whoever_lets_in_everybody_is_open()
    {
        EndpointView open = Database(new AllowRule("web", "tcp", 5432), AllowRule.Everything);
        Assert.Null(Of(isClosed: true, open).Of(open));
    }

    [Fact]
    public void Watching_opens_nothing_and_gives_no_rules_to_other_containers()
    {
        ContainerLabels labels = ContainerLabels.Of(Web1.Record.Labels.Decode().Add(WatchLabel.Name, "true"));
        EndpointView watched = Web1 with { Record = Web1.Record with { Labels = labels } };
        OverlayLink link = new(watched.Id, watched.Address, watched.Mac);

        OverlayLink closed = Of(isClosed: true, watched).Apply(link, watched);

        Assert.True(closed.IsWatched);
        Assert.Empty(closed.AllowEntries!.Value);
        Assert.Equal(link, Of(isClosed: false, watched, Other).Apply(link, Other));
    }

    private static EndpointView Database(params ImmutableArray<AllowRule> rules)
    {
        EndpointView endpoint = MeshViews.Endpoint(9, "db", "10.0.0.9");
        return endpoint with { Record = endpoint.Record with { Allow = rules } };
    }

    private static NetworkPolicy Of(bool isClosed, params EndpointView[] endpoints)
    {
        NetworkView network = MeshViews.Network(1, "demo", "10.0.0.0/24", endpoints);
        return new(isClosed ? network with { Record = network.Record with { Options = network.Record.Options.Add("icc", "false") } } : network);
    }
}
