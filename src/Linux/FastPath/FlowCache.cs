using MeshNet.Linux.Bpf;
using MeshNet.Linux.Devices;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Plans;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// The part of an overlay's fast path that bypasses its VXLAN device: a veth to the host's namespace, and the eBPF programs there. They encapsulate and
/// decapsulate while a <see cref="FlowCacheEntry"/> is valid. Entries are learned from traffic, not from the daemon.
/// </summary>
internal sealed class FlowCache(IHostNamespace host, string network)
{
    /// <summary>All overlays share the programs on the underlay interface.</summary>
    private static readonly Lock s_gate = new();

    private readonly string _hostLink = OverlayNames.FlowCacheLinkPrefix + OverlayNames.DigitsOf(network);

    /// <summary>Detaches the programs from the host's links, unless an overlay still has a flow cache.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public static void Release(IHostNamespace host)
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

    /// <summary>Creates the veth and attaches the host's programs. No traffic uses them until the overlay's own program has the map.</summary>
    /// <param name="inside">The links of the overlay's namespace.</param>
    /// <returns>Null if a flow cache is not possible.</returns>
    public FlowCacheTables? Open(OverlayPlan plan, LinkOperations inside, KernelResult result)
    {
        // Over IPv6 the UDP checksum is mandatory.
        if (plan is not { IsEncrypted: false, Direct: null, Source.AddressFamily: AddressFamily.InterNetwork })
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
                    host.Namespace.Run(() => Attach(plan, inside, underlay, tables, result));
                }

                return tables;
            }
        }
        catch (IOException refusal)
        {
            tables?.Dispose();
            result.Failed(
                KernelObject.Link,
                _hostLink,
                $"the flow cache cannot be set up, so all traffic uses the VXLAN device (meshnet.driver.fast-path = off stops the retries): {refusal.Message}");
            return null;
        }
    }

    /// <summary>Call this once no program of the overlay uses the flow cache.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Close(OverlayPlan plan, KernelResult result)
    {
        if (host.Netlink.Links.Find(_hostLink) is not { } end)
        {
            return;
        }

        using BpfMap<FlowCacheKey, FlowCacheEntry>? cache = OpenCache(end);
        cache?.Fill(ImmutableDictionary<FlowCacheKey, FlowCacheEntry>.Empty, isKept: (peer, _) => peer.Vni != FlowCacheKey.VniOf(plan.Vni));
        // Detaching returns once the packets in flight are delivered.
        host.Namespace.Run(() => TcxHook.Ingress.Clear(end.Index, IsOurs));
        host.Netlink.Links.Delete(end.Index);
        result.Edited($"removed {_hostLink}: the settings, or the host's interface and its filters, no longer allow a flow cache");
        Release(host);
    }

    /// <summary>False if there is no flow cache, or the last probe packets to the MAC did not leave the host as plain VXLAN.</summary>
    /// <exception cref="IOException">The kernel refused.</exception>
    public bool IsUsedFor(uint vni, MacAddress to)
    {
        using BpfMap<FlowCacheKey, FlowCacheEntry>? cache = host.Netlink.Links.Find(_hostLink) is { HasCarrier: true } end ? OpenCache(end) : null;
        return cache is not null && !(cache.TryGet(new(FlowCacheKey.VniOf(vni), FrameMac.Of(to)), out FlowCacheEntry entry) && entry.IsRefused);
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
    /// The Ethernet interface with the host's address. Null if it has tc ingress filters (policing, mirroring), which our program would bypass, or if the
    /// kernel has only clsact, which would briefly stall it.
    /// </summary>
    private Link? Underlay(OverlayPlan plan) =>
        host.Netlink.Addresses.ListIpv4().FirstOrDefault(own => own.Address.Equals(plan.Source)) is { } address
        && host.Netlink.Links.Find(address.LinkIndex) is { Mac: not null, IsLoopback: false, Kind: not "dummy" } link
        && host.Namespace.Run(() => TcxHook.IsUsable(link.Index)) && !host.Netlink.Clsact.HasFilters(link.Index)
        && host.PeerRedirect.IsSafeFrom(link, host.Netlink.Links)
            ? link
            : null;

    private void Attach(OverlayPlan plan, LinkOperations inside, Link underlay, FlowCacheTables tables, KernelResult result)
    {
        // Create the link first: if a later step fails, it shows that there is something to clean up.
        (_, Link end) = new HostLink(host, inside, OverlayNames.FlowCachePort, _hostLink, isOnBridge: false).Ensure(plan, mac: null, result);
        PlanDiffer.Apply(host.Netlink, new(), new() { Sysctls = [InterfaceIpv6.Off(_hostLink)] });
        if (TcxHook.Ingress.Put(end.Index, tables.Decapsulation, IsOurs))
        {
            result.Edited($"put {_hostLink} on the fast path");
        }

        if (TcxHook.Ingress.Put(underlay.Index, tables.Decapsulation, IsOfThisMesh))
        {
            TcxHook.Egress.Put(underlay.Index, tables.Learning, IsOfThisMesh);
            result.Edited($"put {underlay.Name} on the fast path");
            // The address may have moved here from another interface.
            Clear(host.Netlink.Links.List().Where(link => link.Index != underlay.Index && !IsHostEnd(link)), IsOfThisMesh);
        }

        bool IsOfThisMesh(BpfProgram program) => program.Name == FlowCacheTables.NameOf(plan.UdpPort);
    }

    /// <summary>Null if the link has lost its program, or has one of a version with a different entry layout.</summary>
    private BpfMap<FlowCacheKey, FlowCacheEntry>? OpenCache(Link end)
    {
        using BpfProgram? program = host.Namespace.Run(() => TcxHook.Ingress.Find(end.Index, IsOurs));
        return program?.MapIds is [var id] ? BpfMap<FlowCacheKey, FlowCacheEntry>.OpenIfFitting(id) : null;
    }
}
