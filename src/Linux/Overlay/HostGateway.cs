using MeshNet.Linux.Links;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// This host as the gateway of an overlay: the end of a veth in the host's own namespace has the gateway's address, so that the host reaches the
/// containers here, and whoever it passes packets for does too.
/// </summary>
internal sealed class HostGateway(OverlayHost host, OverlayNamespace hidden, string network)
{
    private readonly string _name = OverlayNames.GatewayLinkPrefix + OverlayNames.DigitsOf(network);

    /// <summary>Makes all as planned. Containers reach each other whatever becomes of it.</summary>
    public OverlayOutcome Ensure(OverlayPlan plan)
    {
        ImmutableArray<string>.Builder repairs = ImmutableArray.CreateBuilder<string>();
        try
        {
            // Every host has the gateway's MAC: none may be heard on another.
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
            return new OverlayOutcome { Repairs = repairs.ToImmutable(), Errors = [$"this host does not reach its containers: {refusal.Message}"] };
        }
    }
}
