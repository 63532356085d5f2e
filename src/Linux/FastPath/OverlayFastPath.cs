using MeshNet.Linux.Bpf;
using MeshNet.Linux.Devices;
using MeshNet.Linux.Host;
using MeshNet.Linux.Links;
using MeshNet.Linux.Names;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// The eBPF fast path: programs on an overlay's bridge ports that forward known traffic without the bridge. The links hold them, so they outlive the daemon and
/// are removed with the overlay. Without a program or an entry a packet takes the bridge, so a failure here drops nothing.
/// </summary>
internal sealed class OverlayFastPath(NetworkNamespace hidden, RoutingNetlink netlink, ILinkHook? hook = null, PeerRedirect? redirect = null) : IDisposable
{
    private readonly OverlayHooks _hooks = new(hidden, netlink, hook);
    private FastPathTables? _tables;

    /// <summary>Why the fast path is off although the plan enables it; null if there is no error.</summary>
    public string? Error { get; private set; }

    /// <summary>Reconciles programs and maps with the plan.</summary>
    /// <param name="direct">The part in the host's namespace; null if all packets between hosts use VXLAN.</param>
    /// <param name="flowCache">Null: VXLAN traffic always uses the VXLAN device.</param>
    public KernelResult Ensure(OverlayPlan plan, DirectFastPath? direct = null, FlowCache? flowCache = null)
    {
        Error = null;
        KernelResult result = new();
        Try(() =>
        {
            Error = plan.HasFastPath && BaseChain.List(hidden).FirstOrDefault(chain => !chain.IsOwn) is { } other
                ? $"the table {other.Table} in the overlay's namespace may filter packets there"
                : null;
            bool isOn = plan.HasFastPath && Error is null;
            using FlowCacheTables? shared = isOn ? flowCache?.Open(plan, netlink.Links, result) : null;
            result.Add(hidden.Run(() => isOn ? Use(plan, shared) : Leave()));
            if (shared is null)
            {
                flowCache?.Close(plan, result);
            }

            direct?.Ensure(plan, isOn, result);
        });
        if (!plan.HasFastPath)
        {
            // A kernel that refuses the query has no program attached.
            Error = null;
        }

        return result;
    }

    /// <summary>Adds a local container whose link exists. Until then its packets take the bridge.</summary>
    public void Add(OverlayPlan plan, OverlayLink endpoint) => Edit(tables =>
    {
        Link port = netlink.Links.Get(endpoint.Name);
        bool isClosed = endpoint.AllowEntries is not null;
        if (AllowedSource.Of(plan, endpoint, port.Index).All(one => tables.Sources.TrySet(one, isClosed)))
        {
            tables.Targets.TrySet(FrameMac.Of(endpoint.Mac), new(port.Index, isClosed));
        }

        _hooks.AttachToNew(port, tables.Program);
    });

    /// <summary>Called before the link is deleted, so that packets for it take the bridge.</summary>
    public void Remove(Link port) => Edit(tables =>
    {
        foreach (AllowedSource source in tables.Sources.Read().Keys.Where(source => source.LinkIndex == port.Index))
        {
            tables.Sources.Remove(source);
            if (tables.Targets.TryGet(source.Mac, out FastTarget target) && target.LinkIndex == source.LinkIndex)
            {
                tables.Targets.Remove(source.Mac);
            }
        }
    });

    /// <summary>Mirrors edits of the VXLAN device's FDB into the target map.</summary>
    public void Follow(OverlayEdits edits) => Edit(tables =>
    {
        foreach (FrameMac mac in edits.Fdb.Where(edit => !edit.Mac.IsMulticast).Select(edit => FrameMac.Of(edit.Mac)))
        {
            // A local container takes precedence, as it does in the bridge.
            if (!tables.Targets.TryGet(mac, out FastTarget target) || netlink.Links.Find(target.LinkIndex) is null)
            {
                tables.Targets.TrySet(mac, new(tables.Uplinks.Vxlan));
            }
        }

        foreach (FrameMac mac in edits.FdbRemovals.Select(edit => FrameMac.Of(edit.Mac)))
        {
            if (tables.Targets.TryGet(mac, out FastTarget target) && tables.Uplinks.Has(target.LinkIndex))
            {
                tables.Targets.Remove(mac);
            }
        }
    });

    /// <summary>Which of a local container's packets to a MAC take the fast path, whichever process attached it.</summary>
    public FastPackets Takes(OverlayPlan plan, OverlayLink endpoint, MacAddress to)
    {
        Link[] ends = Ends(hasFlowCache: true);
        if (ends.FirstOrDefault(link => link.Name == endpoint.Name) is not { } port || ends.All(link => link.Name != OverlayNames.Vxlan))
        {
            return FastPackets.None;
        }

        FastPackets taken = FastPackets.None;
        Try(() =>
        {
            using FastPathTables? tables =
                hidden.Run(() => FastPathTables.Adopt(_hooks.Supported(port), Uplinks(ends)));
            bool isClosed = false;
            if (tables is not null && tables.Targets.TryGet(FrameMac.Of(to), out FastTarget target)
                && AllowedSource.Of(plan, endpoint, port.Index).All(one => tables.Sources.TryGet(one, out isClosed)))
            {
                taken = isClosed || target.IsClosed ? FastPackets.EstablishedTcp : FastPackets.All;
            }
        });
        return taken;
    }

