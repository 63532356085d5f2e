using System.Collections.Concurrent;
using Akka.Actor;
using MeshNet.Actors.Transport;

namespace MeshNet.Node.Tests.AdminCluster;

/// <summary>What lies between the hosts of a test: who listens, and what membership says of them.</summary>
internal sealed class AdminWires(ActorSystem rim)
{
    private readonly ConcurrentDictionary<NodeId, Member> _members = new();
    private readonly Lock _gate = new();
    private TaskCompletionSource _opened = new();
    private List<(NodeId From, SendTo Send)>? _held;
    private int _openings;

    public ConcurrentDictionary<NodeId, IActorRef> Receivers { get; } = new();

    /// <summary>Sees every frame that is sent, with its receiver.</summary>
    public Action<NodeId, ClusterFrame>? Tap { get; set; }

    /// <summary>Chooses frames that their receiver never reads.</summary>
    public Func<ClusterFrame, bool>? IsUnread { get; set; }

    public void Join(NodeId host) =>
        Say(new Member(host, host.ToString(), new IPEndPoint(IPAddress.Loopback, 1), default, 0, MemberStatus.Alive));

    public void Move(NodeId host, AdminPosition place) => Say(_members[host] with { Admin = place });

    /// <summary>The power of this host fails: it is not heard any more, and membership has found out.</summary>
    public void Cut(NodeId host)
    {
        Receivers.TryRemove(host, out _);
        Say(_members[host] with { Status = MemberStatus.Dead });
    }

    /// <summary>From here on what is sent waits, as it does for a stream that is not there yet.</summary>
    /// <returns>Ends when a host has opened so many links.</returns>
    public Task Hold(int openings)
    {
        lock (_gate)
        {
            _held = [];
            _openings = openings;
            _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
            return _opened.Task;
        }
    }

    /// <summary>The stream is there, and all that waited goes out at once.</summary>
    public void Release()
    {
        lock (_gate)
        {
            (List<(NodeId From, SendTo Send)> held, _held) = (_held!, null);
            held.ForEach(frame => Deliver(frame.From, frame.Send));
        }
    }

    public void Carry(NodeId from, SendTo send)
    {
        Tap?.Invoke(send.To, (ClusterFrame)send.Message);
        lock (_gate)
        {
            if (_held is null)
            {
                Deliver(from, send);
            }
            else
            {
                _held.Add((from, send));
                if (_held.Count(held => held.From == from && held.Send.Message is ClusterFrame { Kind: ClusterFrameKind.Open }) >= _openings)
                {
                    _opened.TrySetResult();
                }
            }
        }
    }

    public MembershipView ViewOf(NodeId host) => new(host, _members.ToImmutableSortedDictionary());

    private void Deliver(NodeId from, SendTo send)
    {
        if (IsUnread?.Invoke((ClusterFrame)send.Message) != true && Receivers.ContainsKey(from) && Receivers.TryGetValue(send.To, out IActorRef? receiver))
        {
            receiver.Tell(new Received(from, new IPEndPoint(IPAddress.Loopback, 1), MessageCodec.Decode(MessageCodec.Encode(send.Message))));
        }
    }

    private void Say(Member member)
    {
        // Two hosts may move at once, and the older view must not be published last.
        lock (_members)
        {
            _members[member.Id] = member;
            rim.EventStream.Publish(ViewOf(member.Id));
        }
    }
}

/// <summary>A node's membership.</summary>
internal sealed class SightActor : ReceiveActor
{
    public SightActor(NodeId self, AdminWires wires)
    {
        Receive<GetMembershipView>(_ => Sender.Tell(wires.ViewOf(self)));
        Receive<MoveAdmin>(move => wires.Move(self, move.Place));
    }
}

/// <summary>A node's transport without sockets: what is sent arrives, as bytes that were decoded again.</summary>
internal sealed class WireActor : ReceiveActor
{
    public WireActor(NodeId self, AdminWires wires)
    {
        Receive<Register>(register => wires.Receivers[self] = register.Receiver);
        Receive<SendTo>(send => wires.Carry(self, send));
    }
}
