using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Tests.Overlay;

/// <summary>What a reconciliation does to drift that somebody made by hand, and to what is right.</summary>
public sealed class OverlayRepairTests
{
    [PrivilegedFact]
    public void Applying_a_plan_again_changes_nothing()
    {
        using TwoHosts lab = new();
        lab.Attach();
        KernelResult report = lab.Networks[0].Apply(lab.Plan(0));
        Assert.True(report.IsUnchanged, string.Join("; ", [.. report.Edits, .. report.Faults.Select(fault => fault.Message)]));
    }

    [PrivilegedFact]
    public void Flushed_tables_are_filled_again_and_nothing_else_is_touched()
    {
        using TwoHosts lab = new();
        lab.Attach();
        lab.ExecuteHidden(0, "bridge", "fdb", "del", "02:42:0a:00:00:02", "dev", "mnvx0", "dst", "192.0.2.2");
        lab.ExecuteHidden(0, "ip", "neigh", "del", "10.0.0.2", "dev", "mnvx0");
        lab.ExecuteHidden(0, "bridge", "fdb", "add", "02:42:0a:00:00:77", "dev", "mnvx0", "dst", "192.0.2.77");
        lab.ExecuteHidden(0, "bridge", "fdb", "append", "00:00:00:00:00:00", "dev", "mnvx0", "dst", "192.0.2.77", "port", "9999");
        Assert.False(lab.CanPing("10.0.0.2"));

        KernelResult report = lab.Networks[0].Apply(lab.Plan(0));
        Assert.Equal((2, 2), (report.Programmed, report.Removed));
        Assert.Empty(report.Edits);
        Assert.Empty(report.Faults);
        Assert.True(lab.CanPing("10.0.0.2"));
        Assert.True(lab.Networks[0].Apply(lab.Plan(0)).IsUnchanged);
    }

    [PrivilegedFact]
    public void A_deleted_bridge_comes_back_with_its_ports()
    {
        using TwoHosts lab = new();
        lab.Attach();
        lab.ExecuteHidden(0, "ip", "link", "del", "mnbr0");
        Assert.False(lab.CanPing("10.0.0.2"));
        KernelResult report = lab.Networks[0].Apply(lab.Plan(0) with { Locals = [TwoHosts.Local(0)] });
        Assert.Contains("created mnbr0", report.Edits);
        Assert.Empty(report.Faults);
        Assert.True(Eventually.Holds(() => lab.CanPing("10.0.0.2")));
        Assert.True(lab.Networks[0].Apply(lab.Plan(0)).IsUnchanged);
    }

    [PrivilegedFact]
    public void A_deleted_vxlan_comes_back_with_its_tables()
    {
        using TwoHosts lab = new();
        lab.Attach();
        lab.ExecuteHidden(0, "ip", "link", "del", "mnvx0");
        KernelResult report = lab.Networks[0].Apply(lab.Plan(0));
        Assert.Equal<string>(["created mnvx0"], report.Edits);
        Assert.Equal(3, report.Programmed);
        Assert.True(Eventually.Holds(() => lab.CanPing("10.0.0.2")));
    }

    [PrivilegedFact]
    public void Links_that_were_changed_by_hand_are_set_right()
    {
        using TwoHosts lab = new();
        lab.Attach();
        string veth = TwoHosts.Local(0).Name;
        lab.ExecuteHidden(0, "ip", "link", "set", "mnvx0", "down", "mtu", "1300");
        lab.ExecuteHidden(0, "ip", "link", "set", "mnbr0", "down");
        lab.ExecuteHidden(0, "ip", "link", "set", veth, "nomaster", "down");
        KernelResult report = lab.Networks[0].Apply(lab.Plan(0));
        Assert.Contains(report.Edits, repair => repair.StartsWith("set mnbr0 up", StringComparison.Ordinal));
        Assert.Contains("set mnvx0 up, mtu 1500", report.Edits);
        Assert.Contains(report.Edits, repair => repair.StartsWith($"set {veth} up, master ", StringComparison.Ordinal));
        Assert.True(Eventually.Holds(() => lab.CanPing("10.0.0.2")));
        Assert.True(lab.Networks[0].Apply(lab.Plan(0)).IsUnchanged);
    }

