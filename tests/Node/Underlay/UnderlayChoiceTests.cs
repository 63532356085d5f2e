using MeshNet.Contracts;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Addresses;
using MeshNet.Hosting.Configuration;
using MeshNet.Hosting.Underlay;
using MeshNet.Linux.Host;
using MeshNet.Node.Tests.Daemon;

namespace MeshNet.Node.Tests.Underlay;

/// <summary>Which of its addresses a host goes on with, and what it says of a setting that is wrong.</summary>
public sealed class UnderlayChoiceTests
{
    private static readonly LastUnderlay s_last = new(IPAddress.Parse("192.0.2.10"), "eth0");

    [Theory]
    // The address of the init, as long as the host has it; then the configured one; then the last; then its successor.
    [InlineData("192.0.2.20", "192.0.2.30", "eth0=192.0.2.10 eth1=192.0.2.20 eth2=192.0.2.30", "192.0.2.20")]
    [InlineData("192.0.2.20", "192.0.2.30", "eth0=192.0.2.10 eth2=192.0.2.30", "192.0.2.30")]
    [InlineData("192.0.2.20", "192.0.2.30", "eth0=192.0.2.11 eth2=192.0.2.30", "192.0.2.30")]
    [InlineData("192.0.2.20", "", "eth0=192.0.2.10 eth2=192.0.2.30", "192.0.2.10")]
    [InlineData("192.0.2.20", "", "eth0=192.0.2.11 eth2=192.0.2.30", "192.0.2.11")]
    [InlineData("", "192.0.2.30", "eth0=192.0.2.10 eth2=192.0.2.30", "192.0.2.30")]
    [InlineData("192.0.2.20", "", "eth1=192.0.2.40 eth2=192.0.2.30", "")]
    [InlineData("192.0.2.20", "192.0.2.30", "eth1=192.0.2.40 eth2=192.0.2.50", "")]
    // Never another interface, even if it is the only one.
    [InlineData("192.0.2.20", "", "br-lan=192.0.2.40 docker0=172.17.0.1", "")]
    [InlineData("", "", "nat0=10.0.2.15", "")]
    [InlineData("192.0.2.20", "", "br-0123456789ab=172.18.0.1 docker_gwbridge=172.19.0.1 mn_gwbridge=172.20.0.1", "")]
    [InlineData("", "", "mn_gwbridge=172.20.0.1", "")]
    public void A_host_goes_on_with_what_was_given_then_with_what_it_had(string advertise, string configured, string has, string expected) =>
        Assert.Equal(expected, Resume(advertise, configured, has)?.Address.Address.ToString() ?? "");

    [Theory]
    [InlineData("br-lan", true)]
    [InlineData("br-ex", true)]
    [InlineData("br-enterprise00", true)]
    [InlineData("br-0123456789ab", false)]
    [InlineData("docker0", false)]
    public void A_bridge_may_be_the_way_out_unless_it_is_one_of_Dockers(string link, bool isReachable) =>
        Assert.Equal(isReachable, UnderlayChoice.Reachable(new HostAddress(s_last.Address, 24, link, 1500)) is not null);

    [Theory]
    [InlineData("eth0=192.0.2.10 docker0=172.17.0.1 lo=192.0.2.99", "192.0.2.10", "")]
    [InlineData("eth0=192.0.2.10 eth1=198.51.100.7", "192.0.2.10", "advertises 192.0.2.10 on eth0, and also has 198.51.100.7 on eth1. If")]
    [InlineData("eth0=10.0.2.15 docker0=172.17.0.1 virbr0=192.168.122.1 eth1=192.168.56.10", "192.168.56.10", "also has 10.0.2.15 on eth0 (usually behind a hypervisor's NAT)")]
    [InlineData("eth0=10.0.2.15 virbr0=192.168.122.1", "10.0.2.15", "advertises 10.0.2.15 on eth0 (usually behind a hypervisor's NAT), and also has 192.168.122.1")]
    [InlineData("eth0=10.0.2.15", "10.0.2.15", "NAT). If the other hosts cannot reach it there")]
    public void An_init_avoids_a_hypervisors_nat_and_says_when_it_had_a_choice(string has, string expected, string note)
    {
        HostAddress[] addresses =
        [
            .. has.Split(' ').Select(pair => pair.Split('=')).Select(pair =>
                new HostAddress(IPAddress.Parse(pair[1]), 24, pair[0], 1500) { Mac = new MacAddress([2, 0, 0, 0, 0, 1]), IsBridge = pair[0] == "virbr0" }),
        ];

        (HostAddress address, string said) = new UnderlayChoice(addresses, () => addresses[0]).First()!.Value;

        Assert.Equal(expected, address.Address.ToString());
        Assert.Equal(note.Length == 0, said.Length == 0);
        Assert.Contains(note, said, StringComparison.Ordinal);
    }

