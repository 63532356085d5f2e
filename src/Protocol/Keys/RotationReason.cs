namespace MeshNet.Protocol.Keys;

/// <summary>Why a host makes a new mesh key.</summary>
/// <param name="Text">Follows "because" in the log and in the event.</param>
/// <param name="EndsTokens">The key begins a new <see cref="KeyId.Generation"/>.</param>
internal sealed record RotationReason(string Text, bool EndsTokens = false)
{
    public static readonly RotationReason Operator = new("an operator ran 'meshnet key rotate'", EndsTokens: true);

    public static readonly RotationReason TokenUpgrade =
        new("an operator ran 'meshnet token upgrade'", EndsTokens: true);

    public static readonly RotationReason SecretRevoked = new("the former key was the revoked bootstrap secret");

    public static readonly RotationReason RemovedHostMadeKey = new("a member may use a key that a removed host made");

    public static readonly RotationReason OperatorsKeyLost =
        new("an automatic rotation replaced the key that an operator made at the same time");

    public static readonly RotationReason JoinerLacksKey =
        new("a host with a valid token joined during the last rotation");

    public static readonly RotationReason MakerMayBeUnknown =
        new("an unreachable host may not know the host that made the former key");

    public static RotationReason RemovedHostHasKey(string hosts) => new($"{hosts} must be locked out");

    public static RotationReason RemovedHostHasToken(string hosts) =>
        new($"{hosts} must be locked out, and the former key was the join token", EndsTokens: true);
}
