using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Tests.Mesh;

namespace MeshNet.Protocol.Tests.Edges;

public sealed class EdgeServiceTests
{
    private readonly StateMachineCluster _cluster = new(3);

    public EdgeServiceTests()
    {
        _cluster.Ask<EdgeRecord>(0, Add("cloud", 1));
        _cluster.Pass(TimeSpan.FromSeconds(2));
    }

    [Fact]
    public void A_removal_wins_over_renewals_in_another_partition_and_outlives_its_author()
    {
        _cluster.CutBetween([0, 2], [1]);
        _cluster.Ask<EdgeRecord>(2, new RemoveEdge("cloud"));
        _cluster.Ask<EdgeRecord>(1, new RenewEdge("cloud"));
        _cluster.Ask<EdgeRecord>(1, new RenewEdge("cloud"));
        long leave = _cluster.Send(2, LeaveMesh.Instance);
        _cluster.Pass(TimeSpan.FromSeconds(10));
        Assert.IsType<Acknowledged>(_cluster.Answer(leave));
        _cluster.Stop(2);
        Assert.Equal("edge cloud", _cluster.Ask<KeyReport>(0, GetKeyReport.Instance).Unconfirmed.Single().Subject);

        _cluster.Heal();
        _cluster.Pass(TimeSpan.FromSeconds(20));

        Assert.All([0, 1], host => Assert.Empty(_cluster.Machine(host).View.Edges));
        Assert.Empty(_cluster.Ask<KeyReport>(0, GetKeyReport.Instance).Unconfirmed);
    }

    [Fact]
    public void A_removed_name_can_be_added_with_another_key()
    {
        _cluster.Ask<EdgeRecord>(1, new RemoveEdge("cloud"));
        _cluster.Ask<EdgeRecord>(1, Add("cloud", 2));
        _cluster.Pass(TimeSpan.FromSeconds(2));

        Assert.Equal(Key(2), Assert.Single(_cluster.Machine(2).View.Edges).Key);
    }

    [Theory]
    [InlineData("cloud", 2, RefusalCode.NameTaken)]
    [InlineData("twin", 1, RefusalCode.InUse)]
    [InlineData("", 2, RefusalCode.Invalid)]
    [InlineData("a\nb", 2, RefusalCode.Invalid)]
    [InlineData("hel", 2, RefusalCode.Invalid)]
    [InlineData("default", 2, RefusalCode.Invalid)]
    [InlineData("sixteen-letters1", 2, RefusalCode.Invalid)]
    public void A_bad_edge_is_refused(string name, byte number, RefusalCode code) =>
        Assert.Equal(code, _cluster.Ask<Refused>(1, Add(name, number)).Code);

    [Fact]
    public void A_renewal_keeps_the_numbers_of_the_hosts_that_stay()
    {
        MeshView view = _cluster.Machine(0).View;
        foreach ((int index, NodeId host) in _cluster.Nodes.Index())
        {
            AttributesRecord key = AttributesRecord.None.With(EdgeMembers.KeyAttribute, $"{Key((byte)index)}");
            view = view with { Attributes = view.Attributes.SetItem(host, key) };
        }

        EdgeRecord edge = view.Edges[0] with { Hosts = EdgeMembers.For([], view) };
        MeshView smaller = view with { Nodes = view.Nodes.Remove(edge.Hosts[0].Id) };
        EdgeRecord renewed = edge with { Hosts = EdgeMembers.For(edge.Hosts, smaller) };

        Assert.Equal([2, 3], renewed.Hosts.Select(host => (int)host.Number));
        Assert.Null(EdgeMembers.FindChange(edge, view));
        Assert.StartsWith("still admits", EdgeMembers.FindChange(edge, smaller), StringComparison.Ordinal);
        Assert.StartsWith("lacks", EdgeMembers.FindChange(renewed, view), StringComparison.Ordinal);
        Assert.NotEqual(EdgeAddresses.OfFile(edge), EdgeAddresses.OfFile(renewed));
    }

    private static WireGuardKey Key(byte number) => new([.. Enumerable.Repeat(number, WireGuardKey.Length)]);

    private static AddEdge Add(string name, byte number) => new(name, $"203.0.113.{number}", 7951, Key(number));
}
