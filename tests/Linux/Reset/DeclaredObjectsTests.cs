using MeshNet.Linux.Bpf;
using MeshNet.Linux.Bridges;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Linux.Tests.Reset;

public sealed class DeclaredObjectsTests
{
    [PrivilegedFact]
    public void Reset_removes_chains_of_both_families()
    {
        const string Show = "iptables -S; ip6tables -S; iptables -t raw -S; ip rule; ip -4 route show table all";
        using TwoHosts lab = new();
        Shell("iptables -N theirs; ip rule add fwmark 7 table 7; ip route add 203.0.113.0/24 dev under");
        string before = Shell(Show);
        Shell($"""
            nft add table {BridgeRules.Table}; nft add table {Ipv6Rules.Table}
            iptables -N {BridgeRules.Chain}; iptables -A FORWARD -j {BridgeRules.Chain}
            ip6tables -N {BridgeRules.Chain}; ip6tables -A FORWARD -j {BridgeRules.Chain}
            iptables -t raw -A PREROUTING {BridgeRules.Accept}
            """);

        Assert.Empty(lab.Reset(0, [.. BridgeObjects.Declare()]).Faults);

        Assert.Equal(before, Shell(Show));
        Assert.DoesNotContain("meshnet_bridges", Shell("nft list tables"), StringComparison.Ordinal);

        // Without MeshNet's table, a rule with the same text is the operator's.
        Shell($"iptables -t raw -A PREROUTING {BridgeRules.Accept}");
        Assert.True(lab.Reset(0, [.. BridgeObjects.Declare()]).IsUnchanged);

        string Shell(string script) => lab.Hosts[0].Execute("sh", "-ec", script);
    }

    [PrivilegedTheory]
    [InlineData("mnx7948", false)]
    [InlineData("mnxtheirs", true)]
    public void Reset_detaches_only_a_declared_program_from_the_hosts_interface(string name, bool stays)
    {
        using TwoHosts lab = new();
        int link = lab.Hosts[0].Netlink.Links.Get("under").Index;
        NetworkNamespace inside = lab.Hosts[0].Namespace;
        ILinkHook hook = inside.Run(() => ILinkHook.Of(lab.Hosts[0].Netlink.Clsact, link));
        BpfAssembler code = new();
        code.Set(BpfRegister.R0, 0);
        code.Exit();
        using BpfProgram program = BpfProgram.Load(name, code.Finish());
        inside.Run(() => hook.Attach(link, program));

        Assert.Empty(lab.Reset(0).Faults);

        using BpfProgram? left = inside.Run(() => hook.Find(link, attached => attached.Name == name));
        Assert.Equal(stays, left is not null);
    }
}
