using MeshNet.Protocol.Mesh;

namespace MeshNet.Actors.Gossip;

/// <summary>Reports the tokens that joiners may come with. Its creator subscribes it to <see cref="Effect.UseTokens"/>, so that none is missed while it starts.</summary>
public sealed class TokenWatch : ReceiveActor
{
    public TokenWatch(Action<ImmutableArray<TokenKey>> changed) => Receive<Effect.UseTokens>(use => changed(use.Tokens));
}
