using MeshNet.Linux.Bpf;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Overlay;
using MeshNet.Linux.Tests.Overlay;

namespace MeshNet.Linux.Tests.Direct;

/// <summary>The same past the bridge, and past the rules in the hosts' namespaces.</summary>
public sealed class DirectFastPathTests : DirectTests
{
    private const string OverlayLink = "mnd00000000000d";
    private const int Pings = 50;

    private protected override bool HasFastPath => true;

    private protected override bool NeedsRules => !TcxFactAttribute.IsKnown;

    [TcxFact]
    public void The_direct_fast_path_passes_neither_bridge_nor_rules_and_nothing_is_left_of_it()
    {
        using TwoHosts lab = new(hasFastPath: true);
        Attach(lab, isReached: true);
        Assert.Equal(0, PacketsByTheRules(lab));
        Assert.Equal(1, Programs(lab, "under"));
        Assert.Empty(lab.Networks[1].Apply(Plan(lab, 1, isReached: true) with { HasFastPath = false }).Faults);
        Assert.Equal(Pings, PacketsByTheRules(lab));
        Assert.Equal(0, Programs(lab, "under"));
        Assert.Empty(lab.Networks[1].Apply(Plan(lab, 1, isReached: true)).Faults);
        Assert.Equal(1, Programs(lab, "under"));
        lab.Networks[1].Delete();
        Assert.Equal(0, Programs(lab, "under"));
    }

    [PrivilegedFact]
    public void Nothing_is_lost_while_it_comes_and_goes()
    {
        using TwoHosts lab = new(hasFastPath: true);
        Attach(lab, isReached: true);
        Task<string> pings = Task.Run(() => lab.Containers[0].Execute("ping", "-q", "-i", "0.001", "-c", "1000", "10.0.0.2"));
        for (int round = 0; !pings.IsCompleted; round++)
        {
            Assert.Empty(lab.Networks[round % 2].Apply(Plan(lab, round % 2, isReached: true) with { HasFastPath = round % 4 > 1 }).Faults);
        }

        Assert.Contains(" 0% packet loss", pings.GetAwaiter().GetResult(), StringComparison.Ordinal);
    }

    [TcxFact]
    public void The_direct_fast_path_outlives_the_daemon_and_the_next_one_finds_nothing_to_do()
    {
        using TwoHosts lab = new(hasFastPath: true);
        Attach(lab, isReached: true);
        lab.Networks[1].Dispose();
        Assert.Equal(0, PacketsByTheRules(lab));
        using OverlayHost next = lab.OpenHost(1);
        using OverlayNetwork network = next.Open(TwoHosts.NetworkName);
        KernelResult outcome = network.Apply(Plan(lab, 1, isReached: true));
        Assert.True(outcome.IsUnchanged, string.Join("; ", outcome.Edits));
    }

    [TcxFact]
    public void What_somebody_changed_is_put_right()
    {
        using TwoHosts lab = new(hasFastPath: true);
        Attach(lab, isReached: true);
        AtHost(lab, links =>
        {
            using DirectTables tables = DirectTables.Adopt(TcxHook.Ingress, OverlayLink, links(OverlayLink), links("under"))!;
            Assert.True(tables.Own.Remove(MappedAddress.Of(IPAddress.Parse("10.0.0.2"))));
            Assert.True(tables.Own.TrySet(MappedAddress.Of(IPAddress.Parse("10.0.0.9")), default));
            TcxHook.Ingress.Detach(links("under"), tables.Program);
        });
        KernelResult outcome = lab.Networks[1].Apply(Plan(lab, 1, isReached: true));
        Assert.Equal<string>(["put under on the fast path"], outcome.Edits);
        Assert.Equal(2, outcome.Programmed);
        Assert.Equal(0, PacketsByTheRules(lab));
    }

    [TcxFact]
    public void A_chain_of_somebody_else_at_the_interface_comes_first() => ComesFirst(host => host.Execute(
        "nft", "add table netdev shut; add chain netdev shut seen { type filter hook ingress device under priority -10; }"));

    [TcxFact]
    public void A_filter_of_somebody_else_at_the_interface_comes_first() => ComesFirst(host =>
    {
        BpfAssembler code = new();
        code.Set(BpfRegister.R0, FrameCode.Continue);
        code.Exit();
        using BpfProgram program = BpfProgram.Load("other", code.Finish());
        host.Netlink.Clsact.Attach(host.Netlink.Links.Get("under").Index, program);
    });

    private static void ComesFirst(Action<TestNamespace> filter)
    {
        using TwoHosts lab = new(hasFastPath: true);
        Attach(lab, isReached: true);
        filter(lab.Hosts[1]);
        KernelResult outcome = lab.Networks[1].Apply(Plan(lab, 1, isReached: true));
        Assert.Equal<string>([$"took {OverlayLink} off the fast path", "took under off the fast path"], outcome.Edits.Order(StringComparer.Ordinal));
        Assert.Equal(Pings, PacketsByTheRules(lab));
        Assert.Null(lab.Networks[1].FastPathError);
    }

    /// <summary>How many of the packets from one container to the other the rules of the receiving host have seen.</summary>
    private static int PacketsByTheRules(TwoHosts lab)
    {
        lab.Hosts[1].Execute("nft", "add table netdev meshnet_count; add chain netdev meshnet_count seen { type filter hook ingress device under priority -20; }");
        lab.Hosts[1].Execute("nft", "add rule netdev meshnet_count seen ip daddr 10.0.0.2 ip protocol icmp counter");
        lab.Containers[0].Execute("ping", "-q", "-i", "0.002", "-c", $"{Pings}", "10.0.0.2");
        string rules = lab.Hosts[1].Execute("nft", "list", "table", "netdev", "meshnet_count");
        lab.Hosts[1].Execute("nft", "delete", "table", "netdev", "meshnet_count");
        return int.Parse(rules.Split("packets ")[1].Split(' ')[0], CultureInfo.InvariantCulture);
    }

    private static int Programs(TwoHosts lab, string link)
    {
        int count = 0;
        AtHost(lab, links =>
        {
            ImmutableArray<BpfProgram> programs = TcxHook.Ingress.List(links(link));
            count = programs.Length;
            Array.ForEach([.. programs], program => program.Dispose());
        });
        return count;
    }

    /// <summary>Looks at the receiving host, with the indices of its links by their names.</summary>
    private static void AtHost(TwoHosts lab, Action<Func<string, int>> look) =>
        lab.Hosts[1].Namespace.Run(() => look(name => lab.Hosts[1].Netlink.Links.Get(name).Index));
}
