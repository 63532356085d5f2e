using System.Security.Cryptography;
using Akka.Remote.Transport;
using MeshNet.Actors.Transport;

namespace MeshNet.Actors.AdminCluster;

/// <summary>The links between this admin system and other hosts', carried by the mesh transport. Outlives each admin system. Thread-safe.</summary>
public sealed class ClusterLinks(NodeId self, IActorRef transport)
{
    /// <summary>Akka uses one or two links per host; any more are stale ones whose End frame was lost in a restart.</summary>
    private const int PerPeerMax = 8;

    /// <summary>
    /// Delay before an inbound link is reported. Akka abandons an unanswered Open and sends another, so a stalled stream delivers several at once, each followed by its
    /// End. Given them all, Akka can mistake a closed link for the newest and never read the open one.
    /// </summary>
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(50);

    /// <summary>A younger link may still be in its handshake (admin.conf).</summary>
    private static readonly TimeSpan HandshakeTimeout = TimeSpan.FromSeconds(3);

    private readonly Lock _gate = new();
    private readonly SortedDictionary<(NodeId Peer, ulong Number), ClusterLink> _links = [];
    private (MeshTransport Owner, IAssociationEventListener Listener)? _listening;

    internal NodeId Self => self;

    /// <summary>
    /// Closes the established links with a host that does not answer, so that the next message opens a new one. Akka can lose track of a link when a peer restarts,
    /// and then neither reads nor closes it.
    /// </summary>
    public void Reset(NodeId peer) => Reset(link => link.Peer == peer && link.Age > HandshakeTimeout);

    /// <summary>
    /// Closes the links of more than some age on which a host has sent nothing. One that was opened while its daemon
    /// was down never gets an answer, and Akka would hold all messages back until the handshake times out.
    /// </summary>
    public void ResetUnanswered(NodeId peer, TimeSpan age) =>
        Reset(link => link.Peer == peer && !link.HasAnswered && link.Age > age);

    private void Reset(Func<ClusterLink, bool> isStale)
    {
        ClusterLink[] links;
        lock (_gate)
        {
            links = [.. _links.Values.Where(isStale)];
        }

        foreach (ClusterLink link in links)
        {
            End(link);
            link.Ended();
        }
    }

    /// <summary>Starts accepting inbound links for the admin system that owns this transport.</summary>
    internal void Listen(MeshTransport owner, IAssociationEventListener listener)
    {
        lock (_gate)
        {
            _listening = (owner, listener);
        }
    }

    internal ClusterLink Open(MeshTransport owner, NodeId peer)
    {
        ulong number = BitConverter.ToUInt64(RandomNumberGenerator.GetBytes(sizeof(ulong)));
        ClusterLink link = Add(owner, peer, number);
        Send(peer, new ClusterFrame(number, ClusterFrameKind.Open, default));
        return link;
    }

    /// <summary>Closes all links of a terminating admin system. Its successor may already be running.</summary>
    internal void Close(MeshTransport owner)
    {
        ClusterLink[] links;
        lock (_gate)
        {
            _listening = _listening?.Owner == owner ? null : _listening;
            links = [.. _links.Values.Where(link => link.Owner == owner)];
        }

        Array.ForEach(links, End);
    }

    internal void Send(NodeId peer, ClusterFrame frame) => transport.Tell(new SendTo(peer, frame), ActorRefs.NoSender);

    /// <summary>Closes a link from this side.</summary>
    internal void End(ClusterLink link)
    {
        if (Remove(link.Peer, link.Number) is not null)
        {
            Send(link.Peer, new ClusterFrame(link.Number, ClusterFrameKind.End, default));
        }
    }

    internal void Receive(NodeId from, ClusterFrame frame)
    {
        switch (frame.Kind)
        {
            case ClusterFrameKind.Open:
                Accept(from, frame.Link);
                break;
            case ClusterFrameKind.Data when Find(from, frame.Link) is { } link:
                link.Deliver(frame.Bytes);
                break;
            case ClusterFrameKind.End:
                Remove(from, frame.Link)?.Ended();
                break;
            default:
                // The peer has not noticed that this admin system restarted.
                Send(from, new ClusterFrame(frame.Link, ClusterFrameKind.End, default));
                break;
        }
    }

    private void Accept(NodeId from, ulong number)
    {
        (MeshTransport Owner, IAssociationEventListener Listener)? listening;
        lock (_gate)
        {
            bool hasCapacity = _links.Keys.Count(link => link.Peer == from) < PerPeerMax && !_links.ContainsKey((from, number));
            listening = hasCapacity ? _listening : null;
        }

        if (listening is not { } open)
        {
            Send(from, new ClusterFrame(number, ClusterFrameKind.End, default));
            return;
        }

        ClusterLink link = Add(open.Owner, from, number);
        open.Owner.System.Scheduler.Advanced.ScheduleOnce(Settling, () =>
        {
            if (Find(from, number) == link)
            {
                open.Listener.Notify(new InboundAssociation(link));
            }
        });
    }

    private ClusterLink Add(MeshTransport owner, NodeId peer, ulong number)
    {
        ClusterLink link = new(this, owner, peer, number);
        lock (_gate)
        {
            _links.Add((peer, number), link);
        }

        return link;
    }

    private ClusterLink? Find(NodeId peer, ulong number)
    {
        lock (_gate)
        {
            return _links.GetValueOrDefault((peer, number));
        }
    }

    private ClusterLink? Remove(NodeId peer, ulong number)
    {
        lock (_gate)
        {
            return _links.Remove((peer, number), out ClusterLink? link) ? link : null;
        }
    }
}
