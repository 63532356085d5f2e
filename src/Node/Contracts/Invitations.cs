namespace MeshNet.Node.Contracts;

/// <param name="TtlSeconds">How long it is valid.</param>
/// <param name="Uses">How many hosts may join with it.</param>
public sealed record InvitationRequest(int TtlSeconds = 3600, int Uses = 1);

/// <summary>One line of <c>meshnet token ls</c>.</summary>
/// <param name="Expires">In UTC.</param>
public sealed record InvitationRow(string Id, DateTime Expires, int Uses, int Used);

/// <summary>What <c>meshnet token create --json</c> prints.</summary>
public sealed record NewInvitation(string Id, string Token, string Address, string Command);
