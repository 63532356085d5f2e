using MeshNet.Protocol.Keys;

namespace MeshNet.Protocol.Tests.Mesh;

/// <summary>Some brains, their disks, and a network between them that delivers at once unless it is cut. All messages cross the codec.</summary>
internal sealed class StateMachineCluster
{
    private readonly MeshSettings _settings;
    private readonly SortedDictionary<NodeId, MeshStateMachine> _brains = [];
    private readonly SortedDictionary<NodeId, MemoryStore> _disks = [];
    private readonly SortedDictionary<NodeId, uint> _epochs = [];
    private readonly SortedDictionary<NodeId, ClusterSecret> _secrets = [];
    private readonly SortedDictionary<NodeId, Effect.UseKeys> _keys = [];
    private readonly Dictionary<long, object> _answers = [];
    private readonly HashSet<(NodeId By, NodeId Removed)> _forgotten = [];
    private readonly List<(NodeId From, NodeId To, KeyId Key, byte[] Bytes)> _wire = [];
    private long _lastRequest;

    public StateMachineCluster(int nodes, MeshSettings? settings = null)
    {
        _settings = settings ?? new MeshSettings();
        for (int i = 0; i < nodes; i++)
        {
            Nodes.Add(new NodeId((UInt128)(i + 1)));
        }

        foreach (NodeId node in Nodes)
        {
            _disks[node] = new MemoryStore();
            Start(node);
        }

        Machine(0).Found(Now);
        Settle();
        Pass(TimeSpan.FromSeconds(3));
    }

    /// <summary>A cluster whose holds and tombstones end soon, so that their ends come within a test.</summary>
    public static StateMachineCluster InHaste(int nodes) =>
        new(nodes, new() { HoldTime = TimeSpan.FromSeconds(2), TombstoneRetention = TimeSpan.FromSeconds(16) });

    private static readonly ClusterSecret FirstSecret = new(new byte[ClusterSecret.Length]);

    public List<NodeId> Nodes { get; } = [];

    public HashSet<(NodeId From, NodeId To)> Cut { get; } = [];

    /// <summary>When set, messages are lost, doubled, late and out of order, as this draws.</summary>
    public IRandomSource? Faults { get; set; }

    public TimeSpan Now { get; private set; } = TimeSpan.FromSeconds(1);

    /// <summary>What the brains told people, since the beginning.</summary>
    public List<(NodeId By, string Text)> Told { get; } = [];

    /// <summary>How long followed changes took to reach all hosts, since the beginning.</summary>
    public List<(NodeId By, TimeSpan After)> Spread { get; } = [];

    /// <summary>Messages that came under a key which their receiver did not have, or no longer took.</summary>
    public int Unheard { get; private set; }

    /// <summary>What a node's transport seals and opens with.</summary>
    public Keyring Keys(int index) => _keys[Nodes[index]].Keys;

    public KeyNews? News(int index) => _keys[Nodes[index]].News;

    public MeshStateMachine Machine(int index) => _brains[Nodes[index]];

    public bool IsUp(int index) => _brains.ContainsKey(Nodes[index]);

    /// <summary>
    /// A power cut: what was not committed is gone, and nothing answers until <see cref="Start(NodeId)"/>.
    /// </summary>
    public void Stop(int index)
    {
        _brains.Remove(Nodes[index]);
        foreach (NodeId other in _brains.Keys.ToArray())
        {
            ShowPeers(other);
        }
    }

    /// <summary>A new node, which all others hear of at once.</summary>
    /// <param name="secret">From the token; the mesh's first one if left out.</param>
    public int Join(ClusterSecret? secret = null)
    {
        NodeId node = new((UInt128)(Nodes.Count + 1));
        Nodes.Add(node);
        _disks[node] = new MemoryStore();
        _secrets[node] = secret ?? FirstSecret;
        Start(node);
        foreach (NodeId other in _brains.Keys.ToArray())
        {
            ShowPeers(other);
        }

        return Nodes.Count - 1;
    }

    /// <summary>Drops everything between two groups of nodes.</summary>
    public void CutBetween(int[] some, int[] others)
    {
        foreach ((int a, int b) in some.SelectMany(a => others.Select(b => (a, b))))
        {
            Cut.UnionWith([(Nodes[a], Nodes[b]), (Nodes[b], Nodes[a])]);
            SeeCuts(a);
            SeeCuts(b);
        }
    }

    public void Heal()
    {
        Cut.Clear();
        foreach (NodeId node in _brains.Keys.ToArray())
        {
            ShowPeers(node);
        }
    }

    private void SeeCuts(int index)
    {
        if (IsUp(index))
        {
            ShowPeers(Nodes[index]);
        }
    }

