using MeshNet.Contracts;

namespace MeshNet.Daemon.Control;

/// <summary>The mesh's tokens. Each method returns a message for the user, unless it says otherwise.</summary>
/// <exception cref="ControlException">Thrown by any method, with a message for the user.</exception>
public interface IMeshTokens
{
    /// <summary>Returns the join command with the mesh's key.</summary>
    Task<string> LegacyLineAsync(CancellationToken cancellation);

    /// <summary>The valid tokens that only admit, whichever host printed them.</summary>
    Task<InvitationRow[]> ListTokensAsync(CancellationToken cancellation);

    /// <summary>Null if no valid token has this id.</summary>
    Task<string?> RevokeTokenAsync(string id, CancellationToken cancellation);

    Task<string> UpgradeAsync(CancellationToken cancellation);

    Task<string> ReplaceSecretAsync(CancellationToken cancellation);

    Task<string> AcceptSecretAsync(CancellationToken cancellation);
}
