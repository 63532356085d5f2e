using MeshNet.Linux.Host;
using MeshNet.Linux.Links;

namespace MeshNet.Linux.Tests.Host;

public sealed class LinkStackTests
{
    private static readonly Link s_card = new() { Index = 2, Name = "eno1", MasterIndex = 3 };
    private static readonly Link s_vlan = new() { Index = 4, Name = "bond0.7", Kind = "vlan", PeerIndex = 3, MasterIndex = 5 };
    private static readonly Link s_bridge = new() { Index = 5, Name = "br-ex", Kind = "bridge" };

    [Theory]
    [InlineData(1, false)]
    [InlineData(4, false)]
    [InlineData(5, true)]
    [InlineData(6, true)]
    public void A_bond_that_rewrites_macs_is_found_under_vlans_and_bridges(byte mode, bool rewrites)
    {
        Link bond = new() { Index = 3, Name = "bond0", Kind = "bond", BondMode = mode };
        Link veth = new() { Index = 6, Name = "eth0", Kind = "veth", PeerIndex = 3, PeerNamespaceId = 0 };
        Link[] all = [s_card, bond, s_vlan, s_bridge, veth];

        Assert.All([bond, s_vlan, s_bridge], top => Assert.Equal(rewrites ? bond : null, new LinkStack(top, all).MacRewritingBond));
        Assert.Null(new LinkStack(veth, all).MacRewritingBond);
    }

    [Fact]
    public void A_vlan_on_a_bridge_is_bridged_and_a_port_of_one_is_not()
    {
        Link tagged = new() { Index = 7, Name = "br-ex.9", Kind = "vlan", PeerIndex = 5 };
        Link[] all = [s_vlan, s_bridge, tagged];

        Assert.Equal([false, true, true], all.Select(top => new LinkStack(top, all).IsBridged));
    }
}
