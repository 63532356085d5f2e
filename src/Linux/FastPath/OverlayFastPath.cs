using MeshNet.Linux.Bpf;
using MeshNet.Linux.Direct;
using MeshNet.Linux.Links;
using MeshNet.Linux.Namespaces;
using MeshNet.Linux.Nftables;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.FastPath;

/// <summary>
/// Programs at the ports of an overlay's bridge that take what they know past it. The links hold them, so they outlive the daemon and end with
/// the overlay. Without them, or without an entry, a packet takes the bridge: nothing that goes wrong here stops one.
/// </summary>
internal sealed class OverlayFastPath(NetworkNamespace hidden, RoutingNetlink netlink, ILinkHook? hook = null) : IDisposable
{
    private ILinkHook? _hook = hook;
    private FastPathTables? _tables;

    /// <summary>Why all packets take the bridge although the plan wants otherwise; null when they need not.</summary>
    public string? Error { get; private set; }

    /// <summary>Compares all with the plan and mends what differs.</summary>
    /// <param name="direct">Goes on in the host's namespace; null where all packets between hosts take VXLAN.</param>
    /// <param name="flowCache">Null: the VXLAN device is the only way for those.</param>
    public OverlayOutcome Ensure(OverlayPlan plan, DirectFastPath? direct = null, FlowCache? flowCache = null)
    {
        Error = null;
        OverlayOutcome outcome = OverlayOutcome.Nothing;
        Try(() =>
        {
            Error = plan.HasFastPath && BaseChain.List(hidden).FirstOrDefault(chain => !chain.IsOwn) is { } other
                ? $"the table {other.Table} in the overlay's namespace may filter packets there"
                : null;
            bool isOn = plan.HasFastPath && Error is null;
            using FlowCacheTables? shared = isOn ? flowCache?.Open(plan, netlink.Links) : null;
            outcome = hidden.Run(() => isOn ? Use(plan, shared) : Leave());
            if (shared is null)
            {
                flowCache?.Close(plan);
            }

            outcome = outcome.Then(flowCache?.Report ?? OverlayOutcome.Nothing);
            outcome = direct is null ? outcome : outcome.Then(direct.Ensure(plan, isOn));
        });
        if (!plan.HasFastPath)
        {
            // A kernel that refuses to say whether there is one has none.
            Error = null;
        }

        return outcome;
    }

    /// <summary>A container of this host that has its link. Until this is called, what it says takes the bridge.</summary>
    public void Add(EndpointVeth station) => Edit(tables =>
    {
        Link port = netlink.Links.Get(station.LinkName);
        bool isClosed = station.AllowEntries is not null;
        if (AllowedSource.Of(station, port.Index).All(one => tables.Stations.TrySet(one, isClosed)))
        {
            tables.Targets.TrySet(FrameMac.Of(station.Mac), new(port.Index, isClosed));
        }

        hidden.Run(() => Hook(port).Put(port.Index, tables.Program, FastPathTables.IsOurs));
    });

    /// <summary>Called before their links go, so that what is for them takes the bridge.</summary>
    public void Remove(IReadOnlyCollection<Link> ports) => Edit(tables =>
    {
        HashSet<int> gone = [.. ports.Select(port => port.Index)];
        foreach (AllowedSource station in tables.Stations.Read().Keys.Where(station => gone.Contains(station.LinkIndex)))
        {
            tables.Stations.Remove(station);
            if (tables.Targets.TryGet(station.Mac, out FastTarget target) && target.LinkIndex == station.LinkIndex)
            {
                tables.Targets.Remove(station.Mac);
            }
        }
    });

