using MeshNet.Actors.Ingress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Host;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

/// <summary>
/// The firewall rules for IPv6 clients. A host may lack ip6tables, so it gets those that forward them only once a port
/// has <see cref="IngressRoute.Ipv6Targets"/>.
/// </summary>
/// <param name="addresses">Those at which the ports open; none for all.</param>
internal sealed class Ipv6Ports(GatewayHost host, ImmutableArray<IPAddress> addresses)
{
    private readonly IngressChains _chains = new(host, AddressFamily.InterNetworkV6);

    /// <summary>Forwarding is the operator's to switch on, because a forwarding host ignores router advertisements.</summary>
    public Ipv6Forwarding Read()
    {
        ImmutableArray<IPAddress> own = [];
        try
        {
            own =
            [
                .. from address in new HostNetwork(host.Netlink).ListAddresses()
                   where address.Address.AddressFamily == AddressFamily.InterNetworkV6
                   orderby address.IsBridge
                   select address.Address,
            ];
            string? obstacle = !GatewaySwitches.HasIpv6(host.Namespace) ? "IPv6 is off (net.ipv6.conf.all.disable_ipv6)"
                : !GatewaySwitches.IsForwardingIpv6(host.Namespace) ? "IPv6 forwarding is off (net.ipv6.conf.all.forwarding)"
                : BaseChain.List(host.Namespace).FirstOrDefault(MayDrop) is { } chain ? $"the nftables chain {chain} has the policy drop"
                : null;
            return new(obstacle, own);
        }
        catch (IOException failure)
        {
            return new($"its settings cannot be read: {failure.Message}", own);
        }
    }

    public void Converge(
        ImmutableArray<IngressRoute> routes, HostBridges bridges, bool isIncremental, KernelResult result)
    {
        result.Try(KernelObject.Rules, IIngressKernel.Ipv6Rules, () =>
            _chains.EnsureProxied(routes, addresses, [.. bridges.Uplinks], isIncremental));
        result.Try(KernelObject.Rules, IIngressKernel.Ipv6Rules, () => Forward(routes, bridges, isIncremental, result));
    }

    /// <summary>Once written, the rules stay as long as any port does, because open connections need them.</summary>
    private void Forward(
        ImmutableArray<IngressRoute> routes, HostBridges bridges, bool isIncremental, KernelResult result)
    {
        NftablesTable table = TableFor(routes);
        if (routes.All(route => !route.AllIpv6Targets.Any()) && !_chains.HasForwardRules && table.Read() is null)
        {
            return;
        }

        if (routes.IsEmpty)
        {
            result.Edited(table.Delete()).Edited(_chains.DeleteForwarded());
            return;
        }

        bool isAccepted = result.TryEdit(
            KernelObject.Rules, IIngressKernel.Ipv6Rules, () => _chains.EnsureForwarded(routes, isIncremental));

        // FORWARD might drop what DNAT sends there, so the proxy takes over.
        table = isAccepted ? table : TableFor([]);
        result.Edited(isIncremental ? table.Replace() : table.Ensure());

        NftablesTable TableFor(ImmutableArray<IngressRoute> some) =>
            new(IngressRules.Ipv6Table, [], IngressRules.Ipv6Body(some, addresses, bridges), host.Namespace);
    }

    /// <summary>We can add our rules to ip6tables' chain, but not to another table's.</summary>
    private static bool MayDrop(BaseChain chain) => chain is { Hook: "forward", DropsByDefault: true, IsOfIptables: false } && chain.Table.Split(' ')[0] is "ip6" or "inet";
}
