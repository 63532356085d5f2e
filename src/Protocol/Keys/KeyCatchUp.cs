namespace MeshNet.Protocol.Keys;

/// <summary>
/// Fetches from a peer what this host lacks of a rotation that it took no part in: the full list of recipients, and the
/// retired keys under which absent members will call. A new server may be the only host that those members can reach.
/// </summary>
internal sealed class KeyCatchUp(MeshContext context, KeyState keys, KeyMembers members, KeyHolders holders)
{
    /// <summary>No peer may have what is missing, so the requests slow down.</summary>
    private static readonly BackOff Retry = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(30));

    private TimeSpan _nextAt;
    private int _requests;
    private bool _isStale = true;

    /// <summary>A key or a record has changed.</summary>
    public void Invalidate() => _isStale = true;

    public void Tick()
    {
        if (!_isStale || context.Now < _nextAt)
        {
            return;
        }

        _nextAt = context.Now + Retry.First;
        if (!holders.LacksRecipients && KeysOfAbsentMembers().All(key => keys.Ring.Find(key) is not null))
        {
            _isStale = false;
            _requests = 0;
            return;
        }

        NodeId[] peers = [.. members.Reachable.Where(holders.HasNewest)];
        if (peers.Length > 0)
        {
            Send(peers[_requests % peers.Length], new KeyRequest());
            _requests++;
            _nextAt = context.Now + Retry.After(_requests);
        }
    }

    public void Answer(NodeId asker)
    {
        if (keys.News is not { IsComplete: true } news || context.Admissions.IsOut(asker))
        {
            return;
        }

        Send(asker, news);
        SortedSet<ulong> wanted = KeysOfAbsentMembers();
        foreach (HeldKey key in keys.Ring.Keys.Skip(1))
        {
            if (wanted.Contains(key.Id.Fingerprint) && !IsNewCredentialFor(asker, key))
            {
                Send(asker, new RetiredKey(key.Id.Stamp, key.Secret));
            }
        }
    }

    public void Receive(RetiredKey retired)
    {
        KeyId id = new(retired.Stamp, retired.Secret.Fingerprint);
        bool isMissing = keys.Ring.Find(id.Fingerprint) is null && KeysOfAbsentMembers().Contains(id.Fingerprint);
        bool isOlder = id < keys.Ring.Primary && id.Generation <= keys.Newest.Generation;
        if (isMissing && isOlder)
        {
            keys.Change(keys.Ring.AddRetired(id, retired.Secret));
        }
    }

    private SortedSet<ulong> KeysOfAbsentMembers() => keys.News is null
        ? []
        : holders.KeysOf(members.All.Where(member => holders.IsRecipient(member) && !holders.HasNewest(member)));

    /// <summary>A mesh's first key may be its bootstrap secret, with which a host could return after removal.</summary>
    private bool IsNewCredentialFor(NodeId host, HeldKey key)
    {
        string id = AdmissionToken.OfShared(key.Secret).Id;
        bool admits = context.Admissions.Valid(holders.Generation).Any(token => token.Key.Id == id);
        return admits && context.Admissions.Of(host)?.InFile != id;
    }

    /// <summary>A removed host may still have the key that this host encrypts with, so the newest is used.</summary>
    private void Send(NodeId to, IWireMessage message) =>
        context.Outbox.Effects.Add(new Effect.Send(to, message) { Under = keys.Newest });
}
