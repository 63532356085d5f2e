using MeshNet.Actors.Bridges;
using MeshNet.Linux.Bridges;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.Netlink;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.RtNetlink;

namespace MeshNet.Features.Bridges;

/// <summary>Programs the routes (rtnetlink) and firewall rules that connect exported bridges and reach containers of routed networks.</summary>
public sealed class BridgeKernel(GatewayHost host) : IBridgeKernel
{
    private readonly NftablesTable _table = new(BridgeRules.Table, [], BridgeRules.Body, host.Namespace);
    private readonly BridgeRoutes _routes = new(host.Netlink);
    private readonly Ipv6Rules _ipv6 = new(host);
    private readonly ForwardRules _forward = new(host, BridgeRules.Chain);

    /// <summary>The subnet of a bridge of this host; null where there is no such bridge, or it has no IPv4 address.</summary>
    /// <exception cref="NetlinkException">The netlink query failed.</exception>
    public static Block? SubnetOf(RoutingNetlink netlink, string name)
    {
        ArgumentNullException.ThrowIfNull(netlink);
        return netlink.Links.ListOfKind("bridge").FirstOrDefault(link => link.Name == name) is { } bridge
            && netlink.Addresses.ListOf(bridge.Index)
                .FirstOrDefault(address => address.Address.AddressFamily == AddressFamily.InterNetwork) is { } own
            ? Block.Containing(Ipv4.ToUnit(own.Address), (byte)own.PrefixLength)
            : null;
    }

    public KernelResult Reconcile(BridgePlan plan)
    {
        ArgumentNullException.ThrowIfNull(plan);
        KernelResult result = new();
        result.Try(KernelObject.Bridge, "routes", () => _routes.Ensure(plan, result));
        foreach (ExportedBridge bridge in plan.Own)
        {
            result.Try(KernelObject.Bridge, bridge.Name, () =>
            {
                if (SubnetOf(host.Netlink, bridge.Name) != bridge.Subnet)
                {
                    result.Failed(KernelObject.Bridge, BridgeProblems.ExportOutdated.Raise($"{bridge.Subnet}", (bridge: bridge.Name, subnet: $"{bridge.Subnet}")));
                }
                else if (DockerTable.Read(host.Namespace).FindDrop($"{bridge.Subnet}", $"exported bridge {bridge.Name}", bridge.Name) is { } drop)
                {
                    result.Failed(KernelObject.Bridge, drop);
                }
            });
        }

        result.Try(KernelObject.Rules, "IPv6", () => _ipv6.Ensure(plan, result));
        if (plan.Own.IsEmpty && plan.Networks.IsEmpty)
        {
            result.Try(KernelObject.Rules, BridgeRules.Table, () => Close(result));
        }
        else
        {
            Open(plan, result);
        }

        return result;
    }

    /// <summary>Removes all these routes and rules.</summary>
    public KernelResult Remove()
    {
        KernelResult result = new();
        result.Try(KernelObject.Bridge, "routes", () => _routes.Remove(result));
        result.Try(KernelObject.Rules, "IPv6", () => _ipv6.Remove(result));
        result.Try(KernelObject.Rules, BridgeRules.Table, () => Close(result));
        return result;
    }

    private void Open(BridgePlan plan, KernelResult result)
    {
        Dictionary<string, ImmutableSortedSet<string>> sets = new()
        {
            [BridgeRules.Own] = NftablesTable.Elements(plan.Own.Select(bridge => bridge.Subnet)),
            [BridgeRules.Others] = NftablesTable.Elements(plan.Others.Select(other => other.Bridge.Subnet)),
            [BridgeRules.Hosts] = NftablesTable.Elements(plan.Hosts.Where(address => address.AddressFamily == AddressFamily.InterNetwork)
                .Concat(plan.Transit.Select(peer => peer.Address))),
            [BridgeRules.Networks] = NftablesTable.Elements(plan.Networks.Where(network => network.HasIpv4).Select(network => network.Subnet)),
        };
        if (!plan.Networks.IsEmpty && ReversePath.IsStrict(host.Namespace))
        {
            result.Failed(KernelObject.Setting, BridgeProblems.StrictReversePath.Raise("rp_filter"));
        }

        result.TryEdit(KernelObject.Rules, BridgeRules.Table, () => _table.Ensure(sets));
        result.TryEdit(KernelObject.Rules, BridgeRules.Chain, () => _forward.Ensure([BridgeRules.Accept]));
        // Not reported as a repair: Docker adds its first DROP rule with a container, long after these rules, and that is not drift.
        result.Try(KernelObject.Rules, RawRule.Raw, () => RawRule.Ensure(host));
    }

    private void Close(KernelResult result)
    {
        if (_table.Read() is null)
        {
            return;
        }

        result.TryEdit(KernelObject.Rules, RawRule.Raw, () => IptablesBackends.RemoveRule(host, RawRule.Name));
        result.TryEdit(KernelObject.Rules, BridgeRules.Chain, _forward.Delete);
        result.TryEdit(KernelObject.Rules, BridgeRules.Table, _table.Delete);
    }
}
