using MeshNet.Protocol.Epochs;

namespace MeshNet.Protocol.Keys;

/// <summary>Decides whether this host accepts an announced key, and finds out if the mesh has left it out.</summary>
internal sealed class KeyAcceptance(
    MeshContext context, KeyState keys, KeyMembers members, KeyHolders holders, EpochService epochs)
{
    /// <summary>Two partitions that both rotated reject each other until one has the other's wrapped keys.</summary>
    private static readonly TimeSpan RejectTimeout = TimeSpan.FromSeconds(10);

    private readonly KeyRejects _rejects = new(context, keys, members, holders);
    private TimeSpan? _rejectedSince;

    public KeyError Error { get; } = new(context);

    private bool IsCutOff => !members.IsConnected || _rejects.ShowGroupLeftOut;

    /// <param name="isRetired">The message was encrypted with a retired key, which authenticates nobody.</param>
    /// <returns>The announced secret; null if it is refused, and <see cref="Error"/> then says why.</returns>
    public ClusterSecret? TryOpen(KeyNews news, bool isRetired)
    {
        PublicKey? maker = context.Admissions.IsOut(news.By) ? null : members.Known.Of(news.By);
        WrappedKey? wrappedKey = news.For(context.Self);
        bool isFromRecipient = maker is not null && keys.News?.For(news.By) is not null;
        if (isRetired && (wrappedKey is null || !isFromRecipient))
        {
            Error.Stranger(news.By);
        }
        else if (wrappedKey is null)
        {
            Error.LeftOut();
        }
        else if (maker is null)
        {
            Error.UnknownMaker(news.By);
        }
        else if (KeyWrapping.Open(news, wrappedKey, keys.Pair, maker) is { } secret)
        {
            Error.End();
            _rejectedSince = null;
            _rejects.Clear();
            return secret;
        }
        else
        {
            Error.Forged(news.By);
        }

        return null;
    }

    /// <summary>
    /// A peer cannot decrypt this host's messages. The reject is unauthenticated, so it counts only while this host is
    /// cut off, and affects only the status.
    /// </summary>
    /// <param name="from">The host that has the reject's source address; null if that is not known.</param>
    public void NoteReject(NodeId? from)
    {
        if (from is { } sender)
        {
            _rejects.Note(sender);
        }

        bool isOnlyMember = members.All.All(member => member == context.Self || holders.IsShutOut(member));
        if (isOnlyMember || !IsCutOff || MayBeFromLockedOutHost(from))
        {
            return;
        }

        _rejectedSince ??= context.Now;
        if (context.Now >= _rejectedSince + RejectTimeout)
        {
            Error.LeftOut();
        }
    }

    /// <summary>Withdraws the advice to reset this host once it is no longer cut off.</summary>
    public void Tick()
    {
        if (_rejectedSince is null || IsCutOff)
        {
            return;
        }

        if (Error.IsLeftOut && context.Now >= _rejectedSince + RejectTimeout)
        {
            Error.End();
            context.Outbox.Tell("the mesh has stopped rejecting this host's key, so a reset is no longer advised");
        }

        _rejectedSince = null;
    }

    /// <summary>A host that this daemon has locked or shut out is still probed, and rejects the new key.</summary>
    private bool MayBeFromLockedOutHost(NodeId? from)
    {
        if (from is { } sender && members.All.Contains(sender))
        {
            return holders.IsShutOut(sender);
        }

        bool hasRotated = keys.InstalledAt > keys.StartedAt;
        return context.Admissions.AwaitingRemoval.Any() || (hasRotated && epochs.HasUnsettled);
    }
}
