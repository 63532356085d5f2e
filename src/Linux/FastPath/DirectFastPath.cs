using MeshNet.Linux.Bpf;
using MeshNet.Linux.Devices;
using MeshNet.Linux.Links;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.OverlayRules;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// The host-namespace part of an overlay's eBPF fast path: a <see cref="DirectProgram"/> attached to the overlay's veth and to the interface on the L2 segment.
/// Packets that it does not handle fall back to <see cref="DirectRules"/>.
/// </summary>
/// <param name="name">The name of the overlay's veth, and also of the program.</param>
internal sealed class DirectFastPath(IHostNamespace host, string name)
{
    private readonly ILinkHook _hook = TcxHook.Ingress;

    /// <summary>Attaches the program where the plan wants it, and detaches it elsewhere.</summary>
    /// <param name="isOn">The overlay has a fast path.</param>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Ensure(OverlayPlan plan, bool isOn, KernelResult result) => host.Namespace.Run(() =>
    {
        IReadOnlyList<Link> links = host.Netlink.Links.List();

        // Older kernels have only clsact, which briefly stalls an interface when the first program is attached.
        if (!TcxHook.IsUsable(links[0].Index))
        {
            return;
        }

        Link? overlay = links.FirstOrDefault(link => link.Name == name);
        Link? segment = links.FirstOrDefault(link => link.Name == plan.Direct!.LinkName);
        Link[] wanted = !isOn || overlay is null || segment is null || IsFiltered(segment) || !host.PeerRedirect.IsSafeFrom(segment, host.Netlink.Links)
            ? []
            : [overlay, segment];
        if (wanted.Length > 0)
        {
            using DirectTables tables = Fill(plan, overlay!.Index, segment!.Index, result);
            result.Edits.AddRange(wanted.Where(link => _hook.Put(link.Index, tables.Program, IsOurs)).Select(link => $"put {link.Name} on the fast path"));
        }

        result.Edits.AddRange(Clear(links.Except(wanted)));
    });

    /// <summary>Detaches the program from all links, including those that outlive the overlay.</summary>
    public void Delete()
    {
        try
        {
            host.Namespace.Run(() => Clear(host.Netlink.Links.List()));
        }
        catch (SystemCallException)
        {
            // A kernel that refuses the query has no program attached.
        }
    }

    /// <summary>Whether an interface has foreign ingress filters. They run before our nftables rules, but our program would bypass them.</summary>
    private bool IsFiltered(Link segment) =>
        host.Netlink.Clsact.HasFilters(segment.Index) || BaseChain.List(host.Namespace).Any(chain => !chain.IsOwn && chain.Hook == "ingress");

    private DirectTables Fill(OverlayPlan plan, int overlay, int segment, KernelResult result)
    {
        Dictionary<MappedAddress, FrameMac> own = DirectEntries.Own(plan);
        Dictionary<MappedAddress, DirectMacs> peers = DirectEntries.Peers(plan);
        DirectTables? tables = DirectTables.Adopt(_hook, name, overlay, segment);
        int? changed = tables?.Own.Fill(own, (address, _) => plan.KeepsUnknown && !own.ContainsKey(address))
            + tables?.Peers.Fill(peers, (address, _) => plan.KeepsUnknown && !peers.ContainsKey(address));
        if (changed is null)
        {
            tables?.Dispose();
            tables = DirectTables.Make(name, overlay, segment, Math.Max(own.Count, peers.Count));
            changed = tables.Own.Fill(own, (_, _) => false) + tables.Peers.Fill(peers, (_, _) => false);
        }

        result.Programmed += changed ?? 0;
        return tables!;
    }

    private string[] Clear(IEnumerable<Link> links) => [.. links.Where(link => _hook.Clear(link.Index, IsOurs)).Select(link => $"took {link.Name} off the fast path")];

    private bool IsOurs(BpfProgram program) => program.Name == name;
}
