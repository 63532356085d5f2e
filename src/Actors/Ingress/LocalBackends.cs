using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Actors.Ingress;

/// <summary>This host's containers that serve an ingress port, and the addresses at which it reaches them.</summary>
internal sealed class LocalBackends(IIngressKernel kernel)
{
    /// <summary>How many lookups of a container that does not listen yet follow each other quickly.</summary>
    private const int RechecksMax = 10;

    /// <summary>After those, one periodic lookup in this many compares everything, which makes 25 s.</summary>
    private const int LookupsPerComparison = 5;

    private readonly SortedDictionary<string, Backend> _byId = new(StringComparer.Ordinal);
    private LocalContainers _containers = LocalContainers.None;
    private NodeId _self;

    /// <summary>Every container's first lookup has ended.</summary>
    public bool AreLocated => _byId.Values.All(known => known.Place is not null);

    /// <summary>The ids of the new containers that do not serve all of their ports yet.</summary>
    public List<string> Starting => [.. _byId.Keys.Where(IsStarting)];

    public IEnumerable<Ipv6Listener> Listeners => _byId.Values.SelectMany(known => known.Place?.Listeners ?? []);

    /// <summary>The members whose findings are worth announcing: few servers listen at the first lookup.</summary>
    public IEnumerable<IngressMember> Rechecked =>
        _byId.Values.Where(known => known.Lookups > 1).SelectMany(known => known.Members);

    public bool IsStarting(string container) =>
        _byId[container] is { Lookups: <= RechecksMax, Place.Findings.IsEmpty: false };

    /// <returns>Null for another host's container, and during the first lookup.</returns>
    public IngressLocation? PlaceOf(IngressMember member) =>
        member.Host == _self ? _byId.GetValueOrDefault(member.Container.Id)?.Place : null;

    public IEnumerable<IngressContainer> ContainersOf(IngressService service) =>
        service.Members.Select(member => PlaceOf(member)?.Container).OfType<IngressContainer>();

    /// <summary>The address of each reachable container, by its id.</summary>
    public SortedDictionary<string, uint> Addresses()
    {
        SortedDictionary<string, uint> addresses = new(StringComparer.Ordinal);
        foreach ((string container, Backend known) in _byId)
        {
            if (known.Place?.Address is { } address)
            {
                addresses[container] = address;
            }
        }

        return addresses;
    }

    /// <param name="refreshesAll">Known containers are due too: one may have restarted under the same endpoint.</param>
    /// <returns>The ids of the containers that must be looked up.</returns>
    public List<string> Follow(NodeId self, ImmutableArray<IngressService> services, bool refreshesAll)
    {
        _self = self;
        ILookup<string, IngressMember> here = services.SelectMany(service => service.Members)
            .Where(member => member.Host == self)
            .ToLookup(member => member.Container.Id);
        foreach (string gone in _byId.Keys.Where(container => !here.Contains(container)).ToArray())
        {
            _byId.Remove(gone);
        }

        List<string> due = [];
        foreach (IGrouping<string, IngressMember> members in here)
        {
            _byId.TryAdd(members.Key, new());
            Backend known = _byId[members.Key];
            bool hasChanged = !known.Members.SequenceEqual(members);
            known.Members = [.. members];
            if (hasChanged || (refreshesAll && known.Place is not null))
            {
                due.Add(members.Key);
            }
        }

        return due;
    }

    /// <returns>The ids of the containers that must be looked up.</returns>
    public List<string> Follow(LocalContainers containers)
    {
        LocalContainers former = _containers;
        _containers = containers;
        HashSet<string> changed = [.. containers.ChangedSince(former).Select(one => one.Id)];
        return [.. _byId.Keys.Where(id => changed.Contains(id) && PlaceIn(containers, id) != PlaceIn(former, id))];
    }

    /// <summary>What decides where a container's connections enter: its process, and all of its networks.</summary>
    private static (int? Process, ValueArray<string> Endpoints) PlaceIn(LocalContainers containers, string id)
    {
        EngineContainerDetails? details = containers.All.FirstOrDefault(one => one.Id == id)?.Details;
        return (containers.ProcessOf(id), [.. details?.Endpoints.Select(one => one.EndpointId) ?? []]);
    }

    /// <returns>False if the container no longer serves a port, or its process is not known yet.</returns>
    public bool TryBeginLookup(string container)
    {
        if (!_byId.TryGetValue(container, out Backend? known) || _containers.ProcessOf(container) is not { } process)
        {
            return false;
        }

        known.Lookups = known.Process == process ? known.Lookups + 1 : 1;
        known.Process = process;
        return true;
    }

    /// <summary>Finds where a container's connections enter, and repairs its rules.</summary>
    /// <returns>True if the container's <see cref="IngressLocation"/> has changed.</returns>
    public bool Attach(string container, MeshView view, bool isPeriodic)
    {
        Backend known = _byId[container];
        IEnumerable<EndpointId> endpoints = _containers.All.Where(one => one.Id == container)
            .SelectMany(one => one.Endpoints.Where((_, index) => one.Networks[index].HasNatGateway));
        IngressBackend backend = new(container, known.Process, [.. known.Members.Select(one => one.Port)], MtuMax(view))
        {
            Endpoints = [.. endpoints],
            IsRoutine = isPeriodic && known.Lookups > RechecksMax && known.Lookups % LookupsPerComparison != 0,
        };
        IngressLocation place =
            known.Process != 0 ? kernel.Attach(backend) : new(null, "has no process that can be found");
        known.Failures = place.Address is null ? known.Failures + 1 : 0;

        // While Docker connects or disconnects a network, a container has no default route for a moment.
        bool mayRecover = known is { Failures: 1, Place.Address: not null };
        if (mayRecover || place == known.Place)
        {
            return false;
        }

        known.Place = place;
        return true;
    }

    /// <summary>Linux does not fragment VXLAN over IPv6, so there a container's replies must fit every path.</summary>
    private static int MtuMax(MeshView view) => (TransitPlan.Of(view, hasIngress: true)?.Peers ?? [])
        .Where(peer => peer.Vtep.AddressFamily == TransitAddresses.V6.Family)
        .Select(peer => peer.Mtu)
        .Append(int.MaxValue)
        .Min();

    private sealed class Backend
    {
        /// <summary>One member for each port that the container serves.</summary>
        public IngressMember[] Members { get; set; } = [];

        /// <summary>The location is null during the first lookup.</summary>
        public IngressLocation? Place { get; set; }

        /// <summary>How many lookups in a row have failed.</summary>
        public int Failures { get; set; }

        public int Process { get; set; }

        /// <summary>How many lookups have found <see cref="Process"/>.</summary>
        public int Lookups { get; set; }
    }
}