    [PrivilegedFact]
    public void A_new_address_of_the_host_keeps_the_vxlan_and_its_tables()
    {
        using TwoHosts lab = new();
        lab.Attach();
        int before = IndexOfVxlan(lab);
        lab.Hosts[0].Execute("ip", "address", "add", "192.0.2.77/24", "dev", "under");

        KernelResult report = lab.Networks[0].Apply(lab.Plan(0) with { Vtep = IPAddress.Parse("192.0.2.77") });

        Assert.Equal<string>(["moved mnvx0 from 192.0.2.1 to 192.0.2.77"], report.Edits);
        Assert.Equal((0, 0), (report.Programmed, report.Removed));
        Assert.Equal(before, IndexOfVxlan(lab));
    }

    [PrivilegedFact]
    public void A_link_that_is_down_or_off_its_bridge_is_astray()
    {
        using TwoHosts lab = new();
        lab.Attach();
        int vxlan = IndexOfVxlan(lab);
        Assert.False(lab.Networks[0].HasDrifted(vxlan));
        lab.ExecuteHidden(0, "ip", "link", "set", "mnvx0", "nomaster");
        Assert.True(lab.Networks[0].HasDrifted(vxlan));
        lab.Networks[0].Apply(lab.Plan(0));
        Assert.False(lab.Networks[0].HasDrifted(vxlan));
        lab.ExecuteHidden(0, "ip", "link", "set", "mnvx0", "down");
        Assert.True(lab.Networks[0].HasDrifted(vxlan));
        Assert.False(lab.Networks[0].HasDrifted(12345));
    }

    /// <summary>The device of the container and our end keep what they carry: nothing that is on its way is dropped.</summary>
    [PrivilegedFact]
    public void An_overlay_that_carries_less_limits_the_routes_of_a_running_container_until_it_carries_as_much_again()
    {
        using TwoHosts lab = new();
        lab.Attach();
        OverlayLink local = TwoHosts.Local(0);
        lab.Networks[0].Apply(lab.Plan(0) with { Mtu = 1350 });
        lab.Networks[0].FitContainerLink(local, lab.Containers[0].Namespace);
        Assert.Contains("10.0.0.0/24 proto kernel scope link src 10.0.0.1 mtu 1350", lab.Containers[0].Execute("ip", "route", "show", "dev", "eth0"));
        Assert.Contains("mtu 1450", lab.Containers[0].Execute("ip", "link", "show", "dev", "eth0"));
        Assert.Contains("mtu 1450", lab.ExecuteHidden(0, "ip", "link", "show", "dev", local.Name));
        Assert.Contains("alias mtu 1350", lab.ExecuteHidden(0, "ip", "link", "show", "dev", local.Name));
        Assert.False(lab.Containers[0].TryExecute("ping", "-c", "1", "-W", "1", "-M", "do", "-s", "1400", "10.0.0.2").IsSuccess);
        Assert.True(lab.CanPing("10.0.0.2"));

        lab.Networks[0].Apply(lab.Plan(0));
        lab.Networks[0].FitContainerLink(local, lab.Containers[0].Namespace);
        Assert.DoesNotContain("mtu", lab.Containers[0].Execute("ip", "route", "show", "dev", "eth0"));
        Assert.DoesNotContain("alias mtu", lab.ExecuteHidden(0, "ip", "link", "show", "dev", local.Name));
        lab.Containers[0].Execute("ping", "-c", "1", "-W", "2", "-M", "do", "-s", "1422", "10.0.0.2");
    }

