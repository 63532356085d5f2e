using MeshNet.Linux.Links;

namespace MeshNet.Linux.FastPath;

/// <summary>What the maps of <see cref="FastPathProgram"/> should hold.</summary>
internal sealed class FastPathEntries
{
    private readonly HashSet<FrameMac> _local = [];

    /// <summary>They take the bridge, which has them pinned to the second VXLAN device.</summary>
    private readonly HashSet<FrameMac> _tunnelled = [];
    private readonly HashSet<int> _links;
    private readonly HashSet<int> _unknownPorts;
    private readonly FastPathUplinks _uplinks;
    private readonly bool _keepsUnknown;

    /// <param name="plan">The overlay's desired state.</param>
    /// <param name="ports">The existing veths of containers.</param>
    /// <param name="uplinks">The links to other hosts.</param>
    /// <param name="direct">The MACs that the bridge has pinned to the direct port.</param>
    public FastPathEntries(OverlayPlan plan, IReadOnlyCollection<Link> ports, FastPathUplinks uplinks, IReadOnlySet<MacAddress> direct)
    {
        _uplinks = uplinks;
        _keepsUnknown = plan.KeepsUnknown;
        Dictionary<string, int> present = ports.ToDictionary(port => port.Name, port => port.Index);
        _links = [uplinks.Vxlan, uplinks.Direct, .. present.Values];
        _unknownPorts = [.. present.Values];
        foreach (OverlayLink endpoint in plan.Locals)
        {
            if (present.TryGetValue(endpoint.Name, out int port))
            {
                _unknownPorts.Remove(port);
                Add(plan, endpoint, port);
            }
        }

        foreach (RemoteEndpoint remote in plan.Remotes.Values)
        {
            FrameMac key = FrameMac.Of(remote.Mac);
            if (plan.IsTunnelled(remote.Vtep))
            {
                _tunnelled.Add(key);
            }
            else if (!_local.Contains(key))
            {
                Targets[key] = new(direct.Contains(remote.Mac) ? uplinks.Direct : uplinks.Vxlan);
            }
        }
    }

    /// <summary>The egress link for each MAC.</summary>
    public Dictionary<FrameMac, FastTarget> Targets { get; } = [];

    /// <summary>The allowed sources, and whether each has a network policy.</summary>
    public Dictionary<AllowedSource, bool> Sources { get; } = [];

    /// <summary>Whether an existing entry stays although the plan differs or lacks it. A new container has its link before it is in the plan.</summary>
    public bool Keeps(FrameMac mac, int port) =>
        !_local.Contains(mac) && (_uplinks.Has(port) ? _keepsUnknown && !Targets.ContainsKey(mac) && !_tunnelled.Contains(mac) : _unknownPorts.Contains(port));

    public bool Keeps(AllowedSource source) => _unknownPorts.Contains(source.LinkIndex);

    /// <summary>False for a link that was deleted with its container. Its entries are leftovers, not drift.</summary>
    public bool HasLink(int port) => _links.Contains(port);

    private void Add(OverlayPlan plan, OverlayLink endpoint, int port)
    {
        FrameMac mac = FrameMac.Of(endpoint.Mac);
        bool isClosed = endpoint.AllowEntries is not null;
        if (_local.Add(mac))
        {
            Targets[mac] = new(port, isClosed);
            foreach (AllowedSource one in AllowedSource.Of(plan, endpoint, port))
            {
                Sources[one] = isClosed;
            }
        }
    }
}
