using MeshNet.Protocol.Keys;

namespace MeshNet.Protocol.Mesh;

/// <summary>A side effect of the mesh state machine, run once its writes are on disk. No other kinds exist.</summary>
public closed record Effect
{
    private Effect()
    {
    }

    /// <summary>A best-effort message to one node.</summary>
    public sealed record Send(NodeId To, IWireMessage Message) : Effect
    {
        /// <summary>The key to encrypt with, if the recipient may lack the current one.</summary>
        public KeyId? Under { get; init; }
    }

    /// <summary>Encrypt and decrypt with these keys from now on.</summary>
    /// <param name="News">The reply to peers that still use a retired key; null while there is none.</param>
    public sealed record UseKeys(Keyring Keys, KeyNews? News) : Effect
    {
        /// <summary>Removed hosts, which are told so if they use a retired key.</summary>
        public ImmutableSortedSet<NodeId> LockedOut { get; init; } = [];
    }

    /// <summary>Listen for joiners with these tokens from now on. Invalid ones are included, so that their holders get a refusal.</summary>
    /// <param name="Tokens">The newest generation first.</param>
    public sealed record UseTokens(ImmutableArray<TokenKey> Tokens) : Effect;

    /// <summary>The one answer to a request that came in under <paramref name="Request"/>.</summary>
    public sealed record Reply(long Request, object Answer) : Effect;

    /// <summary>A removed node has withdrawn or is asserted off: membership can stop retrying it (R12).</summary>
    public sealed record Forget(NodeId Node) : Effect;

    /// <summary>A change of this node has reached all live members.</summary>
    /// <param name="After">The time from its push until the last of them had confirmed it.</param>
    public sealed record Spread(TimeSpan After) : Effect;

    /// <summary>Something that happened once, for the log and the status.</summary>
    public sealed record Announce(Problem Notice) : Effect;

    /// <summary>An entry for <c>meshnet events</c>.</summary>
    public sealed record Publish(MeshEvent Event) : Effect;

    /// <summary>A log message; <paramref name="Warning"/> if the operator may have to act.</summary>
    public sealed record Tell(bool Warning, string Text) : Effect;
}
