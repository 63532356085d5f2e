namespace MeshNet.Hosting.Transport;

/// <summary>A memory budget shared by all inbound messages. Their senders are not authenticated yet, so the total is bounded.</summary>
internal sealed class InboundBudget(long bytesMax)
{
    private long _used;

    public bool TryTake(int bytes)
    {
        if (Interlocked.Add(ref _used, bytes) <= bytesMax)
        {
            return true;
        }

        Interlocked.Add(ref _used, -bytes);
        return false;
    }

    public void Return(int bytes) => Interlocked.Add(ref _used, -bytes);
}
