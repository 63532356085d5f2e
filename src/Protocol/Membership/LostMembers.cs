namespace MeshNet.Protocol.Membership;

/// <summary>
/// Retries dead members forever: all of them soon after start, then a random one each interval. This heals partitions, and lets nodes return in any order after a
/// power cut. In a large mesh only a sample retries, or a host that stands still would find a probe of every member for each second.
/// </summary>
internal sealed class LostMembers(SwimContext context, Broadcaster broadcaster)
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

        CallLostOpenHost(lost);
        _nextAt = context.Now + context.Options.RejoinInterval;
    }

    /// <summary>Probes whichever host has the address. A member answers with its claim, and a joiner joins.</summary>
    public void Call(IPEndPoint address)
    {
        if (!context.IsLeaving && address.AddressFamily == context.Table.Self.Address.AddressFamily)
        {
            Probe probe = new(context.NextSequence(), Target: default, context.Table.Hash, Introduces: false, []);
            context.Send(peer: null, address, probe);
        }
    }

    /// <summary>A restored open host has a new id, and cannot reach a host behind NAT until that host calls.</summary>
    private void CallLostOpenHost(IReadOnlyList<Member> lost)
    {
        if (lost.Count > 0 && context.Table.Self.IsOutboundOnly && context.Table.View.IsCutOff)
        {
            context.Sample([.. lost.Where(member => !member.IsOutboundOnly)], 1).ForEach(open => Call(open.Address));
        }
    }

    private void Contact(Member lost)
    {
        if (!context.IsLeaving)
        {
            broadcaster.Introduce(lost);
        }
    }
}
