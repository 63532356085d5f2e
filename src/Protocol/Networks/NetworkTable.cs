using MeshNet.Protocol.Endpoints;
using MeshNet.Protocol.Replication;

namespace MeshNet.Protocol.Networks;

/// <summary>
/// Nodes, networks and endpoints as a pure function of all logs (R10). It takes every record change, from any writer and in any order of logs, and produces the view
/// that kernel, DNS and engine are reconciled to.
/// </summary>
public sealed class NetworkTable(Sabotage sabotage = Sabotage.None)
{
    private readonly SortedDictionary<NetworkId, NetworkState> _states = [];
    private readonly SortedDictionary<NetworkId, NetworkView> _views = [];
    private readonly SortedSet<NetworkId> _dirty = [];
    private readonly SortedDictionary<NodeId, string> _formerNames = [];
    private ImmutableSortedDictionary<NetworkId, NetworkView> _snapshot = ImmutableSortedDictionary<NetworkId, NetworkView>.Empty;
    private readonly List<NetworkView> _endedIpamOnly = [];
    private readonly NetworkIndex _index = new();
    private readonly SortedSet<NetworkId> _closing = [];
    private readonly SortedSet<NetworkId> _ipamOnly = [];
    private readonly SortedSet<NetworkId> _disputed = [];

    /// <summary>Dirty networks whose name and subnet conflicts must be re-evaluated.</summary>
    private readonly SortedSet<NetworkId> _unevaluated = [];
    private ulong _arrivals;
    private ImmutableSortedDictionary<NodeId, NodeRecord> _nodes = ImmutableSortedDictionary<NodeId, NodeRecord>.Empty;
    private ImmutableSortedDictionary<NodeId, NodeRecord>? _located;
    private ImmutableSortedDictionary<NodeId, NodeRecord> _publishedNodes = ImmutableSortedDictionary<NodeId, NodeRecord>.Empty;

    public ImmutableSortedDictionary<NodeId, NodeRecord> Nodes => _nodes;

    /// <summary>Nodes whose underlay address has passed to another (R22).</summary>
    public ImmutableSortedSet<NodeId> Displaced
    {
        get;
        set
        {
            if (!field.SetEquals(value))
            {
                field = value;
                _located = null;
                HasChangedPublishedHost = true;
                Revision++;
            }
        }
    }

    = [];

    /// <summary>Hosts that membership has declared dead: see <see cref="EndpointView.IsOnDeadHost"/>.</summary>
    public ImmutableSortedSet<NodeId> Dead
    {
        get;
        set
        {
            bool isSame = ReferenceEquals(field, value) || field.SetEquals(value);
            field = value;
            foreach (NetworkState state in isSame ? [] : _states.Values.Where(state => state.Owners.MarkDead(value)))
            {
                Mark(state.Id);
            }
        }
    }

    = [];

    /// <summary>The subnets already in use on each host.</summary>
    public ImmutableSortedDictionary<NodeId, HostSubnetsRecord> Taken { get; private set; } =
        ImmutableSortedDictionary<NodeId, HostSubnetsRecord>.Empty;

    /// <summary>The ports that a host has opened for services, by host.</summary>
    public ImmutableSortedDictionary<NodeId, IngressRecord> Ingress { get; private set; } = ImmutableSortedDictionary<NodeId, IngressRecord>.Empty;

    /// <summary>The bridges that a host exports, by host.</summary>
    public ImmutableSortedDictionary<NodeId, ImmutableArray<ExportedBridge>> Bridges { get; private set; } =
        ImmutableSortedDictionary<NodeId, ImmutableArray<ExportedBridge>>.Empty;

    public ImmutableSortedDictionary<NodeId, AttributesRecord> Attributes { get; private set; } =
        ImmutableSortedDictionary<NodeId, AttributesRecord>.Empty;

    /// <summary>Each host's tunnel record for encrypted networks.</summary>
    public ImmutableSortedDictionary<NodeId, TunnelRecord> Tunnels { get; private set; } = ImmutableSortedDictionary<NodeId, TunnelRecord>.Empty;

    /// <summary>What each host has found out about its paths.</summary>
    public ImmutableSortedDictionary<NodeId, PathsRecord> Paths { get; private set; } = ImmutableSortedDictionary<NodeId, PathsRecord>.Empty;

