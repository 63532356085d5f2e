using MeshNet.Linux.Bpf;
using MeshNet.Linux.FastPath;
using MeshNet.Linux.Links;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Direct;

/// <summary>
/// The part of an overlay's fast path that is in the host's namespace: a <see cref="DirectProgram"/> at the link to the overlay and at the
/// interface on the segment. The links hold it. For what it does not take, <see cref="DirectRules"/> are always there.
/// </summary>
/// <param name="name">Of the link to the overlay, and so of the program.</param>
internal sealed class DirectFastPath(OverlayHost host, string name)
{
    private readonly ILinkHook _hook = TcxHook.Ingress;

    /// <summary>Has the program where the plan wants it, and nowhere else.</summary>
    /// <param name="isOn">The overlay has a fast path.</param>
    /// <exception cref="IOException">The kernel refused.</exception>
    public OverlayOutcome Ensure(OverlayPlan plan, bool isOn) => host.Namespace.Run(() =>
    {
        IReadOnlyList<Link> links = host.Netlink.Links.List();
        // Older kernels have another hook, which stops an interface for a moment when it gets its first program.
        if (!TcxHook.IsUsable(links[0].Index))
        {
            return OverlayOutcome.Nothing;
        }

        Link? overlay = links.FirstOrDefault(link => link.Name == name);
        Link? segment = links.FirstOrDefault(link => link.Name == plan.Direct!.LinkName);
        if (!isOn || overlay is null || segment is null || IsFiltered(segment))
        {
            return Clear(links);
        }

        using DirectTables tables = Fill(plan, overlay.Index, segment.Index, out OverlayOutcome outcome);
        Link[] put = [.. new[] { overlay, segment }.Where(link => _hook.Put(link.Index, tables.Program, IsOurs))];
        return outcome.Then(new OverlayOutcome { Repairs = [.. put.Select(link => $"put {link.Name} on the fast path")] })
            .Then(Clear(links.Where(link => link != overlay && link != segment)));
    });

    /// <summary>Takes the program off all links. It would stay on those that do not end with the overlay.</summary>
    public void Delete()
    {
        try
        {
            host.Namespace.Run(() => Clear(host.Netlink.Links.List()));
        }
        catch (SystemCallException)
        {
            // A kernel that refuses to say whether there is one has none.
        }
    }

    /// <summary>Whether somebody else may drop what arrives at an interface. It comes to our rules after that, but to our program before.</summary>
    private bool IsFiltered(Link segment) =>
        host.Netlink.Clsact.HasFilters(segment.Index) || BaseChain.List(host.Namespace).Any(chain => !chain.IsOwn && chain.Hook == "ingress");

    private DirectTables Fill(OverlayPlan plan, int overlay, int segment, out OverlayOutcome outcome)
    {
        Dictionary<MappedAddress, FrameMac> own = DirectEntries.Own(plan);
        Dictionary<MappedAddress, DirectMacs> peers = DirectEntries.Peers(plan);
        DirectTables? tables = DirectTables.Adopt(_hook, name, overlay, segment);
        int? changed = tables?.Own.Fill(own, (address, _) => plan.KeepUnknownEntries && !own.ContainsKey(address))
            + tables?.Peers.Fill(peers, (address, _) => plan.KeepUnknownEntries && !peers.ContainsKey(address));
        if (changed is null)
        {
            tables?.Dispose();
            tables = DirectTables.Make(name, overlay, segment, Math.Max(own.Count, peers.Count));
            changed = tables.Own.Fill(own, (_, _) => false) + tables.Peers.Fill(peers, (_, _) => false);
        }

        outcome = new OverlayOutcome { Programmed = changed ?? 0 };
        return tables!;
    }

    private OverlayOutcome Clear(IEnumerable<Link> links) => new()
    {
        Repairs = [.. links.Where(link => _hook.Clear(link.Index, IsOurs)).Select(link => $"took {link.Name} off the fast path")],
    };

    private bool IsOurs(BpfProgram program) => program.Name == name;
}
