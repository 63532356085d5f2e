namespace MeshNet.Protocol.Membership;

/// <summary>
/// Anti-entropy for membership: exchanges full tables when a probe shows different hashes, which repairs lost or dropped updates. Each node sends its table at most
/// once per interval, which doubles while the tables still differ.
/// </summary>
internal sealed class TableSync(SwimContext context, MembershipRules rules)
{
    private readonly BackOff _intervals = new(context.Options.SyncInterval, context.Options.SyncIntervalMax);

    /// <summary>Exchanges since the tables were last equal.</summary>
    private int _syncs;
    private TimeSpan? _lastAt;

    public void Compare(NodeId from, IPEndPoint source, ulong hash)
    {
        if (hash == context.Table.Hash)
        {
            _syncs = 0;
            return;
        }

        if (context.Lag.IsBehind || !IsTime())
        {
            return;
        }

        _lastAt = context.Now;
        _syncs++;
        context.Send(from, source, new MemberSync(WantsReply: true, AllClaims()));
    }

    public void Receive(NodeId from, IPEndPoint source, MemberSync sync)
    {
        if (sync.WantsReply)
        {
            // Reply before merging: the sender does not need its own claims back.
            context.Send(from, source, new MemberSync(WantsReply: false, AllClaims()));
        }

        rules.Apply(sync.Members, ClaimChannel.Table, from);
    }

    public List<MemberClaim> AllClaims() => [.. context.Table.Entries.Select(entry => entry.ToClaim())];

    private bool IsTime()
    {
        if (_lastAt is not { } last)
        {
            return IsQuiet();
        }

        TimeSpan since = context.Now - last;
        return since >= context.Options.SyncIntervalMax || (since >= _intervals.After(_syncs + 1) && IsQuiet());
    }

    private bool IsQuiet() => context.Now - context.Table.ChangedAt >= context.Options.SyncQuiet;
}
