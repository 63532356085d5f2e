namespace MeshNet.Protocol.Membership;

/// <summary>
/// Retries dead members forever: all of them soon after start, then a random one each interval. This heals partitions, and lets nodes return in any order after a
/// power cut. In a large mesh only a sample retries, or a host that stands still would find a probe of every member for each second.
/// </summary>
internal sealed class Rejoin(SwimContext context, Broadcaster broadcaster)
{
    private readonly Queue<NodeId> _toContact = new();
    private TimeSpan _nextAt;

    public TimeSpan NextDue => _nextAt + context.Lag.Grace;

    public void Start()
    {
        List<NodeId> lost = [.. context.Table.Lost.Select(member => member.Id)];
        context.Random.Shuffle(lost);
        lost.ForEach(_toContact.Enqueue);
        _nextAt = context.Now;
    }

    public void Advance()
    {
        if (context.Now < NextDue)
        {
            return;
        }

        if (_toContact.Count > 0 && !context.Lag.IsBehind)
        {
            for (int i = 0; i < context.Options.ContactBatch && _toContact.TryDequeue(out NodeId id); i++)
            {
                if (context.Table.TryGet(id, out MemberEntry entry) && entry.IsLost)
                {
                    Contact(entry.Member);
                }
            }

            _nextAt = context.Now + context.Options.ContactInterval;
            return;
        }

        IReadOnlyList<Member> lost = context.Table.Lost;
        if (lost.Count > 0 && (context.IsSmall || SmallMesh.Draws(context.Random, context.Table.ReachableCount, lost.Count)))
        {
            context.Sample(lost, 1).ForEach(Contact);
        }

        _nextAt = context.Now + context.Options.RejoinInterval;
    }

    private void Contact(Member lost)
    {
        if (!context.IsLeaving)
        {
            broadcaster.Introduce(lost);
        }
    }
}
