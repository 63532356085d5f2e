namespace MeshNet.Protocol.Keys;

/// <summary>Sends the newest wrapped keys to members that have not confirmed the key. Every host does, so the key's creator may die.</summary>
internal sealed class KeyBroadcaster(MeshContext context, KeyMembers members)
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(1);

    private TimeSpan _nextAt;

    public void Tick(Keyring ring, KeyNews? news)
    {
        if (news is not null && context.Now >= _nextAt)
        {
            Tell(ring, news);
        }
    }

    public void Tell(Keyring ring, KeyNews news)
    {
        _nextAt = context.Now + Interval;
        HashSet<NodeId> near = [.. members.Reachable];
        List<NodeId> lacking = [.. members.Reachable.Where(Lacks)];
        context.Random.Shuffle(lacking);
        lacking.Take(context.Settings.PushFanOut).ToList().ForEach(Send);

        // After a partition both sides may have retired their last common key. Then this is the only message that gets through.
        NodeId[] away = [.. news.WrappedKeys.Select(wrappedKey => wrappedKey.To).Where(member => member != context.Self && !near.Contains(member) && Lacks(member))];
        if (away.Length > 0 && context.Random.Next(near.Count + 1) == 0)
        {
            Send(away[context.Random.Next(away.Length)]);
        }

        bool Lacks(NodeId member) => members.Record(member)?.Newest != news.Key;

        void Send(NodeId member) => context.Outbox.Effects.Add(new Effect.Send(member, news)
        {
            // If the member has a key that this host never got, any older one may be the last that both hold.
            Under = members.Record(member) is { } record ? (ring.Find(record.Newest.Fingerprint) ?? ring.Keys[context.Random.Next(ring.Keys.Length)]).Id : null,
        });
    }
}