    [Fact]
    public void A_floating_address_is_not_taken_but_a_new_lease_is()
    {
        HostAddress floating = On("192.0.2.100");
        HostAddress lease = On("192.0.2.11") with { IsDynamic = true };
        LastUnderlay last = After(s_last, On("192.0.2.10"), floating, lease)!;

        Assert.Null(After(last, floating));
        Assert.Null(After(last, On("192.0.2.101") with { PrefixLength = 32 }));
        Assert.Equal(lease.Address, After(last, floating, lease)!.Address);
    }

    [Fact]
    public void A_host_returns_to_the_address_of_its_join_also_after_a_restart()
    {
        LastUnderlay moved = After(After(s_last, On("192.0.2.11"))!, On("192.0.2.12"))!;

        Assert.Equal(IPAddress.Parse("192.0.2.12"), moved.Address);
        Assert.Equal(s_last.Address, After(moved, On("192.0.2.12"), On("192.0.2.10"))!.Address);
    }

    [Fact]
    public void A_configured_address_that_the_host_does_not_have_is_a_problem()
    {
        Assert.Contains(
            "meshnet.advertise is 192.0.2.30, which is not an address of this host, so the others reach it at 192.0.2.10",
            Resume("", "192.0.2.30", "eth0=192.0.2.10")!.Problem!.Message, StringComparison.Ordinal);
        Assert.Null(Resume("", "192.0.2.10", "eth0=192.0.2.10")!.Problem);
        Assert.Null(Resume("", "", "eth0=192.0.2.10")!.Problem);
        // DHCP gave another, and that is followed.
        Assert.Null(Resume("192.0.2.20", "", "eth0=192.0.2.10")!.Problem);
    }

    [Theory]
    [InlineData("192.0.2.10 eth0", null)]
    [InlineData("192.0.2.10 eth0 1400", 1400)]
    [InlineData("192.0.2.10 eth0 0", null)]
    [InlineData("192.0.2.10 eth0 many", null)]
    public void What_a_path_carried_is_remembered_with_the_address(string row, int? path) =>
        Assert.Equal(s_last with { Paths = path is { } mtu ? new(mtu) : null }, LastUnderlay.Parse(row));

    [Theory]
    [InlineData("192.0.2.10")]
    [InlineData("eth0 192.0.2.10")]
    [InlineData("192.0.2.10 eth0 1400 more")]
    public void A_row_that_is_none_is_not_read(string row) => Assert.Null(LastUnderlay.Parse(row));

    [Fact]
    public void What_is_remembered_can_be_read()
    {
        UnderlayLink link = new(new IPEndPoint(s_last.Address, 7947), "eth0", 1500);
        Assert.Equal("192.0.2.10 eth0", link.Last.ToString());
        Assert.Equal("192.0.2.10 eth0 1400", link.Narrowed(new(1400)).Last.ToString());
        Assert.Equal(
            link.Narrowed(new(1400)).Last, LastUnderlay.Parse("192.0.2.10 eth0 1400")! with { JoinedOver = [] });
        Assert.Equal(1500, (link with { IsMtuGiven = true }).Narrowed(new(1400)).Mtu);
    }

    [Fact]
    public void Where_its_address_is_translated_the_others_are_told_the_one_outside_and_a_restart_looks_for_the_one_here()
    {
        UnderlayLink found = Resume("", "", "eth0=192.0.2.10", external: "203.0.113.7")!;
        Assert.Equal((IPEndPoint.Parse("203.0.113.7:7947"), s_last.Address), (found.Address, found.Own));
        Assert.Equal("192.0.2.10 eth0", found.Last.ToString());
        Assert.Contains("set meshnet.advertise to its IPv4 address", Assert.Throws<ControlException>(
            () => Resume("2001:db8::1", "", "eth0=2001:db8::1", external: "203.0.113.7")).Message, StringComparison.Ordinal);
    }

    private static UnderlayLink? Resume(string advertise, string configured, string has, string? external = null)
    {
        HostAddress[] addresses =
        [
            .. has.Split(' ').Select(pair => pair.Split('=')).Select(pair => new HostAddress(IPAddress.Parse(pair[1]), 24, pair[0], 1500)),
        ];
        IPAddress? setting = configured.Length == 0 ? null : IPAddress.Parse(configured);
        MeshNetSettings settings = SettingsLoader.Load(null) with
        {
            Advertise = setting,
            AdvertiseExternal = external,
        };
        return UnderlayLink.Resume(advertise, s_last, settings, new UnderlayChoice(addresses, () => addresses.Length == 1 ? addresses[0] : null));
    }

    private static HostAddress On(string address) => new(IPAddress.Parse(address), 24, "eth0", 1500);

    /// <summary>What a restart reads after a look at these addresses.</summary>
    private static LastUnderlay? After(LastUnderlay last, params HostAddress[] addresses)
    {
        NodeRows rows = new(new FakeDisk());
        if (UnderlayLink.Resume("", last, SettingsLoader.Load(null), new UnderlayChoice(addresses, () => addresses[0])) is { } now)
        {
            rows.Remember(now.Last);
        }

        return rows.Underlay;
    }
}
