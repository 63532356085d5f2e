using System.Net.Sockets;
using MeshNet.Linux.Bpf;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Host;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Linux.Tests.FastPath;

/// <summary>Packets that go past an overlay's bridge, and those that have to take it.</summary>
public sealed class FastPathTests : IDisposable
{
    private const int Pings = 50;

    private readonly TwoHosts _lab = new(hasFastPath: true);

    public void Dispose() => _lab.Dispose();

    [PrivilegedFact]
    public void What_is_known_takes_it_and_what_is_not_takes_the_bridge()
    {
        Attach();
        Assert.Equal(0, PacketsOverBridge());
        Apply(0, Plan(0) with { HasFastPath = false });
        Apply(1, Plan(1) with { HasFastPath = false });
        Assert.Equal(Pings, PacketsOverBridge());
    }

    [PrivilegedFact]
    public void Nothing_is_lost_while_it_comes_and_goes_and_is_replaced()
    {
        Attach();
        Task<string> pings = Task.Run(() => _lab.Containers[0].Execute("ping", "-q", "-i", "0.001", "-c", "1000", "10.0.0.2"));
        for (int round = 0; !pings.IsCompleted; round++)
        {
            Apply(round % 2, Plan(round % 2) with { HasFastPath = round % 4 > 1 });
        }

        Assert.Contains(" 0% packet loss", pings.GetAwaiter().GetResult(), StringComparison.Ordinal);
    }

    [PrivilegedFact]
    public void The_fast_path_outlives_the_daemon_and_the_next_one_finds_nothing_to_do()
    {
        Attach();
        _lab.Networks[0].Dispose();
        Assert.Equal(0, PacketsOverBridge());
        using OverlayHost next = _lab.OpenHost(0);
        using OverlayNetwork network = next.Open(TwoHosts.NetworkName);
        Assert.True(network.Apply(Plan(0)).IsUnchanged);
        Assert.Equal(0, PacketsOverBridge());
    }

    [PrivilegedFact]
    public void The_fast_path_works_on_older_kernels()
    {
        _lab.Attach();
        for (int side = 0; side < 2; side++)
        {
            Apply(side, Plan(side) with { HasFastPath = false });
            using NetworkNamespace hidden = Hidden(side);
            using RoutingNetlink netlink = RoutingNetlink.Open(hidden);
            using OverlayFastPath path = new(hidden, netlink, netlink.Clsact);
            Assert.Equal<string>(["put 2 links on the fast path"], path.Ensure(Plan(side)).Edits);
            using OverlayFastPath next = new(hidden, netlink, netlink.Clsact);
            Assert.True(next.Ensure(Plan(side)).IsUnchanged);
            Assert.Null(next.Error);
        }

        Assert.Equal(0, PacketsOverBridge());
        using NetworkNamespace receiver = Hidden(1);
        using RoutingNetlink links = RoutingNetlink.Open(receiver);
        using OverlayFastPath last = new(receiver, links, links.Clsact);
        Assert.Equal<string>(["took 2 links off the fast path"], last.Ensure(Plan(1) with { HasFastPath = false }).Edits);
        Assert.Equal(Pings, PacketsOverBridge());
    }

    [TcxFact]
    public void A_new_link_gets_its_program_by_clsact_and_one_in_use_by_tcx()
    {
        Attach();
        Assert.Equal((true, false), Hooks());
        Apply(0, Plan(0) with { HasFastPath = false });
        Assert.Equal((false, false), Hooks());
        Apply(0, Plan(0));
        Assert.Equal((false, true), Hooks());

        (bool Clsact, bool Tcx) Hooks()
        {
            using NetworkNamespace hidden = Hidden(0);
            using RoutingNetlink netlink = RoutingNetlink.Open(hidden);
            int port = Port(0);
            using BpfProgram? program = hidden.Run(() => TcxHook.Ingress.Find(port, FastPathTables.IsOurs));
            return (netlink.Clsact.HasFilters(port), program is not null);
        }
    }