    private void ShowPeers(NodeId node) =>
        _brains[node].SetPeers(
            [.. Nodes.Where(other => other != node && !_forgotten.Contains((node, other)) && !Cut.Contains((node, other)) && _brains.ContainsKey(other))],
            Now);

    /// <summary>A copy of a node's disk as it is now.</summary>
    public MemoryStore Copy(int index) => _disks[Nodes[index]].Copy();

    /// <summary>Starts a node from another disk than its own.</summary>
    public void StartFrom(NodeId node, MemoryStore disk)
    {
        _disks[node] = disk;
        Start(node);
    }

    /// <summary>Starts a node from its disk, as after a crash: what was not committed is gone.</summary>
    public void Start(NodeId node) => Start(node, reachesAll: true);

    /// <param name="reachesAll">Otherwise the node takes all others for dead at first, as a daemon does.</param>
    public void Start(NodeId node, bool reachesAll)
    {
        uint epoch = _epochs[node] = _epochs.GetValueOrDefault(node) + 1;
        SplitMix64 random = new((ulong)node.Value + ((ulong)epoch << 32));
        MeshStateMachine machine = new(node, epoch, _settings, random, _disks[node].Read, _secrets.GetValueOrDefault(node, FirstSecret), Now);
        _brains[node] = machine;
        NodeRecord record = new($"host{node.Value}", new([192, 168, 205, (byte)node.Value]), 1500, "1");
        machine.Describe(record with { JoinedOver = [IPNetwork.Parse("192.168.205.0/24")] }, Now);
        machine.SetPeers([.. Nodes.Where(other => reachesAll && other != node && !_forgotten.Contains((node, other)))], Now);
        Settle();
    }

    public object Ask(int index, IMeshRequest request)
    {
        long number = Send(index, request);
        return _answers[number];
    }

    public T Ask<T>(int index, IMeshRequest request) => Assert.IsType<T>(Ask(index, request));

    /// <summary>Sends a request whose answer may take time.</summary>
    public long Send(int index, IMeshRequest request)
    {
        long number = ++_lastRequest;
        Machine(index).Request(number, request, Now);
        Settle();
        return number;
    }

    public object? Answer(long request) => _answers.GetValueOrDefault(request);

    public void Pass(TimeSpan time, TimeSpan? step = null)
    {
        TimeSpan end = Now + time;
        while (Now < end)
        {
            Now += step ?? TimeSpan.FromMilliseconds(100);
            foreach (MeshStateMachine machine in _brains.Values)
            {
                machine.Tick(Now);
            }

            Settle();
        }
    }

    public void SetPeers(int index, params int[] peers) =>
        Machine(index).SetPeers([.. peers.Select(peer => Nodes[peer])], Now);

    /// <summary>Tells the other nodes of a quarantine, as membership does.</summary>
    public void AnnounceQuarantine(int index)
    {
        Assert.NotNull(Machine(index).Quarantine);
        foreach (NodeId node in Nodes.Where(node => node != Nodes[index]))
        {
            _brains[node].SetPeers([.. Nodes.Where(other => other != node)], Now, dead: [Nodes[index]]);
        }
    }

    public NetworkId MakeNetwork(int index, string name, string subnet = "", NetworkTraits traits = default)
    {
        string engineId = $"engine-{index}-{name}";
        PoolGranted pool = Ask<PoolGranted>(index, new RequestPool(subnet, "", NoOptions, V6: false));
        Ask<NetworkBound>(index, new BindNetwork(engineId, pool.Subnet, pool.Gateway, Internal: false, NoOptions));
        NetworkId id = Ask<NetworkBound>(index, new NameNetwork(engineId, name, NoOptions, traits)).Network;
        for (int other = 0; other < Nodes.Count; other++)
        {
            if (other != index && Machine(other).View.Networks.ContainsKey(id))
            {
                Mirror(other, name, id);
            }
        }

        return id;
    }

    public void Mirror(int index, string name, NetworkId id)
    {
        NetworkRecord record = Machine(index).View.Networks[id].Record;
        Ask<Acknowledged>(index, new ExpectMirror(id));
        PoolGranted pool = Ask<PoolGranted>(index, new RequestPool(record.Subnet.ToString(), "", NoOptions, V6: false));
        Ask<NetworkBound>(index, new BindNetwork($"engine-{index}-{name}", pool.Subnet, pool.Gateway, Internal: false, NoOptions));
    }

    /// <summary>The plugin's calls of a <c>docker run</c>.</summary>
    public object Run(int index, NetworkId network, string networkName, string name, uint? address = null)
    {
        object granted = Ask(index, new RequestAddress(network.ToString(), address, ForGateway: false));
        if (granted is not AddressGranted given)
        {
            return granted;
        }

