namespace MeshNet.Protocol.Membership;

/// <summary>Notifies removed nodes of their removal, at most one notice per second in total, since they keep retrying.</summary>
internal sealed class RemovalNotices(SwimContext context)
{
    private static readonly TimeSpan Gap = TimeSpan.FromSeconds(1);

    private TimeSpan? _lastAt;

    public void Answer(NodeId removed, IPEndPoint source)
    {
        if (_lastAt is { } last && context.Now - last < Gap)
        {
            return;
        }

        _lastAt = context.Now;
        context.Send(removed, source, new RemovalNotice(removed));
    }
}
