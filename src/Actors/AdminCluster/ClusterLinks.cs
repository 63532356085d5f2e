using System.Security.Cryptography;
using Akka.Remote.Transport;
using MeshNet.Actors.Transport;

namespace MeshNet.Actors.AdminCluster;

/// <summary>
/// Where a node's transport and its admin system meet: the links between this admin system and others. It outlives each admin system;
/// any thread may call it.
/// </summary>
public sealed class ClusterLinks(NodeId self, IActorRef transport)
{
    /// <summary>Akka has one or two with each node; more are left over from restarts whose end got lost.</summary>
    private const int PerPeerMax = 8;

    /// <summary>
    /// Akka gives up an opening that is not answered, and begins another. Those that waited for a stream arrive together, each with its end right
    /// behind it. Told of them all at once, Akka can take one that is over for the newest, and never reads the one that is open.
    /// </summary>
    private static readonly TimeSpan Settling = TimeSpan.FromMilliseconds(50);

    private readonly Lock _gate = new();
    private readonly SortedDictionary<(NodeId Peer, ulong Number), ClusterLink> _links = [];
    private (MeshTransport Owner, IAssociationEventListener Listener)? _listening;

    internal NodeId Self => self;

    /// <summary>From here on others may open links, to the admin system that this transport is of.</summary>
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

    /// <summary>An admin system ends, and all its links with it. The next one may have begun already.</summary>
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

    /// <summary>This side ends a link.</summary>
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
                Welcome(from, frame.Link);
                break;
            case ClusterFrameKind.Data when Find(from, frame.Link) is { } link:
                link.Deliver(frame.Bytes);
                break;
            case ClusterFrameKind.End:
                Remove(from, frame.Link)?.Ended();
                break;
            default:
                // The other has not noticed that this system was started anew.
                Send(from, new ClusterFrame(frame.Link, ClusterFrameKind.End, default));
                break;
        }
    }

    private void Welcome(NodeId from, ulong number)
    {
        (MeshTransport Owner, IAssociationEventListener Listener)? listening;
        lock (_gate)
        {
            bool isRoom = _links.Keys.Count(link => link.Peer == from) < PerPeerMax && !_links.ContainsKey((from, number));
            listening = isRoom ? _listening : null;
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