    /// <summary>Older kernels derive what a veth has received from what its peer has sent.</summary>
    [PrivilegedFact]
    public void The_statistics_of_a_container_count_what_it_delivers_on_older_kernels_too()
    {
        Attach();
        long received = Packets(_lab.Containers[1].Execute("ip", "-j", "-s", "link", "show", "eth0"), "rx");
        Assert.Equal(0, PacketsOverBridge());
        Assert.InRange(Packets(_lab.Containers[1].Execute("ip", "-j", "-s", "link", "show", "eth0"), "rx") - received, Pings, 2 * Pings);

        Apply(1, Plan(1) with { HasFastPath = false });
        using NetworkNamespace hidden = Hidden(1);
        using RoutingNetlink netlink = RoutingNetlink.Open(hidden);
        using OverlayFastPath old = new(hidden, netlink, netlink.Clsact, new PeerRedirect(new(6, 1, 0)));
        old.Ensure(Plan(1));
        long sent = Packets(_lab.ExecuteHidden(1, "ip", "-j", "-s", "link", "show", TwoHosts.Local(1).Name), "tx");

        Assert.Equal(0, PacketsOverBridge());
        Assert.InRange(Packets(_lab.ExecuteHidden(1, "ip", "-j", "-s", "link", "show", TwoHosts.Local(1).Name), "tx") - sent, Pings, 2 * Pings);

        static long Packets(string link, string direction) => (long)System.Text.Json.Nodes.JsonNode.Parse(link)![0]!["stats64"]![direction]!["packets"]!;
    }

    [TcxFact]
    public void Before_linux_6_15_it_stays_off_a_bridged_underlay()
    {
        _lab.Hosts[1].Execute("sh", "-ec", $"""
            ip link add br-ex up type bridge; ip link set under master br-ex
            ip address del {_lab.Vtep(1)}/24 dev under; ip address add {_lab.Vtep(1)}/24 dev br-ex
            """);
        Array.ForEach([0, 1], side => _lab.Overlays[side].PeerRedirect = new(new(6, 15)));
        Attach();
        Assert.True(HasProgram(1, "br-ex"));

        Array.ForEach([0, 1], side => _lab.Overlays[side].PeerRedirect = new(new(6, 14, 9)));
        Array.ForEach([0, 1], side => Apply(side, Plan(side)));

        Assert.False(HasProgram(1, "br-ex"));
        Assert.True(HasProgram(0, "under"));
        Assert.Equal(0, PacketsOverBridge());

        bool HasProgram(int side, string link)
        {
            OverlayHost host = _lab.Overlays[side];
            using BpfProgram? program = host.Namespace.Run(() => TcxHook.Ingress.Find(host.Netlink.Links.Get(link).Index, _ => true));
            return program is not null;
        }
    }

    [PrivilegedFact]
    public void What_somebody_changed_is_put_right()
    {
        Attach();
        int port = Port(0);
        FastPathTables tables = Tables(0);
        tables.Program.Dispose();
        Assert.True(tables.Targets.Remove(FrameMac.Of(TwoHosts.Local(1).Mac)));
        Assert.True(tables.Targets.TrySet(FrameMac.Of(MacAddress.Parse("02:42:0a:00:00:77")), new(port)));
        Assert.Equal<string>(["changed 2 entries of the fast path"], _lab.Networks[0].Apply(Plan(0)).Edits);
        _lab.ExecuteHidden(0, "tc", "filter", "delete", "dev", TwoHosts.Local(0).Name, "ingress");
        Assert.Equal<string>(["put 1 link on the fast path"], _lab.Networks[0].Apply(Plan(0)).Edits);
        Assert.Equal(0, PacketsOverBridge());
        Assert.Null(_lab.Networks[0].FastPathError);
    }