    public void Dispose() => _tables?.Dispose();

    private void Edit(Action<FastPathTables> edit)
    {
        if (_tables is { } tables)
        {
            Try(() => edit(tables));
        }
    }

    private void Try(Action action)
    {
        try
        {
            action();
        }
        catch (IOException refusal)
        {
            Error = $"it needs Linux 5.10 and permission to load BPF programs: {refusal.Message}";
        }
    }

    private KernelResult Use(OverlayPlan plan, FlowCacheTables? flowCache)
    {
        Link[] ends = Ends(hasFlowCache: flowCache is not null);
        FastPathUplinks uplinks = Uplinks(ends);
        Link[] ports = [.. ends.Where(link => !uplinks.Has(link.Index))];
        HashSet<MacAddress> direct = uplinks.Direct == 0 ? [] : [.. netlink.Fdb.ListPinned(uplinks.Direct).Select(pinned => pinned.Mac)];
        FastPathEntries wanted = new(plan, ports, uplinks, direct);
        if (_tables?.Uplinks != uplinks)
        {
            _tables?.Dispose();
            _tables = FastPathTables.Adopt(_hooks.Supported(ends[0]), uplinks);
        }

        int? changed = _tables?.GoesWith(flowCache) == true ? _tables.Fill(wanted) : null;
        if (changed is null)
        {
            FastPathTables made = FastPathTables.Make(uplinks, Math.Max(wanted.Targets.Count, wanted.Sources.Count), flowCache);
            made.Fill(wanted);
            _tables?.Dispose();
            _tables = made;
        }

        int attached = ends.Count(link => _hooks.InUse(link).Put(link.Index, _tables!.Program, FastPathTables.IsOurs));
        if (changed is null)
        {
            RenewNatEnds();
        }

        return new KernelResult()
            .Edited(attached == 0 ? null : $"put {(attached == 1 ? "1 link" : $"{attached} links")} on the fast path")
            .Edited(changed is null or 0 ? null : $"changed {(changed == 1 ? "1 entry" : $"{changed} entries")} of the fast path");
    }

    private KernelResult Leave()
    {
        _tables?.Dispose();
        _tables = null;
        int left = Ends(hasFlowCache: false).Concat(NatEnds())
            .Count(link => _hooks.InUse(link).Clear(link.Index, FastPathTables.IsOurs));
        return new KernelResult().Edited(left == 0 ? null : $"took {(left == 1 ? "1 link" : $"{left} links")} off the fast path");
    }

    /// <summary>A link to the gateway bridge gets its first program from <see cref="NatFastPath"/>.</summary>
    private void RenewNatEnds()
    {
        foreach (Link end in NatEnds())
        {
            using BpfProgram? former = _hooks.Find(end);
            if (former is not null)
            {
                _hooks.InUse(end).Put(end.Index, _tables!.Program, FastPathTables.IsOurs);
            }
        }
    }

    private IEnumerable<Link> NatEnds() => netlink.Links.List().Where(OverlayNames.IsNatEnd);

    private FastPathUplinks Uplinks(Link[] ends)
    {
        Link vxlan = ends.First(link => link.Name == OverlayNames.Vxlan);
        return new(
            vxlan.Index,
            ends.FirstOrDefault(link => link.Name == OverlayNames.DirectPort)?.Index ?? 0,
            ends[0] is { Name: OverlayNames.FlowCachePort, PeerIndex: { } hostEnd } && vxlan.Vxlan is { } settings ? new(ends[0].Index, hostEnd, settings.Vni) : null)
        {
            UsesVeth = !(redirect ?? PeerRedirect.OfThisKernel).IsCounted,
        };
    }

    /// <summary>The uplinks and the containers' links. What the host sends as a gateway takes the bridge.</summary>
    /// <param name="hasFlowCache">Includes the flow cache's veth. It has no bridge to fall back to, so it gets its program first and never loses it.</param>
    private Link[] Ends(bool hasFlowCache) =>
    [
        .. netlink.Links.List()
            .Where(link => link.Name switch
            {
                OverlayNames.Vxlan => true,
                OverlayNames.FlowCachePort => hasFlowCache,
                OverlayNames.GatewayPort => false,
                _ when OverlayNames.IsNatEnd(link) => false,
                _ => link.Kind == "veth" && OverlayNames.IsOurs(link, OverlayNames.LinkPrefix),
            })
            .OrderBy(link => link.Name != OverlayNames.FlowCachePort),
    ];
}

/// <summary>Which packets from one container to another take the eBPF fast path.</summary>
public enum FastPackets
{
    None,

    /// <summary>One of the two has a network policy, whose rules must see all other packets.</summary>
    EstablishedTcp,

    All,
}