    /// <summary>Follows edits of what the VXLAN knows of other hosts' containers.</summary>
    public void Follow(OverlayEdits edits) => Edit(tables =>
    {
        foreach (FrameMac mac in edits.Fdb.Where(edit => !edit.Mac.IsMulticast).Select(edit => FrameMac.Of(edit.Mac)))
        {
            // The bridge believes a container that is here, too.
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

    /// <summary>How much of what a container of this host sends to a MAC goes past the bridge, whoever had it do so.</summary>
    public FastPackets Takes(EndpointVeth station, MacAddress to)
    {
        Link[] ends = Ends(hasFlowCache: true);
        if (ends.FirstOrDefault(link => link.Name == station.LinkName) is not { } port || ends.All(link => link.Name != OverlayNames.Vxlan))
        {
            return FastPackets.None;
        }

        FastPackets taken = FastPackets.None;
        Try(() =>
        {
            using FastPathTables? tables = hidden.Run(() => FastPathTables.Adopt(Hook(port), Uplinks(ends)));
            bool isClosed = false;
            if (tables is not null && tables.Targets.TryGet(FrameMac.Of(to), out FastTarget target)
                && AllowedSource.Of(station, port.Index).All(one => tables.Stations.TryGet(one, out isClosed)))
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
            Error = $"it needs Linux 5.10 and the right to load BPF programs: {refusal.Message}";
        }
    }

    private OverlayOutcome Use(OverlayPlan plan, FlowCacheTables? flowCache)
    {
        Link[] ends = Ends(hasFlowCache: flowCache is not null);
        FastPathUplinks uplinks = Uplinks(ends);
        Link[] ports = [.. ends.Where(link => !uplinks.Has(link.Index))];
        HashSet<MacAddress> direct = uplinks.Direct == 0 ? [] : [.. netlink.Fdb.ListPinned(uplinks.Direct).Select(station => station.Mac)];
        FastPathEntries wanted = new(plan, ports, uplinks, direct);
        if (_tables?.Uplinks != uplinks)
        {
            _tables?.Dispose();
            _tables = FastPathTables.Adopt(Hook(ends[0]), uplinks);
        }

        int? changed = _tables?.GoesWith(flowCache) == true ? _tables.Fill(wanted) : null;
        if (changed is null)
        {
            FastPathTables made = FastPathTables.Make(uplinks, Math.Max(wanted.Targets.Count, wanted.Stations.Count), flowCache);
            made.Fill(wanted);
            _tables?.Dispose();
            _tables = made;
        }

        int attached = ends.Count(link => Hook(link).Put(link.Index, _tables!.Program, FastPathTables.IsOurs));
        ImmutableArray<string> repairs = attached == 0 ? [] : [$"put {(attached == 1 ? "1 link" : $"{attached} links")} on the fast path"];
        return new OverlayOutcome
        {
            Repairs = changed is null or 0 ? repairs : repairs.Add($"changed {(changed == 1 ? "1 entry" : $"{changed} entries")} of the fast path"),
        };
    }

    private OverlayOutcome Leave()
    {
        _tables?.Dispose();
        _tables = null;
        int left = Ends(hasFlowCache: false).Count(link => Hook(link).Clear(link.Index, FastPathTables.IsOurs));
        return left == 0 ? OverlayOutcome.Nothing : new OverlayOutcome { Repairs = [$"took {(left == 1 ? "1 link" : $"{left} links")} off the fast path"] };
    }

    /// <summary>What this kernel has. Called on a thread in the overlay's namespace, as is what it gives.</summary>
    private ILinkHook Hook(Link link) => _hook ??= ILinkHook.Of(netlink, link.Index);

    private static FastPathUplinks Uplinks(Link[] ends)
    {
        Link vxlan = ends.First(link => link.Name == OverlayNames.Vxlan);
        return new(
            vxlan.Index,
            ends.FirstOrDefault(link => link.Name == OverlayNames.DirectPort)?.Index ?? 0,
            ends[0] is { Name: OverlayNames.FlowCachePort, PeerIndex: { } hostEnd } && vxlan.Vxlan is { } settings ? new(ends[0].Index, hostEnd, settings.Vni) : null);
    }

    /// <summary>The ways to other hosts and the containers' links. What the host itself says, as a gateway, takes the bridge.</summary>
    /// <param name="hasFlowCache">No bridge is behind the shortcut's link. So it is the first to get a program, and keeps it to its end.</param>
    private Link[] Ends(bool hasFlowCache) =>
    [
        .. netlink.Links.List()
            .Where(link => link.Name switch
            {
                OverlayNames.Vxlan => true,
                OverlayNames.FlowCachePort => hasFlowCache,
                OverlayNames.GatewayPort => false,
                _ => link.Kind == "veth" && OverlayNames.IsOurs(link, OverlayNames.LinkPrefix),
            })
            .OrderBy(link => link.Name != OverlayNames.FlowCachePort),
    ];
}
