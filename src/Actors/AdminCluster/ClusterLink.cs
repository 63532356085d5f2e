using Akka.Remote.Transport;
using Google.Protobuf;

namespace MeshNet.Actors.AdminCluster;

/// <summary>An Akka.Remote association with another host's admin system.</summary>
internal sealed class ClusterLink : AssociationHandle
{
    /// <summary>Limit on events buffered until Akka attaches a reader: little more than the handshake.</summary>
    private const int WaitingMax = 64;

    private readonly ClusterLinks _links;
    private readonly Lock _order = new();
    private readonly Queue<IHandleEvent> _waiting = new();
    private readonly TimeSpan _opened;
    private IHandleEventListener? _reader;
    private volatile bool _hasAnswered;

    public ClusterLink(ClusterLinks links, MeshTransport owner, NodeId peer, ulong number)
        : base(AdminAddress.Below(links.Self), AdminAddress.Below(peer))
    {
        _links = links;
        _opened = owner.System.Scheduler.MonotonicClock;
        Owner = owner;
        Peer = peer;
        Number = number;
        ReadHandlerSource.Task.ContinueWith(
            given => Attach(given.Result), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
    }

    /// <summary>The transport of the admin system that owns this link.</summary>
    public MeshTransport Owner { get; }

    public NodeId Peer { get; }

    public ulong Number { get; }

    public TimeSpan Age => Owner.System.Scheduler.MonotonicClock - _opened;

    public bool HasAnswered => _hasAnswered;

    /// <returns>False if the payload is too large.</returns>
    public override bool Write(ByteString payload)
    {
        if (payload.Length > ClusterFrame.BytesMax)
        {
            return false;
        }

        _links.Send(Peer, new ClusterFrame(Number, ClusterFrameKind.Data, payload.Memory));
        return true;
    }

    [Obsolete("Akka's own; the other overload calls it.")]
    public override void Disassociate() => _links.End(this);

    public void Deliver(ReadOnlyMemory<byte> bytes)
    {
        _hasAnswered = true;
        Notify(new InboundPayload(UnsafeByteOperations.UnsafeWrap(bytes)));
    }

    public void Ended() => Notify(new Disassociated(DisassociateInfo.Unknown));

    private void Notify(IHandleEvent happened)
    {
        lock (_order)
        {
            if (_reader is not null)
            {
                _reader.Notify(happened);
            }
            else if (_waiting.Count < WaitingMax)
            {
                _waiting.Enqueue(happened);
            }
        }
    }

    private void Attach(IHandleEventListener reader)
    {
        lock (_order)
        {
            while (_waiting.TryDequeue(out IHandleEvent? happened))
            {
                reader.Notify(happened);
            }

            _reader = reader;
        }
    }
}