    public ImmutableSortedDictionary<NodeId, EncryptionRecord> Encryption { get; private set; } =
        ImmutableSortedDictionary<NodeId, EncryptionRecord>.Empty;

    /// <summary>The records of kind <see cref="RecordKind.ClientRevoked"/>, with their writers.</summary>
    public ImmutableSortedSet<(NodeId Revoker, RecordKey Key)> Revocations { get; private set; } = [];

    public ChoiceTable Choices { get; } = new();

    /// <summary>The nodes that still hold their underlay address. The same instance until one changes.</summary>
    public ImmutableSortedDictionary<NodeId, NodeRecord> Located =>
        _located ??= sabotage == Sabotage.TwoNodesOneVtep ? _nodes : _nodes.RemoveRange(Displaced);

    /// <summary>The highest Lamport stamp seen in any log.</summary>
    public ulong Lamport { get; private set; }

    /// <summary>Rises with every change that a view would show.</summary>
    public ulong Revision { get; private set; }

    /// <summary>Rises with every change that may start, end or reword a conflict (R16); few endpoint changes do.</summary>
    public ulong Disputes { get; private set; }

    /// <summary>The data path to a host of the last published view may be different now.</summary>
    public bool HasChangedPublishedHost { get; private set; }

    public IEnumerable<NetworkView> Networks
    {
        get
        {
            Refresh();
            return _views.Values;
        }
    }

    /// <summary>The networks that are being removed, as they are now.</summary>
    public ImmutableArray<NetworkView> Closing => ViewsOf(_closing);

    /// <summary>The address spaces of other drivers' networks.</summary>
    public ImmutableArray<NetworkView> IpamOnlyNetworks => ViewsOf(_ipamOnly);

    /// <summary>The open networks that have lost their name or their subnet to another, or in which an endpoint has lost its name.</summary>
    public ImmutableArray<NetworkView> Disputed => ViewsOf(_disputed);

    public void NotePublished() => (_publishedNodes, HasChangedPublishedHost) = (Located, false);

    public string NameOf(NodeId node) =>
        _nodes.TryGetValue(node, out NodeRecord? record) ? record.Name : _formerNames.GetValueOrDefault(node) ?? $"node {node.ToShortString()}";

    public HostDrain DrainOf(NodeId host) => HostDrain.Of(Attributes.GetValueOrDefault(host));

    public string CreatedOn(NetworkView network) => network.DepartedCreator ?? NameOf(network.Owner);

    /// <summary>Keeps a removed node's name for messages that still mention it.</summary>
    public void RememberName(NodeId node, string name)
    {
        _formerNames[node] = name;
        Disputes++;
    }

    public NetworkView? Network(NetworkId id)
    {
        Refresh();
        return _views.GetValueOrDefault(id);
    }

    /// <summary>The open network of this name, ignoring case; of several, the winner.</summary>
    public NetworkView? OpenByName(string name) => ViewsOf(_index.Named(name)).OpenByName(name);

    /// <summary>Finds the network that a command's argument names. A name wins over an id.</summary>
    public NetworkView? OpenByNameOrId(string text) => OpenByName(text) ?? Networks.WhereOpen().ById(text);

    /// <summary>The open network whose subnet overlaps, if there is one.</summary>
    public NetworkView? OpenOverlapping(Block subnet) => Overlapping(subnet).FirstOrDefault(network => !network.Closing);

    public ImmutableArray<NetworkView> Overlapping(Block subnet) => ViewsOf(_index.Overlapping(subnet));

    public ImmutableArray<NetworkView> Overlapping(Ipv6Subnet subnet) => ViewsOf(_index.Overlapping(subnet));

    /// <summary>The IPAM-only network with exactly this subnet; of several, the one with the smallest stamp.</summary>
    public NetworkView? IpamOnly(Block subnet) =>
        IpamOnlyNetworks.FirstOrDefault(network => network.Record.Subnet == subnet && SubnetWinner(network.Id) is null);

    /// <summary>The IPAM-only networks whose record no host holds any more, each returned once.</summary>
    public ImmutableArray<NetworkView> TakeEndedIpamOnly()
    {
        Refresh();
        ImmutableArray<NetworkView> ended = [.. _endedIpamOnly];
        _endedIpamOnly.Clear();
        return ended;
    }

