using MeshNet.Protocol.Events;
using MeshNet.Protocol.Paths;
using MeshNet.Protocol.Tests.Dns;

namespace MeshNet.Protocol.Tests.Paths;

public sealed class PathPrivacyTests
{
    private static readonly NodeId s_self = MeshViews.View().Self;
    private static readonly NodeId s_peer = new(77);

    [Theory]
    [InlineData("10.0.0.1", "192.0.2.2", "", false)]
    [InlineData("192.0.2.1", "192.0.2.2", "", false)]
    [InlineData("2001:db8::1", "2001:db8::2", "0.0.0.0/0", false)]
    [InlineData("192.0.2.1", "192.0.2.2", "192.0.2.2/32", false)]
    [InlineData("192.0.2.1", "192.0.2.2", "192.0.2.0/24", true)]
    public void Public_addresses_are_in_clear_only_if_trusted(string own, string other, string trusted, bool isPlain)
    {
        MeshView view = With(View(own, other), new(EncryptsAll: false, Subnets(trusted)));
        HostPaths paths = new(view);

        Assert.Equal((isPlain, isPlain, !isPlain), (paths.IsPlain(s_self, s_peer), paths.IsPlain(s_peer, s_self), paths.NeedsTunnel));
        Assert.Empty(PrivacyProblems.Of(view));
    }

    [Theory]
    [InlineData("10.0.0.0/24", "10.0.1.0/24", "", true)]
    [InlineData("10.0.0.0/24", "", "", false)]
    [InlineData("10.0.1.0/24", "10.0.0.0/24", "", false)]
    [InlineData("100.101.0.1/32", "100.101.0.2/32", "", false)]
    [InlineData("", "", "10.0.0.0/16", true)]
    [InlineData("10.0.0.0/24", "", "10.0.1.2/32", true)]
    public void Each_end_must_be_where_it_was_joined_or_trusted(string own, string other, string trusted, bool isPlain)
    {
        MeshView view = Joined(View("10.0.0.1", "10.0.1.2"), own, other);
        view = With(view, new(EncryptsAll: false, Subnets(trusted)));
        HostPaths paths = new(view);

        Assert.Equal((isPlain, isPlain), (paths.IsPlain(s_self, s_peer), paths.IsPlain(s_peer, s_self)));
        Assert.Equal(!isPlain, paths.NeedsTunnel);
        Assert.True(paths.IsNear(s_self, s_peer));
        Assert.Empty(PrivacyProblems.Of(view));
    }

    [Fact]
    public void The_lan_that_replaces_a_vpn_is_tunnelled()
    {
        MeshView view = View("100.101.0.1", "100.101.0.2");
        view = Joined(view, "100.101.0.1/32", "100.101.0.2/32");

        Assert.IsType<VxlanRoute.Plain>(new HostPaths(view).To(s_peer));
        Assert.IsType<VxlanRoute.Tunnelled>(new HostPaths(OverLan(view)).To(s_peer));
    }

    [Fact]
    public void No_route_leads_to_a_public_address_beside_a_trusted_lan()
    {
        MeshView view = Joined(View("192.0.2.1", "192.0.2.2"), "", "");
        view = OverLan(With(view, new(EncryptsAll: false, Subnets("192.168.1.0/24"))));

        Assert.True(new HostPaths(view).IsPlain(s_self, s_peer));
        Assert.Equal("peer", Assert.Single(BridgePlan.Of(view)!.Tunnelled).Name);
    }

    [Fact]
    public void An_upgrade_keeps_only_the_path_in_use_in_clear_until_both_ends_have_an_answer()
    {
        MeshView view = Upgraded();

        Assert.True(new HostPaths(view) is { NeedsTunnel: true } paths && paths.IsPlain(s_self, s_peer));
        Assert.Contains("UDP port 7949 in to peer", Assert.Single(PrivacyProblems.Of(view)).Message);
        Assert.False(new HostPaths(OverLan(view)).IsPlain(s_self, s_peer));
        Assert.Single(Inherited(Answered(view, s_self, s_peer)));
        Assert.Empty(Inherited(Answered(Answered(view, s_self, s_peer), s_peer, s_self)));
        Assert.Empty(Inherited(With(view, new(EncryptsAll: false, Subnets("192.0.2.0/24")))));

        static ValueArray<InheritedPath> Inherited(MeshView view) => new HostPaths(view).Privacy.StillInherited();

        static MeshView Answered(MeshView view, NodeId host, NodeId peer)
        {
            PathsRecord record = PathsRecord.Default;
            record = record with { Tunnels = record.Tunnels.Add(peer, new(view.Nodes[peer].Vtep, 7949)) };
            return view with { Paths = view.Paths.Add(host, record) };
        }
    }

    [Fact]
    public void One_host_can_encrypt_its_private_paths_in_any_mesh()
    {
        MeshView view = Joined(View("10.0.0.1", "10.0.0.2"), "10.0.0.0/24", "10.0.0.0/24");

        Assert.IsType<VxlanRoute.Tunnelled>(new HostPaths(With(view, new(EncryptsAll: true, []))).To(s_peer));
    }

    [Fact]
    public void A_host_without_WireGuard_has_no_path_and_names_the_setting()
    {
        MeshView view = View("192.0.2.1", "192.0.2.2");
        VxlanRoute route = new HostPaths(view with { Tunnels = view.Tunnels.SetItem(s_self, new(null, 7949, "no module")) }).To(s_peer);

        Assert.Matches("no module.*trusted-subnets", Assert.IsType<VxlanRoute.None>(route).Reason);
    }