    [PrivilegedFact]
    public void What_a_container_has_set_on_its_routes_stays_when_the_overlay_carries_less_and_more_again()
    {
        using TwoHosts lab = new();
        lab.Attach();
        TestNamespace container = lab.Containers[0];
        container.Execute(
            "ip", "route", "add", "10.7.0.0/16", "via", "10.0.0.9", "tos", "0x10", "metric", "7", "initcwnd", "30", "proto", "bird");
        container.Execute("ip", "route", "add", "10.8.0.0/16", "via", "10.0.0.9", "initcwnd", "30", "mtu", "1200");
        container.Execute("ip", "route", "add", "10.9.0.0/16", "via", "198.51.100.9", "dev", "eth0", "onlink");
        string before = container.Execute("ip", "route", "show", "dev", "eth0");

        Fit(lab, 1350);
        Assert.Equal(
            [
                "10.0.0.0/24 proto kernel scope link src 10.0.0.1 mtu 1350",
                "10.7.0.0/16 tos 0x10 via 10.0.0.9 proto bird metric 7 mtu 1350 initcwnd 30",
                "10.8.0.0/16 via 10.0.0.9 mtu 1200 initcwnd 30",
                "10.9.0.0/16 via 198.51.100.9 onlink mtu 1350",
                "224.0.0.0/5 proto static scope link mtu 1350",
                "232.0.0.0/5 proto static scope link mtu 1350",
                "255.255.255.254/31 proto static scope link mtu 1350",
            ],
            container.Execute("ip", "route", "show", "dev", "eth0").Split('\n', StringSplitOptions.RemoveEmptyEntries)
                .Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries))));
        Fit(lab, 1400);
        Assert.Contains("mtu 1400", container.Execute("ip", "route", "show", "10.7.0.0/16"), StringComparison.Ordinal);
        Fit(lab, 1450);
        Assert.Equal(before, container.Execute("ip", "route", "show", "dev", "eth0"));
    }

    private static void Fit(TwoHosts lab, int mtu)
    {
        lab.Networks[0].Apply(lab.Plan(0) with { Mtu = mtu });
        lab.Networks[0].FitContainerLink(TwoHosts.Local(0), lab.Containers[0].Namespace);
    }

    [PrivilegedFact]
    public void An_incompatible_vxlan_is_replaced_and_the_reason_is_told()
    {
        using TwoHosts lab = new();
        lab.Attach();
        KernelResult report = lab.Networks[0].Apply(lab.Plan(0) with { Vni = 43 });
        Assert.Equal<string>(["recreated mnvx0: its VNI was 42, not 43"], report.Edits);
        Assert.Equal(3, report.Programmed);
    }

    [PrivilegedFact]
    public void A_vni_that_another_device_has_is_refused_in_the_kernels_words()
    {
        using TwoHosts lab = new();
        lab.Hosts[0].Execute("ip", "link", "add", "theirs", "type", "vxlan", "id", "42", "dstport", "7948", "local", "192.0.2.1");
        NetlinkException refusal = Assert.Throws<NetlinkException>(() => lab.Networks[0].Apply(lab.Plan(0)));
        Assert.Equal("create vxlan mnvx0: File exists (EEXIST): A VXLAN device with the specified VNI already exists", refusal.Message);
        // Nothing of another owner was touched, and the plan can be applied once it is gone.
        lab.Hosts[0].Execute("ip", "link", "del", "theirs");
        Assert.Empty(lab.Networks[0].Apply(lab.Plan(0)).Faults);
    }

    [PrivilegedFact]
    public void A_restarted_daemon_adopts_what_is_there_without_touching_it()
    {
        using TwoHosts lab = new();
        lab.Attach();
        int before = VxlanIndex(lab);
        using OverlayHost host = lab.OpenHost(0);
        using OverlayNetwork adopted = host.Open(TwoHosts.NetworkName);
        KernelResult report = adopted.Apply(lab.Plan(0));
        Assert.True(report.IsUnchanged, string.Join("; ", report.Edits));
        Assert.Equal(before, VxlanIndex(lab));
        Assert.Equal([TwoHosts.NetworkName], host.ListNetworks());
    }

    [PrivilegedFact]
    public void A_namespace_file_removed_by_hand_is_mounted_again_while_the_containers_go_on()
    {
        using TwoHosts lab = new();
        lab.Attach();
        NamespaceFile.Delete(lab.Networks[0].NamespacePath);
        Assert.True(lab.CanPing("10.0.0.2"));
        KernelResult report = lab.Networks[0].Apply(lab.Plan(0));
        Assert.Equal<string>([$"mounted namespace {lab.Networks[0].NamespacePath} again"], report.Edits);
        Assert.Contains("mnvx0", lab.ExecuteHidden(0, "ip", "link"));
    }

    [PrivilegedFact]
    public void A_link_of_no_endpoint_stays_until_it_is_deleted_by_name()
    {
        using TwoHosts lab = new();
        lab.Attach();
        Assert.True(lab.Networks[0].Apply(lab.Plan(0) with { Locals = [] }).IsUnchanged);
        Assert.True(lab.CanPing("10.0.0.2"));
        Assert.True(lab.Networks[0].DeleteLink(TwoHosts.Local(0).Name));
        Assert.Null(lab.Containers[0].Netlink.Links.Find("eth0"));
    }

    private static int VxlanIndex(TwoHosts lab)
    {
        using NetworkNamespace hidden = NetworkNamespace.Open(lab.Networks[0].NamespacePath);
        using RoutingNetlink netlink = RoutingNetlink.Open(hidden);
        return netlink.Links.Get(OverlayNames.Vxlan).Index;
    }

    private static int IndexOfVxlan(TwoHosts lab) =>
        int.Parse(lab.ExecuteHidden(0, "ip", "-o", "link", "show", "dev", "mnvx0").Split(':')[0], CultureInfo.InvariantCulture);
}