    /// <summary>The open network with the better claim to an overlapping subnet, if there is one: it takes endpoints and the other does not (R16).</summary>
    public NetworkView? SubnetWinner(NetworkId id)
    {
        Refresh();
        return _states.GetValueOrDefault(id)?.SubnetWinner is { } winner ? _views[winner] : null;
    }

    /// <summary>The endpoints of a network, also by what they claim.</summary>
    public EndpointTable Endpoints(NetworkId network) => _states.TryGetValue(network, out NetworkState? state) ? state.Endpoints : new();

    /// <inheritdoc cref="NetworkState.SetAside"/>
    public IEnumerable<VirtualIpRecord> SetAside(NetworkId network) =>
        _states.GetValueOrDefault(network)?.SetAside.Values ?? Enumerable.Empty<VirtualIpRecord>();

    /// <summary>A removed host's stale grant may cover a virtual IP, which its successor must not inherit.</summary>
    public IEnumerable<BlockClaim> VirtualIpClaims =>
        from state in _states.Values
        from vip in state.SetAside.Values
        select new BlockClaim(SpaceId.Of(state.Id), Block.Single(vip.Address), vip.BlockVersion);

    public IEnumerable<NodeId> DrainedAt(NetworkId network) =>
        _states.TryGetValue(network, out NetworkState? state) ? state.Closings.Where(pair => pair.Value).Select(pair => pair.Key) : [];

    /// <exception cref="WireFormatException">A record of ours is not what its kind says: the log's writer has a bug.</exception>
    public void Apply(RecordChange change)
    {
        Disputes += change.Key.Kind is RecordKind.Endpoint or RecordKind.NetworkUse or RecordKind.Listening ? 0UL : 1;
        HasChangedPublishedHost |= change.Key.Kind is RecordKind.Node or RecordKind.Tunnel or RecordKind.Paths or RecordKind.Ingress or RecordKind.Bridges or RecordKind.Encryption
            or RecordKind.Attributes
            && _publishedNodes.ContainsKey(change.Owner);
        switch (change.Key.Kind)
        {
            case RecordKind.Node:
                _nodes = change.New is null ? _nodes.Remove(change.Owner) : _nodes.SetItem(change.Owner, Interning.Decode(change.New, NodeRecord.Decode));
                _located = null;
                Revision++;
                break;
            case RecordKind.HostSubnets:
                Taken = change.New is null ? Taken.Remove(change.Owner) : Taken.SetItem(change.Owner, Interning.Decode(change.New, HostSubnetsRecord.Decode));
                Revision++;
                break;
            case RecordKind.Ingress:
                Ingress = change.New is null ? Ingress.Remove(change.Owner) : Ingress.SetItem(change.Owner, IngressRecord.Decode(change.New));
                Revision++;
                break;
            case RecordKind.Bridges:
                Bridges = change.New is null ? Bridges.Remove(change.Owner) : Bridges.SetItem(change.Owner, BridgesRecord.Decode(change.New).Bridges);
                Revision++;
                break;
            case RecordKind.Attributes:
                ApplyAttributes(change);
                break;
            case RecordKind.Tunnel:
                Tunnels = change.New is null ? Tunnels.Remove(change.Owner) : Tunnels.SetItem(change.Owner, Interning.Decode(change.New, TunnelRecord.Decode));
                Revision++;
                break;
            case RecordKind.Paths:
                Paths = change.New is null ? Paths.Remove(change.Owner) : Paths.SetItem(change.Owner, PathsRecord.Decode(change.New));
                Revision++;
                break;
            case RecordKind.Encryption:
                Encryption = change.New is null
                    ? Encryption.Remove(change.Owner)
                    : Encryption.SetItem(change.Owner, EncryptionRecord.Decode(change.New));
                Revision++;
                break;
            default:
                ApplyToNetwork(change);
                break;
        }
    }

    private void ApplyAttributes(RecordChange change)
    {
        HostDrain former = DrainOf(change.Owner);
        Attributes = change.New is null
            ? Attributes.Remove(change.Owner)
            : Attributes.SetItem(change.Owner, AttributesRecord.Decode(change.New));
        Revision++;
        HostDrain drain = DrainOf(change.Owner);
        foreach (NetworkState state in drain == former ? [] : _states.Values.ToArray())
        {
            if (state.Owners.MarkDrained(change.Owner, drain, Dead))
            {
                Mark(state.Id);
            }
        }
    }

