namespace MeshNet.Actors.Transport;

/// <summary>
/// Accounts for the messages that the transport has queued for one actor. Bounded in count and bytes (I8) per actor, so a slow actor drops only its own messages. The
/// inbox ends with the actor.
/// </summary>
internal sealed class Inbox(IActorRef receiver)
{
    internal const int MessagesMax = 16_384;

    /// <summary>Room for one stream of the largest size and plenty of datagrams.</summary>
    private const long BytesMax = IPacketNetwork.StreamBytesMax + (32 * 1024 * 1024);

    private int _messages;
    private long _bytes;

    public IActorRef Receiver => receiver;

    /// <summary>Reserves a slot for a message of this size; null if the inbox is full.</summary>
    public IDisposable? TryTake(int bytes)
    {
        Slot slot = new(this, bytes);
        if (Interlocked.Increment(ref _messages) <= MessagesMax & Interlocked.Add(ref _bytes, bytes) <= BytesMax)
        {
            return slot;
        }

        slot.Dispose();
        return null;
    }

    private sealed class Slot(Inbox inbox, int bytes) : IDisposable
    {
        private int _released;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _released, 1) == 0)
            {
                Interlocked.Decrement(ref inbox._messages);
                Interlocked.Add(ref inbox._bytes, -bytes);
            }
        }
    }
}

/// <summary>An actor that the transport delivers to. A message holds its inbox slot until the handler returns or throws.</summary>
public abstract class TransportReceiver : MatchingActor
{
    protected override bool AroundReceive(Receive receive, object message)
    {
        try
        {
            return base.AroundReceive(receive, message);
        }
        finally
        {
            (message as Delivery)?.Place?.Dispose();
        }
    }
}
