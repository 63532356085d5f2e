using MeshNet.Actors.Bridges;
using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Linux.Netlink;
using MeshNet.Linux.Nftables;
using MeshNet.Node.GatewayBridge;

namespace MeshNet.Node.Bridges;

/// <summary>Programs the routes (rtnetlink) and firewall rules that connect exported bridges and reach containers of routed networks.</summary>
public sealed class BridgeKernel(GatewayHost host) : IBridgeKernel
{
    private const string Raw = "raw";
    private const string Prerouting = "PREROUTING";

    private readonly NftablesTable _table = new(BridgeRules.Table, [], BridgeRules.Body, host.Namespace);
    private readonly BridgeRoutes _routes = new(host.Netlink);
    private readonly Ipv6Rules _ipv6 = new(host);
    private readonly ForwardRules _forward = new(host.Iptables, BridgeRules.Chain);

    /// <summary>The subnet of a bridge of this host; null where there is no such bridge, or it has no IPv4 address.</summary>
    /// <exception cref="NetlinkException">The netlink query failed.</exception>
    public static Block? SubnetOf(RoutingNetlink netlink, string name)
    {
        ArgumentNullException.ThrowIfNull(netlink);
        return netlink.Links.List().FirstOrDefault(link => link.Name == name) is { Kind: "bridge" } bridge
            && netlink.Addresses.List().FirstOrDefault(address =>
                address.LinkIndex == bridge.Index && address.Address.AddressFamily == AddressFamily.InterNetwork) is { } own
            ? Block.Containing(Ipv4.ToUnit(own.Address), (byte)own.PrefixLength)
            : null;
    }

    public BridgeReport Reconcile(BridgePlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        GatewayJournal journal = new();
        journal.Try(KernelObject.Bridge, "routes", () => _routes.Ensure(plan, journal));
        foreach (ExportedBridge bridge in plan.Own)
        {
            journal.Try(KernelObject.Bridge, bridge.Name, () =>
            {
                if (SubnetOf(host.Netlink, bridge.Name) != bridge.Subnet)
                {
                    journal.Failed(
                        KernelObject.Bridge,
                        $"{bridge.Subnet}",
                        $"bridge {bridge.Name} was exported with the subnet {bridge.Subnet}, which it no longer has: "
                            + $"run 'meshnet bridge export {ShellCommand.Word(bridge.Name)}' again, "
                            + $"or 'meshnet bridge withdraw {ShellCommand.Word(bridge.Name)}'");
                }
            });
        }

        journal.Try(KernelObject.Rules, "IPv6", () => _ipv6.Ensure(plan, journal));
        if (plan.Own.IsEmpty && plan.Networks.IsEmpty)
        {
            Close(journal);
        }
        else
        {
            Open(plan, journal);
        }

        GatewayReport report = journal.ToReport();
        // A network with several subnets reports the same fault for each.
        return new(report.Edits, [.. report.Faults.Distinct()]);
    }

    /// <summary>Removes all these routes and rules.</summary>
    public BridgeReport Remove()
    {
        GatewayJournal journal = new();
        journal.Try(KernelObject.Bridge, "routes", () => _routes.Remove(journal));
        journal.Try(KernelObject.Rules, "IPv6", () => _ipv6.Remove(journal));
        Close(journal);
        GatewayReport report = journal.ToReport();
        return new(report.Edits, report.Faults);
    }

    private void Open(BridgePlan plan, GatewayJournal journal)
    {
        Dictionary<string, ImmutableSortedSet<string>> sets = new()
        {
            [BridgeRules.Own] = Texts(plan.Own.Select(bridge => bridge.Subnet)),
            [BridgeRules.Others] = Texts(plan.Others.Select(other => other.Bridge.Subnet)),
            [BridgeRules.Hosts] = Texts(plan.Hosts.Where(address => address.AddressFamily == AddressFamily.InterNetwork)),
            [BridgeRules.Networks] = Texts(plan.Networks.Where(network => network.HasIpv4).Select(network => network.Subnet)),
        };
        if (!plan.Networks.IsEmpty && ReversePath.Fault(host.Namespace) is { } fault)
        {
            journal.Failed(KernelObject.Rules, "rp_filter", fault);
        }

        journal.TryEdit(KernelObject.Rules, BridgeRules.Table, () => _table.Ensure(sets, (_, _) => false));
        journal.TryEdit(KernelObject.Rules, BridgeRules.Chain, () => _forward.Ensure([BridgeRules.Accept]));
        // Not reported as a repair: Docker adds its first DROP rule with a container, long after these rules, and that is not drift.
        journal.Try(KernelObject.Rules, Raw, () =>
        {
            if (HasRawDrops())
            {
                host.Iptables.EnsureRule(Raw, Prerouting, BridgeRules.Accept.Split(' '));
            }
        });
    }

    private void Close(GatewayJournal journal)
    {
        if (_table.Read() is null)
        {
            return;
        }

        journal.TryEdit(
            KernelObject.Rules,
            Raw,
            () => HasRawDrops() && host.Iptables.RemoveRule(Raw, Prerouting, BridgeRules.Accept.Split(' ')) ? "removed a rule from the iptables raw table" : null);
        journal.TryEdit(KernelObject.Rules, BridgeRules.Chain, () => _forward.Delete() ? $"removed iptables chain {BridgeRules.Chain}" : null);
        journal.TryEdit(KernelObject.Rules, BridgeRules.Table, _table.Delete);
    }

    /// <summary>Whether Docker (28 and later) has DROP rules in the raw table. Otherwise the table does not exist and must not be created.</summary>
    private bool HasRawDrops() => host.Iptables.Run("-t", Raw, "-S", Prerouting).Output.Contains("-j DROP", StringComparison.Ordinal);

    private static ImmutableSortedSet<string> Texts<T>(IEnumerable<T> values) => values.Select(value => $"{value}").ToImmutableSortedSet(StringComparer.Ordinal);
}
