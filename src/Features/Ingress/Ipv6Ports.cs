using MeshNet.Actors.Ingress;
using MeshNet.Linux.Firewall;
using MeshNet.Linux.GatewayBridge;
using MeshNet.Linux.Host;
using MeshNet.Linux.Ingress;
using MeshNet.Linux.Nftables;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

/// <summary>The firewall rules that forward IPv6 clients. A host gets none before a port has <see cref="IngressRoute.Ipv6Targets"/>: it may lack ip6tables.</summary>
/// <param name="addresses">Those at which the ports open; none for all.</param>
internal sealed class Ipv6Ports(GatewayHost host, ImmutableArray<IPAddress> addresses)
{
    private readonly ForwardRules _forward = new(host, IngressRules.Chain, AddressFamily.InterNetworkV6);
    private ImmutableArray<string> _forwarded = [];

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

    /// <summary>Once written, the rules stay as long as any port does, because open connections need them.</summary>
    public void Converge(ImmutableArray<IngressRoute> routes, string[] uplinks, bool isIncremental, KernelResult result)
    {
        NftablesTable table = new(IngressRules.Ipv6Table, [], IngressRules.Ipv6Body(routes, addresses, uplinks), host.Namespace);
        if (routes.All(route => !route.AllIpv6Targets.Any()) && _forwarded.IsEmpty && table.Read() is null)
        {
            return;
        }

        if (routes.IsEmpty)
        {
            _forwarded = [];
            result.Edited(table.Delete()).Edited(_forward.Delete());
            return;
        }

        ImmutableArray<string> forward = IngressRules.Forward(routes);
        if (!isIncremental || !forward.SequenceEqual(_forwarded))
        {
            if (!result.TryEdit(KernelObject.Rules, IIngressKernel.Ipv6Rules, () => _forward.Ensure(forward)))
            {
                // FORWARD might drop what DNAT sends there, so the proxy takes over.
                table = new(table.Name, [], IngressRules.Ipv6Body([], addresses, uplinks), host.Namespace);
            }

            _forwarded = forward;
        }

        result.Edited(isIncremental ? table.Replace() : table.Ensure());
    }

    /// <summary>We can add our rules to ip6tables' chain, but not to another table's.</summary>
    private static bool MayDrop(BaseChain chain) => chain is { Hook: "forward", DropsByDefault: true, IsOfIptables: false } && chain.Table.Split(' ')[0] is "ip6" or "inet";
}
