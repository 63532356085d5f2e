using MeshNet.Protocol.Dns;
using static MeshNet.Protocol.Tests.Dns.MeshViews;

namespace MeshNet.Protocol.Tests.Dns;

/// <summary>A name on both a mesh network and one of Docker's resolves as with two bridges.</summary>
public sealed class LocalNamesTests
{
    [Theory]
    [InlineData("alpha", false, false, 0, false, true)]
    [InlineData("zulu", false, false, 0, false, false)]
    [InlineData("alpha", true, false, 0, false, false)]
    [InlineData("zulu", false, false, 0, true, true)]
    [InlineData("zulu", false, true, 0, false, true)]
    [InlineData("zulu", true, false, 1, false, true)]
    [InlineData("alpha", false, true, -1, false, false)]
    public void The_network_that_docker_searches_first_wins(string bridge, bool isInternal, bool isDualStack, int priority, bool isMeshInternal, bool isLocal)
    {
        NameTable table = Table(new() { LocalNetworks = [new(bridge, isInternal, isDualStack, priority)] }, LocalNames.Empty.With("DB", bridge), isMeshInternal);

        Assert.Equal(isLocal ? NameAnswerKind.Unknown : NameAnswerKind.Addresses, KindOf(table, "db"));
        Assert.Equal(NameAnswerKind.Addresses, KindOf(table, "db.mesh"));
    }

    [Fact]
    public void A_name_stays_local_until_its_last_container_has_gone()
    {
        ContainerDns container = new() { LocalNetworks = [new("alpha", false, false, 0)] };
        LocalNames one = LocalNames.Empty.With("db", "alpha").With("db", "alpha").With("db", "another").Without("db", "alpha");

        Assert.Equal(NameAnswerKind.Unknown, KindOf(Table(container, one), "db"));
        Assert.Equal(NameAnswerKind.Addresses, KindOf(Table(container, one.Without("db", "alpha")), "db"));
    }

    [Fact]
    public void Only_names_that_some_local_network_has_wait_for_the_engine()
    {
        NameTable table = Table(ContainerDns.Pending, LocalNames.Empty.With("db", "alpha"));

        Assert.True(table.IsUndecided("db"));
        Assert.False(table.IsUndecided("web"));
    }

    private static NameAnswerKind KindOf(NameTable table, string name) => table.Find(new DnsQuestion(name, DnsType.A, DnsClass.Internet)).Kind;

    private static NameTable Table(ContainerDns container, LocalNames names, bool isInternal = false) =>
        new([new NetworkNames(Network(1, "mesh", "10.0.0.0/24", isInternal, Endpoint(1, "db", "10.0.0.5")))], container: container, localNames: names);
}
