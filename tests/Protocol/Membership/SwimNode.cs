using MeshNet.Protocol.Membership;

namespace MeshNet.Protocol.Tests.Membership;

/// <summary>One machine of a <see cref="SwimCluster"/>: a disk that outlives its starts, and the Swim of the present one.</summary>
internal sealed class SwimNode(SwimCluster cluster, NodeId id, string name, IPEndPoint address)
{
    private readonly Dictionary<NodeId, RememberedPeer> _disk = [];
    private Swim? _swim;
    private uint _epoch;
    private TimeSpan _stalledUntil;
    private Queue<(IWireMessage Message, Action Work)> _backlog = new();
    private int _start;
    private (int Start, TimeSpan At)? _armed;

    public NodeId Id { get; } = id;

    public IPEndPoint Address { get; set; } = address;

    public ulong StartNonce { get; private set; }

    public List<MembershipEvent> Events { get; } = [];

    public List<(TimeSpan At, NodeId Id)> Deaths { get; } = [];

    public long BytesSent { get; private set; }

    public long DatagramsSent { get; private set; }

    public int LargestDatagram { get; private set; }

    public bool IsJoining { get; set; }

    public SwimOptions Options { get; set; } = cluster.Options;

    public bool IsRunning => _swim is not null;

    /// <summary>How long what arrives waits before it is read.</summary>
    public TimeSpan InboundDelay { get; set; }

    /// <summary>That wait is in the node's own queues, where it can measure it.</summary>
    public bool SeesDelay { get; set; }

    public bool IsStalled => cluster.Now < _stalledUntil;

    public Swim Swim => _swim ?? throw new InvalidOperationException($"{name} is not running");

    public MembershipView View => Swim.View;

    /// <summary>The view that the node's other actors have.</summary>
    public MembershipView? Published { get; private set; }

    /// <summary>What the transport would last have been told.</summary>
    public SwimEffect.Vouch? Vouched { get; private set; }

    public MemberStatus? StatusOf(SwimNode other) => View.Members.GetValueOrDefault(other.Id)?.Status;

    /// <summary>Makes this a copy of another machine's disk: the same id, at another address.</summary>
    public SwimNode Clone(IPEndPoint at)
    {
        SwimNode clone = new(cluster, Id, name, at) { _epoch = _epoch };
        foreach ((NodeId key, RememberedPeer row) in _disk)
        {
            clone._disk[key] = row;
        }

        cluster.Nodes.Add(clone);
        return clone;
    }

    public void RememberFromDisk(SwimNode other)
    {
        if (other.Id != Id)
        {
            Write(new RememberedPeer(other.Id, "remembered", other.Address, 0, 0, RememberedPeer.Standing.Member).ToRow());
        }
    }

    public void Start()
    {
        _epoch++;
        _start++;
        StartNonce = cluster.NextSeed();
        IEnumerable<RememberedPeer> peers = _disk.Values.OrderBy(peer => peer.Id);
        SwimIdentity identity = new(Id, name, Address, _epoch, StartNonce) { IsJoining = IsJoining };
        _swim = new Swim(Options, identity, peers, new SplitMix64(cluster.NextSeed()));
        cluster.Bind(this);
        Do(swim => swim.Start(cluster.Now));
    }

    /// <summary>The power goes.</summary>
    public void Crash()
    {
        (_swim, _backlog) = (null, new());
        cluster.Unbind(this);
    }

    /// <summary>The process does not run for so long: its timers and its sockets wait.</summary>
    public void Stall(TimeSpan time) => _stalledUntil = cluster.Now + time;

    public void Do(Func<Swim, IReadOnlyList<SwimEffect>> input)
    {
        foreach (SwimEffect effect in input(Swim))
        {
            Carry(effect);
        }

        if (_armed != (_start, Swim.NextWakeUp))
        {
            Arm(_start, Swim.NextWakeUp);
        }
    }

    public void Receive(NodeId from, ulong nonce, IPEndPoint source, IWireMessage message)
    {
        if (!IsRunning)
        {
            return;
        }

        if (IsStalled)
        {
            cluster.At(_stalledUntil, () => Receive(from, nonce, source, message));
            return;
        }

        TimeSpan arrivedAt = cluster.Now - (SeesDelay ? InboundDelay : default);
        Queue(message, () => Do(swim => swim.Receive(cluster.Now, from, nonce, source, message, cluster.Now - arrivedAt)));
    }

    /// <summary>Sends or handles a message after those that wait, and after the time that it takes itself.</summary>
    private void Queue(IWireMessage message, Action work)
    {
        if (cluster.Cost is null)
        {
            work();
            return;
        }

        _backlog.Enqueue((message, work));
        if (_backlog.Count == 1)
        {
            Serve(_backlog);
        }
    }

    private void Serve(Queue<(IWireMessage Message, Action Work)> backlog) => cluster.At(cluster.Now + cluster.Cost!(backlog.Peek().Message), () =>
    {
        if (backlog == _backlog)
        {
            backlog.Peek().Work();
            backlog.Dequeue();
            if (backlog.Count > 0)
            {
                Serve(backlog);
            }
        }
    });

    private void Arm(int start, TimeSpan wakeUp)
    {
        _armed = (start, wakeUp);
        cluster.At(wakeUp > cluster.Now ? wakeUp : cluster.Now, () => Wake(start, wakeUp));
    }

    private void Wake(int start, TimeSpan wakeUp)
    {
        if (!IsRunning || start != _start || Swim.NextWakeUp != wakeUp)
        {
            return;
        }

        if (IsStalled)
        {
            cluster.At(_stalledUntil, () => Wake(start, wakeUp));
            return;
        }

        _armed = null;
        Do(swim => swim.Advance(cluster.Now));
    }

    private void Carry(SwimEffect effect)
    {
        switch (effect)
        {
            case SwimEffect.Send send:
                IWireMessage message = cluster.SkipsCodec ? send.Message : PassAsBytes(send.Message);
                DatagramsSent++;
                Queue(message, () => cluster.Deliver(this, send.To, message));
                break;
            case SwimEffect.Remember remember:
                Write(remember.Row);
                break;
            case SwimEffect.Vouch vouch:
                Vouched = vouch;
                break;
            case SwimEffect.Raise raise:
                Events.Add(raise.Event);
                if (raise.Event is MembershipEvent.Died died)
                {
                    Deaths.Add((cluster.Now, died.Member.Id));
                }

                break;
            case SwimEffect.ViewChanged changed when ReferenceEquals(Swim.View, changed.View):
                Published = changed.View;
                break;
            default:
                throw new InvalidOperationException($"unexpected effect {effect}");
        }
    }

    private IWireMessage PassAsBytes(IWireMessage message)
    {
        byte[] bytes = MessageCodec.Encode(message);
        BytesSent += bytes.Length;
        LargestDatagram = message is MemberSync or JoinAccept ? LargestDatagram : Math.Max(LargestDatagram, bytes.Length);
        return MessageCodec.Decode(bytes);
    }

    private void Write(StoreWrite row)
    {
        RememberedPeer peer = cluster.Read(row);
        _disk[peer.Id] = peer;
    }

    public override string ToString() => name;
}
