using MeshNet.Linux.Links;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.FastPath;

/// <summary>What the maps of <see cref="FastPathProgram"/> should hold.</summary>
internal sealed class FastPathEntries
{
    private readonly HashSet<FrameMac> _local = [];
    private readonly HashSet<int> _links;
    private readonly HashSet<int> _unknownPorts;
    private readonly FastPathUplinks _uplinks;
    private readonly bool _keepsUnknown;

    /// <param name="plan">What the overlay should be.</param>
    /// <param name="ports">The links of containers that are there.</param>
    /// <param name="uplinks">The ways to other hosts.</param>
    /// <param name="direct">Whom the bridge knows past VXLAN.</param>
    public FastPathEntries(OverlayPlan plan, IReadOnlyCollection<Link> ports, FastPathUplinks uplinks, IReadOnlySet<MacAddress> direct)
    {
        _uplinks = uplinks;
        _keepsUnknown = plan.KeepUnknownEntries;
        Dictionary<string, int> present = ports.ToDictionary(port => port.Name, port => port.Index);
        _links = [uplinks.Vxlan, uplinks.Direct, .. present.Values];
        _unknownPorts = [.. present.Values];
        foreach (EndpointVeth station in plan.Stations)
        {
            if (present.TryGetValue(station.LinkName, out int port))
            {
                _unknownPorts.Remove(port);
                Add(station, port);
            }
        }

        foreach (MacAddress mac in OverlayTarget.Of(plan.Remotes, plan.Veths, plan.LocalVtep).Fdb.Keys)
        {
            FrameMac key = FrameMac.Of(mac);
            if (!_local.Contains(key))
            {
                Targets[key] = new(direct.Contains(mac) ? uplinks.Direct : uplinks.Vxlan);
            }
        }
    }

    /// <summary>The link that leads to a MAC.</summary>
    public Dictionary<FrameMac, FastTarget> Targets { get; } = [];

    /// <summary>Who may speak, and whether it is closed.</summary>
    public Dictionary<AllowedSource, bool> Stations { get; } = [];

    /// <summary>
    /// An entry that is there and stays although the plan has another one, or none. A container that has just come has its link before the
    /// plan knows of it.
    /// </summary>
    public bool Keeps(FrameMac mac, int port) =>
        !_local.Contains(mac) && (_uplinks.Has(port) ? _keepsUnknown && !Targets.ContainsKey(mac) : _unknownPorts.Contains(port));

    public bool Keeps(AllowedSource station) => _unknownPorts.Contains(station.LinkIndex);

    /// <summary>False for a link that has ended with its container. Its entries are left over, and nobody has touched them.</summary>
    public bool HasLink(int port) => _links.Contains(port);

    private void Add(EndpointVeth station, int port)
    {
        FrameMac mac = FrameMac.Of(station.Mac);
        bool isClosed = station.AllowEntries is not null;
        if (_local.Add(mac))
        {
            Targets[mac] = new(port, isClosed);
            foreach (AllowedSource one in AllowedSource.Of(station, port))
            {
                Stations[one] = isClosed;
            }
        }
    }
}