    [PrivilegedFact]
    public void A_link_that_ended_with_its_container_was_changed_by_nobody()
    {
        Attach();
        OverlayLink ended = TwoHosts.Local(0);
        _lab.ExecuteHidden(0, "ip", "link", "delete", ended.Name);
        Assert.Empty(_lab.Networks[0].Apply(Plan(0)).Edits);
        Assert.Null(Target(0, ended));
    }

    [PrivilegedFact]
    public void Rules_of_somebody_else_see_all_packets()
    {
        Attach();
        _lab.ExecuteHidden(0, "nft", "add table bridge shut; add chain bridge shut seen { type filter hook forward priority filter; policy drop; }");
        Assert.Equal("took 2 links off the fast path", _lab.Networks[0].Apply(Plan(0)).Edits[0]);
        Assert.Equal("the table bridge shut in the overlay's namespace may filter packets there", _lab.Networks[0].FastPathError);
        Assert.False(_lab.CanPing("10.0.0.2"));
    }

    [PrivilegedFact]
    public void A_container_that_ended_is_looked_for_where_it_is_now()
    {
        Attach();
        OverlayLink moving = TwoHosts.Local(1);
        _lab.Networks[1].DeleteLink(moving.Name);
        _lab.Networks[0].CreateContainerLink(moving, _lab.Containers[1].Namespace, "eth0");
        _lab.Networks[0].ApplyRemoteChanges([], [_lab.Remote(1)]);
        Assert.True(Eventually.Holds(() => _lab.CanPing("10.0.0.2")));
        Assert.Equal(Port(0, moving.Name), Target(0, moving));
        _lab.Networks[0].DeleteLink(moving.Name);
        Assert.Null(Target(0, moving));
        _lab.Networks[0].ApplyRemoteChanges([_lab.Remote(1)], []);
        Assert.Equal(Port(0, OverlayNames.Vxlan), Target(0, moving));
    }

    [PrivilegedFact]
    public void A_container_that_lets_in_only_some_has_it_for_TCP_alone()
    {
        Attach();
        OverlayPlan closed = Plan(1) with { Locals = [TwoHosts.Local(1) with { AllowEntries = [] }] };
        Assert.Empty(_lab.Networks[1].ApplyPolicy(closed).Faults);
        Assert.False(_lab.CanPing("10.0.0.2"));
        Assert.Equal(FastPackets.EstablishedTcp, _lab.Networks[1].TakesFastPath(closed, TwoHosts.Local(1), TwoHosts.Local(0).Mac));
        Assert.Empty(_lab.Networks[1].ApplyPolicy(Plan(1)).Faults);
        Assert.Equal(0, PacketsOverBridge());
    }

    [PrivilegedFact]
    public async Task Of_a_connection_between_containers_with_policies_only_the_arriving_SYN_takes_the_bridge()
    {
        Attach();
        for (int side = 0; side < 2; side++)
        {
            OverlayLink closed = TwoHosts.Local(side) with { AllowEntries = side == 0 ? [] : [new(TwoHosts.Local(0).Mac, "tcp", 80)] };
            Assert.Empty(_lab.Networks[side].ApplyPolicy(Plan(side) with { Locals = [closed] }).Faults);
            _lab.ExecuteHidden(side, "nft", "table bridge meshnet_count { chain seen { type filter hook forward priority -300; meta l4proto tcp counter; }; }");
        }

        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(60));
        using Socket listener = _lab.Containers[1].Namespace.Run(() => new Socket(SocketType.Stream, ProtocolType.Tcp));
        using Socket client = _lab.Containers[0].Namespace.Run(() => new Socket(SocketType.Stream, ProtocolType.Tcp));
        listener.Bind(new IPEndPoint(IPAddress.IPv6Any, 80));
        listener.Listen();
        await client.ConnectAsync(IPAddress.Parse("10.0.0.2"), 80, timeout.Token);
        Assert.Contains("packets 0 ", _lab.ExecuteHidden(0, "nft", "list table bridge meshnet_count"), StringComparison.Ordinal);
        Assert.Contains("packets 1 ", _lab.ExecuteHidden(1, "nft", "list table bridge meshnet_count"), StringComparison.Ordinal);

