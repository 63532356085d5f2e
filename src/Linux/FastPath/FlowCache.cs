using MeshNet.Linux.Bpf;
using MeshNet.Linux.Links;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// The part of an overlay's fast path that leads past its VXLAN device: a veth to the host's namespace, and the programs there. They write and
/// read VXLAN's headers themselves, for as long as a <see cref="FlowCacheEntry"/> lasts. The daemon tells them nothing of other hosts.
/// </summary>
internal sealed class FlowCache(OverlayHost host, string network)
{
    /// <summary>Overlays share what is at the host's interface.</summary>
    private static readonly Lock s_gate = new();

    private readonly string _hostLink = OverlayNames.FlowCacheLinkPrefix + OverlayNames.DigitsOf(network);
    private readonly ImmutableArray<string>.Builder _repairs = ImmutableArray.CreateBuilder<string>();
    private ImmutableArray<string> _errors = [];

    public OverlayOutcome Report => new() { Repairs = _repairs.ToImmutable(), Errors = _errors };

    /// <summary>Takes the programs off the host's links, unless an overlay still has a shortcut.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Release(OverlayHost host)
    {
        lock (s_gate)
        {
            IReadOnlyList<Link> links = host.Netlink.Links.List();
            if (!links.Any(IsHostEnd))
            {
                host.Namespace.Run(() => Clear(links.Where(link => TcxHook.IsUsable(link.Index)), IsOurs));
            }
        }
    }

    /// <summary>Makes the link and puts the host's programs in place. Nothing comes this way before the overlay's own program has the map.</summary>
    /// <param name="inside">The links of the overlay's namespace.</param>
    /// <returns>Null where there can be no shortcut.</returns>
    public FlowCacheTables? Open(OverlayPlan plan, LinkOperations inside)
    {
        // Over IPv6, UDP needs its checksum.
        if (plan is not { IsEncrypted: false, Direct: null, LocalVtep.AddressFamily: AddressFamily.InterNetwork })
        {
            return null;
        }

        FlowCacheTables? tables = null;
        try
        {
            lock (s_gate)
            {
                if (Underlay(plan) is { } underlay)
                {
                    tables = host.Namespace.Run(() => FlowCacheTables.Adopt(plan.UdpPort, underlay.Index)) ?? FlowCacheTables.Make(plan.UdpPort, underlay.Index);
                    host.Namespace.Run(() => Attach(plan, inside, underlay, tables));
                }

                return tables;
            }
        }
        catch (IOException refusal)
        {
            tables?.Dispose();
            _errors = [$"packets cannot go past the VXLAN device, so all go through it (meshnet.driver.fast-path = off ends the tries): {refusal.Message}"];
            return null;
        }
    }

    /// <summary>Called when no program of the overlay sends this way any more.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Close(OverlayPlan plan)
    {
        if (host.Netlink.Links.Find(_hostLink) is not { } end)
        {
            return;
        }

        using BpfMap<FlowCacheKey, FlowCacheEntry>? leases = OpenLeases(end);
        leases?.Fill(ImmutableDictionary<FlowCacheKey, FlowCacheEntry>.Empty, isKept: (peer, _) => peer.Vni != FlowCacheKey.VniOf(plan.Vni));
        // It returns when the packets that are under way have arrived.
        host.Namespace.Run(() => TcxHook.Ingress.Clear(end.Index, IsOurs));
        host.Netlink.Links.Delete(end.Index);
        _repairs.Add($"removed {_hostLink}: the settings, or the host's interface and its filters, allow no shortcut any more");
        Release(host);
    }

    /// <summary>False where there is none, and where the last packets to a MAC have shown that the host does more than send them.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public bool Leads(uint vni, MacAddress to)
    {
        using BpfMap<FlowCacheKey, FlowCacheEntry>? leases = host.Netlink.Links.Find(_hostLink) is { HasCarrier: true } end ? OpenLeases(end) : null;
        return leases is not null && !(leases.TryGet(new(FlowCacheKey.VniOf(vni), FrameMac.Of(to)), out FlowCacheEntry lease) && lease.IsRefused);
    }

    private static bool IsHostEnd(Link link) => OverlayNames.IsOurs(link, OverlayNames.FlowCacheLinkPrefix);

    private static bool IsOurs(BpfProgram program) => program.Name.StartsWith(OverlayNames.FlowCacheLinkPrefix, StringComparison.Ordinal);

    private static void Clear(IEnumerable<Link> links, Func<BpfProgram, bool> isOurs)
    {
        foreach (Link link in links)
        {
            TcxHook.Egress.Clear(link.Index, isOurs);
            TcxHook.Ingress.Clear(link.Index, isOurs);
        }
    }

    /// <summary>
    /// The Ethernet interface with the host's address. Not one where somebody polices or mirrors what arrives: our program would come first.
    /// Nor with clsact, which would stop it for a moment.
    /// </summary>
    private Link? Underlay(OverlayPlan plan) =>
        host.Netlink.Addresses.List().FirstOrDefault(own => own.Address.Equals(plan.LocalVtep)) is { } address
        && host.Netlink.Links.Find(address.LinkIndex) is { Mac: not null, IsLoopback: false, Kind: not "dummy" } link
        && host.Namespace.Run(() => TcxHook.IsUsable(link.Index)) && !host.Netlink.Clsact.HasFilters(link.Index)
            ? link
            : null;

    private void Attach(OverlayPlan plan, LinkOperations inside, Link underlay, FlowCacheTables tables)
    {
        // The link first: where anything fails, it is the sign that there is something to remove.
        (_, Link end) = new HostLink(host, inside, OverlayNames.FlowCachePort, _hostLink, isOnBridge: false).Ensure(plan, mac: null, _repairs);
        InterfaceIpv6.Disable(_hostLink);
        if (TcxHook.Ingress.Put(end.Index, tables.Decapsulation, IsOurs))
        {
            _repairs.Add($"put {_hostLink} on the fast path");
        }

        if (TcxHook.Ingress.Put(underlay.Index, tables.Decapsulation, IsOfThisMesh))
        {
            TcxHook.Egress.Put(underlay.Index, tables.Learning, IsOfThisMesh);
            _repairs.Add($"put {underlay.Name} on the fast path");
            // The address may have been another interface's.
            Clear(host.Netlink.Links.List().Where(link => link.Index != underlay.Index && !IsHostEnd(link)), IsOfThisMesh);
        }

        bool IsOfThisMesh(BpfProgram program) => program.Name == FlowCacheTables.NameOf(plan.UdpPort);
    }

    /// <summary>Null where the link has lost its program, or has that of a version with other leases.</summary>
    private BpfMap<FlowCacheKey, FlowCacheEntry>? OpenLeases(Link end)
    {
        using BpfProgram? program = host.Namespace.Run(() => TcxHook.Ingress.Find(end.Index, IsOurs));
        return program?.MapIds is [var id] ? BpfMap<FlowCacheKey, FlowCacheEntry>.OpenIfFitting(id) : null;
    }
}