    [Fact]
    public void The_end_of_an_inherited_path_is_an_event()
    {
        MeshView after = View("192.0.2.1", "192.0.2.2");

        Assert.Equal(
            "the path to peer is now inside WireGuard", Assert.Single(ViewEvents.Between(Upgraded(), after)).Text);
    }

    /// <summary>0.7.0 wrote a stage of 0, 1 or 2 there, and reads 2 as the strictest.</summary>
    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(2)]
    public void The_record_keeps_its_first_byte(byte stage)
    {
        byte[] bytes = Upgraded().Encryption[s_self].Encode();

        Assert.Equal(2, bytes[0]);
        Assert.Equal(bytes, EncryptionRecord.Decode([stage, .. bytes[1..]]).Encode());
        Assert.Equal(EncryptionRecord.None, EncryptionRecord.Decode([stage]));
    }

    /// <summary>The node records of 0.1.0 end after the version or the MAC, and those of 0.6.0 after the MTUs.</summary>
    [Theory]
    [InlineData("0.1.0", new byte[0])]
    [InlineData("0.1.0", new byte[] { 0 })]
    [InlineData("0.5.0", new byte[] { 0, 6 })]
    [InlineData("0.6.0", new byte[] { 0, 7 })]
    public void A_host_that_is_too_old_is_named_and_has_no_path(string version, byte[] rest)
    {
        WireWriter writer = new();
        writer.Text("peer");
        writer.Address(IPAddress.Parse("10.0.0.2"));
        writer.Varint(1500);
        writer.Text(version);
        writer.Raw(rest);
        if (version == "0.6.0")
        {
            new MeasuredMtus(1500).Write(writer);
        }

        MeshView view = With(View("10.0.0.1", "10.0.0.2"), new(EncryptsAll: false, Subnets("10.0.0.0/24")));
        view = view with { Nodes = view.Nodes.SetItem(s_peer, NodeRecord.Decode(writer.Written)) };
        HostPaths paths = new(view);

        string reason = Assert.IsType<VxlanRoute.None>(paths.To(s_peer)).Reason;
        Assert.Equal($"peer runs MeshNet {version}, which is too old for this mesh: upgrade it to 0.7.0 first", reason);
        Assert.False(paths.IsPlain(s_self, s_peer));
        Assert.Null(TransitPlan.Of(view, hasIngress: true));
    }

    [Fact]
    public void A_test_changes_no_path_and_fails_until_one_end_has_an_answer()
    {
        MeshView view = Upgraded();
        PathsRecord answered = PathsRecord.Default with { Tunnels = PathsRecord.Default.Tunnels.Add(s_self, IPEndPoint.Parse("192.0.2.1:7949")) };

        Assert.True(new HostPaths(view) is { NeedsTunnel: true } paths && paths.IsPlain(s_self, s_peer));
        Assert.Contains("UDP port 7949 in to peer", Assert.Single(TunnelTest.Failures(view)), StringComparison.Ordinal);
        Assert.Empty(TunnelTest.Failures(view with { Paths = view.Paths.Add(s_peer, answered) }));
    }

    private static ValueArray<IPNetwork> Subnets(string text) => text.Length > 0 ? [IPNetwork.Parse(text)] : [];

    /// <summary>Two public hosts as 0.7.0 left them: each lists its end of their path in clear.</summary>
    private static MeshView Upgraded()
    {
        MeshView view = View("192.0.2.1", "192.0.2.2");
        return view with
        {
            Encryption = view.Encryption.Add(s_self, Listing(s_self, s_peer)).Add(s_peer, Listing(s_peer, s_self)),
        };

        EncryptionRecord Listing(NodeId host, NodeId peer) =>
            EncryptionRecord.Decode(new EncryptionRecord([new(peer, view.Nodes[host].Vtep)]).Encode());
    }

    /// <summary>The records pass the codec.</summary>
    private static MeshView Joined(MeshView view, string own, string other)
    {
        return view with { Nodes = view.Nodes.SetItem(s_self, Over(s_self, own)).SetItem(s_peer, Over(s_peer, other)) };

        NodeRecord Over(NodeId host, string subnet) =>
            NodeRecord.Decode((view.Nodes[host] with { JoinedOver = Subnets(subnet) }).Encode());
    }

    private static MeshView OverLan(MeshView view)
    {
        PeerLink link = new(IPAddress.Parse("192.168.1.1"), IPEndPoint.Parse("192.168.1.2:7947"), IsPlain: true);
        PathsRecord record = PathsRecord.Default with { Links = PathsRecord.Default.Links.Add(s_peer, link) };
        return view with { Paths = view.Paths.Add(s_self, record) };
    }

    /// <summary>The policy passes the codec, as it does between hosts.</summary>
    private static MeshView With(MeshView view, ClearTextPolicy policy) =>
        view with { Paths = view.Paths.Add(s_peer, PathsRecord.Decode((PathsRecord.Default with { ClearText = policy }).Encode())) };

    private static MeshView View(string own, string other)
    {
        MeshView empty = MeshViews.View();
        TunnelRecord tunnel = new(new(new byte[WireGuardKey.Length]), 7949, "");
        return empty with
        {
            Nodes = empty.Nodes.Clear().Add(s_self, new("self", IPAddress.Parse(own), 1500, "1")).Add(s_peer, new("peer", IPAddress.Parse(other), 1500, "1")),
            Tunnels = empty.Tunnels.Add(s_self, tunnel).Add(s_peer, tunnel),
        };
    }
}
