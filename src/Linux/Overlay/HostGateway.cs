using MeshNet.Linux.Links;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// This host as an overlay's gateway: a veth end in the host's namespace has the gateway address, so the host, and traffic that it forwards, can reach the
/// local containers.
/// </summary>
internal sealed class HostGateway(OverlayHost host, OverlayNamespace hidden, string network)
{
    private readonly string _name = OverlayNames.GatewayLinkPrefix + OverlayNames.DigitsOf(network);

    /// <summary>Reconciles the gateway with the plan. A failure does not affect traffic between containers.</summary>
    public OverlayOutcome Ensure(OverlayPlan plan)
    {
        ImmutableArray<string>.Builder repairs = ImmutableArray.CreateBuilder<string>();
        try
        {
            // Every host uses the same gateway MAC, so its frames must not reach other hosts.
            LinkOperations links = hidden.Netlink.Links;
            Link vxlan = links.Get(OverlayNames.Vxlan);
            if (vxlan.IsIsolated != true)
            {
                links.Set(vxlan.Index, new LinkChange { Isolated = true });
                repairs.Add($"set {vxlan.Name} isolated");
            }

            (_, Link end) = new HostLink(host, hidden.Netlink.Links, OverlayNames.GatewayPort, _name).Ensure(plan, plan.Gateway!.Mac, repairs);
            repairs.AddRange(plan.Gateway.Ensure(host.Netlink, host.Namespace, end));
            return new OverlayOutcome { Repairs = repairs.ToImmutable() };
        }
        catch (IOException refusal)
        {
            return new OverlayOutcome { Repairs = repairs.ToImmutable(), Errors = [$"this host cannot reach its containers: {refusal.Message}"] };
        }
    }
}