        using Socket refused = _lab.Containers[0].Namespace.Run(() => new Socket(SocketType.Stream, ProtocolType.Tcp));
        Task connecting = refused.ConnectAsync(IPAddress.Parse("10.0.0.2"), 81);
        Assert.True(Eventually.Holds(() => _lab.Networks[1].TakeCounts().Any(refusal => refusal.What == "tcp/81")));
        Assert.False(connecting.IsCompleted);
    }

    private void Attach()
    {
        _lab.Attach();
        Apply(0, Plan(0));
        Apply(1, Plan(1));
    }

    private OverlayPlan Plan(int side) => _lab.Plan(side) with { Locals = [TwoHosts.Local(side)] };

    private void Apply(int side, OverlayPlan plan) => Assert.Empty(_lab.Networks[side].Apply(plan).Faults);

    /// <summary>How many of the packets from one container to the other the receiving bridge has passed on.</summary>
    private int PacketsOverBridge()
    {
        // Not priority 0: Linux 6.1 passes over such a chain once Docker has loaded br_netfilter.
        _lab.ExecuteHidden(1, "nft", "add table bridge meshnet_count; add chain bridge meshnet_count seen { type filter hook forward priority filter; }");
        _lab.ExecuteHidden(1, "nft", "add rule bridge meshnet_count seen ip daddr 10.0.0.2 ip protocol icmp counter");
        _lab.Containers[0].Execute("ping", "-q", "-i", "0.002", "-c", $"{Pings}", "10.0.0.2");
        string rules = _lab.ExecuteHidden(1, "nft", "list", "table", "bridge", "meshnet_count");
        _lab.ExecuteHidden(1, "nft", "delete", "table", "bridge", "meshnet_count");
        return int.Parse(rules.Split("packets ")[1].Split(' ')[0], CultureInfo.InvariantCulture);
    }

    private NetworkNamespace Hidden(int side) => NetworkNamespace.Open($"{_lab.HiddenDirectory(side)}/{TwoHosts.NetworkName}");

    private int Port(int side, string? name = null)
    {
        using NetworkNamespace hidden = Hidden(side);
        using RoutingNetlink netlink = RoutingNetlink.Open(hidden);
        return netlink.Links.Get(name ?? TwoHosts.Local(side).Name).Index;
    }

    private FastPathTables Tables(int side)
    {
        int vxlan = Port(side, OverlayNames.Vxlan);
        FlowCacheLink? flowCache = _lab.Hosts[side].Netlink.Links.Find("mnx00000000000d") is { } end ? new(end.PeerIndex!.Value, end.Index, Plan(side).Vni) : null;
        FastPathTables? tables = null;
        AtHook(side, hook => tables = FastPathTables.Adopt(hook, new(vxlan, Direct: 0, flowCache) { UsesVeth = !PeerRedirect.OfThisKernel.IsCounted }));
        return tables!;
    }

    /// <summary>What the kernel that runs this has, as the daemon would find it.</summary>
    private void AtHook(int side, Action<ILinkHook> look)
    {
        using NetworkNamespace hidden = Hidden(side);
        using RoutingNetlink netlink = RoutingNetlink.Open(hidden);
        hidden.Run(() => look(ILinkHook.Of(netlink.Clsact, netlink.Links.Get(OverlayNames.Vxlan).Index)));
    }

    private int? Target(int side, OverlayLink station)
    {
        using FastPathTables tables = Tables(side);
        return tables.Targets.TryGet(FrameMac.Of(station.Mac), out FastTarget target) ? target.LinkIndex : null;
    }
}
