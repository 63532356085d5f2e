using MeshNet.Linux.Devices;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.OverlayRules;
using MeshNet.Linux.Plans;

namespace MeshNet.Linux.Overlay;

/// <summary>
/// An overlay's direct path to its host's L2 segment: a veth between its bridge and the host's namespace, and the rules there. The bridge's FDB selects this
/// path or VXLAN, which is always available, for each remote container.
/// </summary>
internal sealed class DirectPath(OverlayHost host, OverlayNamespace hidden, string network)
{
    private readonly string _hostLink = OverlayNames.DirectLinkPrefix + OverlayNames.DigitsOf(network);
    private readonly string _table = $"netdev {OverlayNames.DirectTable}_{OverlayNames.DigitsOf(network)}";
    private readonly string _guard = $"inet {OverlayNames.DirectTable}_{OverlayNames.DigitsOf(network)}";

    /// <summary>The eBPF fast path, which lets most packets skip the rules in the host's namespace.</summary>
    public DirectFastPath Fast => new(host, _hostLink);

    /// <summary>Reconciles the direct path with the plan. What cannot be sent directly goes through VXLAN.</summary>
    /// <exception cref="NetlinkException">The kernel's state cannot be read.</exception>
    public void Ensure(OverlayPlan plan, VxlanPorts vxlans, KernelResult result)
    {
        try
        {
            vxlans.Steer(plan, plan.Direct!.LinkName is { } segment ? EnsurePath(plan, segment, result) : null, result);
        }
        catch (IOException refusal)
        {
            vxlans.Steer(plan, direct: null, result);
            result.Failed(KernelObject.Link, _hostLink, $"the direct path cannot be set up, so all traffic uses VXLAN: {refusal.Message}");
        }
    }

    /// <summary>Removes the rules; the veth is deleted with the overlay's other links.</summary>
    public void Delete()
    {
        if (hidden.Netlink.Links.Find(OverlayNames.DirectPort) is not null)
        {
            Fast.Delete();
            NftablesTable.Delete(_table, host.Namespace);
            NftablesTable.Delete(_guard, host.Namespace);
        }
    }

    private int EnsurePath(OverlayPlan plan, string segment, KernelResult result)
    {
        (Link port, _) = new HostLink(host, hidden.Netlink.Links, OverlayNames.DirectPort, _hostLink).Ensure(plan, mac: null, result);

        // The host itself must not send on this link.
        PlanDiffer.Apply(host.Netlink, new(), new() { Sysctls = [InterfaceIpv6.Off(_hostLink)] });
        Ensure(new(DirectRules.HiddenTable, [], DirectRules.HiddenBody, hidden.Namespace), []);
        Ensure(new(_guard, [], DirectRules.GuardBody, host.Namespace), DirectRules.GuardElements(plan));
        string body = DirectRules.Body(WithIndex(_hostLink), WithIndex(segment), plan.Direct!.Mac);
        Ensure(new(_table, [], body, host.Namespace, _hostLink, segment), DirectRules.Elements(plan));
        return port.Index;

        (string, int) WithIndex(string link) => (link, host.Netlink.Links.Get(link).Index);

        void Ensure(NftablesTable table, Dictionary<string, ImmutableSortedSet<string>> wanted)
        {
            HashSet<(string, string)> keys = [.. wanted.SelectMany(set => set.Value, (set, element) => (set.Key, DirectRules.KeyOf(element)))];
            result.Edited(table.Ensure(wanted, (set, element) => plan.KeepsUnknown && !keys.Contains((set, DirectRules.KeyOf(element)))));
        }
    }
}
