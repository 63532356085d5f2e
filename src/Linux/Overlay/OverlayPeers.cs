using MeshNet.Linux.Links;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.Overlay;

/// <summary>Applies the filters for local containers, and announces their peers' MACs to them.</summary>
internal static class OverlayPeers
{
    /// <summary>Reconciles the nftables tables. On failure running containers keep working, but new ones cannot start.</summary>
    public static OverlayOutcome Filter(OverlayNamespace hidden, OverlayPlan plan) =>
        Try(() => hidden.EndpointPorts.Ensure(plan)).Then(Admit(hidden, plan)).Then(Try(() => hidden.Multicast.Filter(plan)));

    /// <summary>Reconciles the network policy table.</summary>
    public static OverlayOutcome Admit(OverlayNamespace hidden, OverlayPlan plan) => Try(() => hidden.Policy.Ensure(plan));

    private static OverlayOutcome Try(Func<string?> edit)
    {
        try
        {
            return edit() is { } done ? new OverlayOutcome { Repairs = [done] } : OverlayOutcome.Nothing;
        }
        catch (NftablesException refusal)
        {
            return new OverlayOutcome { Errors = [refusal.Message] };
        }
    }

    /// <summary>Applies edits, and announces new and changed neighbours to local containers, which may have cached another MAC.</summary>
    /// <param name="shouldAnnounce">False before the first veth exists: there is no container to notify.</param>
    public static OverlayOutcome Carry(OverlayNamespace hidden, OverlayEdits edits, int vxlanIndex, bool shouldAnnounce)
    {
        OverlayOutcome outcome = OverlayProgrammer.Carry(edits, hidden.Netlink, vxlanIndex);
        if (!shouldAnnounce || edits.Neighbours.IsEmpty)
        {
            return outcome;
        }

        try
        {
            Announce(hidden, edits.Neighbours.Select(edit => KeyValuePair.Create(edit.Address, edit.Mac)));
            return outcome;
        }
        catch (SystemCallException exception)
        {
            return outcome.Then(new OverlayOutcome { Errors = [exception.Message] });
        }
    }

    /// <summary>For a local container with a new veth: pins its MAC to its bridge port and announces it to its neighbours.</summary>
    public static void Introduce(OverlayNamespace hidden, EndpointVeth endpoint)
    {
        int port = hidden.Netlink.Links.Get(endpoint.LinkName).Index;
        if (hidden.Netlink.Fdb.Pin([new(port, endpoint.Mac)]) is [var failure, ..])
        {
            throw failure.Error;
        }

        Announce(hidden, endpoint.Addresses.Select(address => KeyValuePair.Create(address.Address, endpoint.Mac)));
    }

    private static void Announce(OverlayNamespace hidden, IEnumerable<KeyValuePair<IPAddress, MacAddress>> neighbours)
    {
        Link bridge = hidden.Netlink.Links.Get(OverlayNames.Bridge);
        hidden.Announcer.Announce(bridge.Index, neighbours);
    }
}
