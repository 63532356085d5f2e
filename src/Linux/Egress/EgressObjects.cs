using MeshNet.Linux.Inbound;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Plans;
using MeshNet.Protocol.Egress;
using static MeshNet.Linux.Plans.KernelDeclaration;

namespace MeshNet.Linux.Egress;

/// <summary>The kernel objects of egress lists and exit hosts.</summary>
public static class EgressObjects
{
    private const string AtStart = "egress lists at a container's start";
    private const string OnNewLinks = "egress lists on new interfaces";
    private const string AfterFlush = "egress lists after a flush of nftables";

    private static readonly TransitPlan s_transit =
        new(Example.Address, Example.Address, [new(Example.Address, Example.Address, true, 1450) { Zone = 1 }]);

    public static ImmutableArray<KernelDeclaration> Declare() =>
    [
        Table(KernelPlace.Host, EgressRules.Table, "egress lists", EgressRules.Body(isDryRun: false)),
        .. EgressRules.GuardTables.Select(table => Table(KernelPlace.Host, table, AfterFlush, EgressRules.Guard)),
        Table(KernelPlace.Host, RestoredLinkHold.PortsTable, OnNewLinks, RestoredLinkHold.Body),
        Table(KernelPlace.Host, RestoredLinkHold.RoutedTable, OnNewLinks, RestoredLinkHold.Body),
        Table(KernelPlace.Container, SandboxGates.Table, OnNewLinks, SandboxGates.Body),
        Table(KernelPlace.Host, NewLinkHold.PortsTable, AtStart, NewLinkHold.PortsBody),
        Table(KernelPlace.Host, NewLinkHold.BridgesTable, AtStart, NewLinkHold.ChainOf(TableSample.InnerLink)),
        Table(KernelPlace.Host, $"{LinkRules.TablePrefix}1", "a container's egress list", LinkSample()) with
        {
            Name = $"{LinkRules.TablePrefix}*",
        },
        Table(KernelPlace.Host, WatchTable.Name, "watched containers", WatchTable.Body),
        new(KernelPlace.Host, DeclaredKind.Ebpf, Interlock.Name, AfterFlush),
        Table(
            KernelPlace.Host,
            ExitRules.Table,
            "exit hosts",
            ExitRules.Body(s_transit, EgressList.Parse(EgressRule.Internet), EgressSite.Empty)),
        new(KernelPlace.Host, DeclaredKind.IptablesChain, ExitRules.Chain, "exit hosts"),
        .. InboundObjects.Declare(),
    ];

    private static string LinkSample()
    {
        ExitHost exit = new("example", s_transit.Peers[0] with { Vtep = IPAddress.IPv6Loopback }, IsDead: false);
        ImmutableArray<EgressRule> rules = EgressList.Parse("internet tcp/25, internet").Rules;
        ContainerLink link = new(1, TableSample.InnerLink, IsIngress: false) { HasNeighbours = true };
        FilteredLink filtered = new(link, [new(rules[0], exit), new(rules[1])]);
        EgressSettings settings = new(EgressList.None, IsDryRun: false);
        EgressPlan plan = new([filtered], [], HoldsNewLinks: false, settings, EgressSite.Empty, s_transit);
        return LinkRules.Body(filtered, plan, new([new(Example.Address, 32)], Mac: null));
    }
}