        EndpointId endpoint = EndpointOf(name, index);
        object created = Ask(index, new BindAddress($"engine-{index}-{networkName}", endpoint, given.Address, Mac: null));
        return created is EndpointBound ? Ask(index, new JoinEndpoint(endpoint, name, $"container-{name}")) : created;
    }

    public static EndpointId EndpointOf(string name, int index) => new((UInt128)name.Aggregate(17UL, (hash, wrappedKey) => SplitMix64.Mix(hash ^ wrappedKey)) + (UInt128)index);

    public static ImmutableSortedDictionary<string, string> NoOptions { get; } =
        ImmutableSortedDictionary<string, string>.Empty.WithComparers(StringComparer.Ordinal);

    private void Settle()
    {
        const int MessagesMax = 1_000_000;
        for (int count = 0; count < MessagesMax; count++)
        {
            foreach ((NodeId node, MeshStateMachine machine) in _brains)
            {
                Flush(node, machine);
            }

            if (Next() is not { } packet)
            {
                return;
            }

            if (Cut.Contains((packet.From, packet.To)) || !_brains.TryGetValue(packet.To, out MeshStateMachine? receiver))
            {
                continue;
            }

            if (_forgotten.Contains((packet.To, packet.From)))
            {
                // Membership's answer to a node that it has forgotten.
                _brains.GetValueOrDefault(packet.From)?.OnRemovalNotice(packet.To, Now);
            }
            else
            {
                Deliver(packet.From, packet.To, packet.Key, MessageCodec.Decode(packet.Bytes), receiver);
            }
        }

        Assert.Fail("the cluster does not come to rest");
    }

    /// <summary>As the transport does it.</summary>
    private void Deliver(NodeId from, NodeId to, KeyId sealedWith, IWireMessage message, MeshStateMachine receiver)
    {
        (Keyring keys, KeyNews? news) = _keys[to];
        HeldKey? key = keys.Keys.FirstOrDefault(held => held.Id.Fingerprint == sealedWith.Fingerprint);
        if (key is null || !keys.Accepts(key, message.Type))
        {
            Unheard++;
            if (key is not null && _keys[to].LockedOut.Contains(from))
            {
                _wire.Add((to, from, sealedWith, MessageCodec.Encode(new LockoutNotice(from))));
            }
            else if (key is not null && news?.For(from) is not null)
            {
                _wire.Add((to, from, sealedWith, MessageCodec.Encode(news)));
            }
        }
        else if (key.Id > keys.Primary)
        {
            receiver.OnNewerKeySeen(key.Id, Now);
        }

        if (key is null || !keys.Accepts(key, message.Type))
        {
            return;
        }

        if (message is KeyNews heard)
        {
            receiver.Receive(heard, key.IsRetired, Now);
        }
        else
        {
            receiver.Receive(from, message, Now);
        }
    }

    private (NodeId From, NodeId To, KeyId Key, byte[] Bytes)? Next()
    {
        if (_wire.Count == 0 || (Faults is not null && Faults.Next(_wire.Count + 4) >= _wire.Count))
        {
            return null;
        }

        int index = Faults?.Next(_wire.Count) ?? 0;
        (NodeId From, NodeId To, KeyId Key, byte[] Bytes) packet = _wire[index];
        int fate = Faults?.Next(100) ?? 100;
        if (fate >= 5)
        {
            _wire.RemoveAt(index);
        }

        return fate is >= 5 and < 20 ? Next() : packet;
    }

    private void Flush(NodeId node, MeshStateMachine machine)
    {
        _disks[node].Commit(machine.Outbox.Writes);
        machine.Outbox.Committed();
        foreach (Effect effect in machine.Outbox.Effects.ToArray())
        {
            switch (effect)
            {
                case Effect.Send send when !Cut.Contains((node, send.To)):
                    _wire.Add((node, send.To, send.Under ?? _keys[node].Keys.Primary, MessageCodec.Encode(send.Message)));
                    break;
                case Effect.UseKeys use:
                    _keys[node] = use;
                    break;
                case Effect.Forget forget:
                    _forgotten.Add((node, forget.Node));
                    break;
                case Effect.Tell tell:
                    Told.Add((node, tell.Text));
                    break;
                case Effect.Announce announce:
                    Told.Add((node, announce.Notice.Message));
                    break;
                case Effect.Spread spread:
                    Spread.Add((node, spread.After));
                    break;
                case Effect.Reply reply:
                    Assert.True(_answers.TryAdd(reply.Request, reply.Answer), $"request {reply.Request} was answered twice");
                    break;
            }
        }

        machine.Outbox.Effects.Clear();
    }
}
