using Akka.Remote.Transport;
using Google.Protobuf;

namespace MeshNet.Actors.AdminCluster;

/// <summary>One link to another node's admin system, as Akka.Remote wants to see it.</summary>
internal sealed class ClusterLink : AssociationHandle
{
    /// <summary>What may arrive before Akka says who reads it: the greeting, and little else.</summary>
    private const int WaitingMax = 64;

    private readonly ClusterLinks _links;
    private readonly Lock _order = new();
    private readonly Queue<IHandleEvent> _waiting = new();
    private IHandleEventListener? _reader;

    public ClusterLink(ClusterLinks links, MeshTransport owner, NodeId peer, ulong number)
        : base(AdminAddress.Below(links.Self), AdminAddress.Below(peer))
    {
        _links = links;
        Owner = owner;
        Peer = peer;
        Number = number;
        ReadHandlerSource.Task.ContinueWith(
            given => Attach(given.Result), CancellationToken.None, TaskContinuationOptions.OnlyOnRanToCompletion, TaskScheduler.Default);
    }

    /// <summary>Of the admin system that it belongs to.</summary>
    public MeshTransport Owner { get; }

    public NodeId Peer { get; }

    public ulong Number { get; }

    /// <returns>False when it is too long to be sent at all.</returns>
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

    public void Deliver(ReadOnlyMemory<byte> bytes) => Notify(new InboundPayload(UnsafeByteOperations.UnsafeWrap(bytes)));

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