    private void ApplyToNetwork(RecordChange change)
    {
        switch (change.Key.Kind)
        {
            case RecordKind.ClientRevoked:
                Revocations = change.New is null ? Revocations.Remove((change.Owner, change.Key)) : Revocations.Add((change.Owner, change.Key));
                break;
            case RecordKind.Network:
                ApplyNetwork(change);
                break;
            case RecordKind.NetworkClosing:
                ApplyClosing(change);
                break;
            case RecordKind.Endpoint:
                ApplyEndpoint(change);
                break;
            case RecordKind.NetworkUse:
                ApplyUse(change);
                break;
            case RecordKind.VirtualIp:
                ApplyVirtualIp(change);
                break;
            case RecordKind.Listening:
                ApplyListening(change);
                break;
            case RecordKind.ServiceChoice:
                ApplyChoice(change);
                break;
        }
    }

    public ImmutableSortedDictionary<NetworkId, NetworkView> Snapshot()
    {
        Refresh();
        return _snapshot;
    }

    private void ApplyNetwork(RecordChange change)
    {
        NetworkRecord? record = change.New is null ? null : NetworkRecord.Decode(change.New);
        NetworkState state = State(change.Key.NetworkId);
        MarkRivals(state);
        if (state.Record is { } former)
        {
            _index.Remove(state.Id, former);
        }

        if (record is null)
        {
            state.Remove(change.Owner);
        }
        else
        {
            state.Put(change.Owner, record);
            Lamport = Math.Max(Lamport, record.Lamport);
        }

        if (state.Record is { } elected)
        {
            _index.Add(state.Id, elected);
        }

        MarkRivals(state);
    }

    private void ApplyClosing(RecordChange change)
    {
        NetworkState state = State(change.Key.NetworkId);
        if (change.New is null)
        {
            state.Closings.Remove(change.Owner);
        }
        else
        {
            state.Closings[change.Owner] = NetworkClosing.Decode(change.New).Drained;
        }

        MarkRivals(state);
    }

    private void ApplyEndpoint(RecordChange change)
    {
        NetworkState state = State(change.Key.NetworkId);
        EndpointId id = change.Key.EndpointId;
        SharedDictionary<EndpointId, EndpointView> losers = state.Endpoints.NameLosers;
        if (change.New is not null)
        {
            EndpointRecord record = EndpointRecord.Decode(change.New);
            bool isDrained = DrainOf(change.Owner).Covers(record.ContainerId);
            state.Owners.Apply(id, change.Owner, new(id, change.Owner, change.New) { IsDrained = isDrained }, Dead);
            Lamport = Math.Max(Lamport, record.Ingress.Select(port => port.Since).Append(record.Lamport).Max());
        }
        else if (sabotage == Sabotage.DeletesInArrivalOrder && state.Endpoints.All.TryGetValue(id, out EndpointView? former))
        {
            foreach (EndpointView endpoint in state.Endpoints.At(former.Address))
            {
                state.Endpoints.Remove(endpoint.Id);
            }
        }
        else
        {
            state.Owners.Apply(id, change.Owner, record: null, Dead);
        }

        Disputes += ReferenceEquals(losers, state.Endpoints.NameLosers) ? 0UL : 1;
        Mark(state.Id);
    }

    private void ApplyUse(RecordChange change)
    {
        NetworkState state = State(change.Key.NetworkId);
        state.Uses = change.New is null ? state.Uses.Remove(change.Owner) : state.Uses.SetItem(change.Owner, NetworkUse.Decode(change.New));
        state.UsesInView = Choices.WithoutForgotten(state.Uses);
        state.SelectVirtualIps();
        Mark(state.Id);
    }

    private void ApplyChoice(RecordChange change)
    {
        Lamport = Math.Max(Lamport, Choices.Apply(change).Lamport);
        Revision++;
        foreach (NetworkState state in _states.Values)
        {
            state.UsesInView = Choices.WithoutForgotten(state.Uses);
            Mark(state.Id);
        }
    }

    private void ApplyVirtualIp(RecordChange change)
    {
        NetworkState state = State(change.Key.NetworkId);
        state.SetAside.Remove((change.Key, change.Owner));
        if (change.New is not null)
        {
            VirtualIpRecord record = VirtualIpRecord.Decode(change.New);
            state.SetAside.Add((change.Key, change.Owner), record);
            Lamport = Math.Max(Lamport, record.Lamport);
        }

        state.SelectVirtualIps();
        Mark(state.Id);
    }

    private void ApplyListening(RecordChange change)
    {
        NetworkState state = State(change.Key.NetworkId);
        state.Listening = change.New is null
            ? state.Listening.Remove(change.Owner)
            : state.Listening.SetItem(change.Owner, ListeningRecord.Decode(change.New).Groups);
        Mark(state.Id);
    }

    private NetworkState State(NetworkId id)
    {
        if (!_states.TryGetValue(id, out NetworkState? state))
        {
            _states[id] = state = new NetworkState(id) { Heard = ++_arrivals };
        }

        return state;
    }

    private void Mark(NetworkId id)
    {
        _dirty.Add(id);
        Revision++;
    }

    /// <summary>Marks every network that claims the same name or subnet for re-evaluation.</summary>
    private void MarkRivals(NetworkState state)
    {
        IEnumerable<NetworkId> rivals = state.Record is { } record ? _index.Named(record.Name).Concat(_index.Overlapping(record)) : [];
        foreach (NetworkId id in rivals.Append(state.Id))
        {
            _unevaluated.Add(id);
            Mark(id);
        }
    }

    private ImmutableArray<NetworkView> ViewsOf(IEnumerable<NetworkId> ids)
    {
        Refresh();
        return ids is IReadOnlyCollection<NetworkId> { Count: 0 } ? [] : [.. ids.Select(id => _views[id])];
    }

    private void Refresh()
    {
        if (_dirty.Count == 0)
        {
            return;
        }

        foreach (NetworkId id in _dirty)
        {
            NetworkState state = _states[id];
            Evaluate(state);
            if (state.Record is null)
            {
                if (_views.Remove(id, out NetworkView? ended) && ended.IsIpamOnly)
                {
                    _endedIpamOnly.Add(ended);
                }

                _snapshot = _snapshot.Remove(id);
                if (state.IsEmpty)
                {
                    _states.Remove(id);
                }

                continue;
            }

            NetworkView view = new(id, state.Record, state.Owner, state.Closing, state.NameLoses, state.Endpoints.All)
            {
                SubnetLoses = state.SubnetWinner is not null,
                Uses = state.UsesInView,
                Choices = Choices.InForce,
                VirtualIps = state.VirtualIps,
                Listening = state.Listening,
            };
            if (view != _views.GetValueOrDefault(id))
            {
                // Consumers treat a new instance as a change.
                _views[id] = view;
                _snapshot = view.IsIpamOnly ? _snapshot : _snapshot.SetItem(id, view);
            }
        }

        _dirty.Clear();
    }

    private void Evaluate(NetworkState state)
    {
        bool isIpamOnly = state.Record?.Traits.HasFlag(NetworkTraits.IpamOnly) == true;
        if (_unevaluated.Remove(state.Id))
        {
            IEnumerable<NetworkState> Others(IEnumerable<NetworkId> ids) => ids.Select(id => _states[id]).Where(other => other != state && !other.Closing);

            state.NameLoses = state.Record is { } named && !isIpamOnly
                && Others(_index.Named(named.Name)).Any(other => sabotage == Sabotage.FirstHeardWins ? other.Heard < state.Heard : other.Precedes(state));
            state.SubnetWinner = state.Record is { } record ? Others(_index.Overlapping(record)).FirstOrDefault(other => other.Precedes(state))?.Id : null;
        }

        bool isDisputed = state.NameLoses || state.SubnetWinner is not null || !state.Endpoints.NameLosers.IsEmpty;
        _ = state is { Record: not null, Closing: true } ? _closing.Add(state.Id) : _closing.Remove(state.Id);
        _ = state is { Record: not null, Closing: false } && isDisputed ? _disputed.Add(state.Id) : _disputed.Remove(state.Id);
        _ = isIpamOnly ? _ipamOnly.Add(state.Id) : _ipamOnly.Remove(state.Id);
    }
}
