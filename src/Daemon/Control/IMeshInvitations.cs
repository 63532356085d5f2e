using MeshNet.Contracts;

namespace MeshNet.Daemon.Control;

/// <summary>The invitations that this host has issued.</summary>
/// <exception cref="ControlException">Thrown by any method, with a message for the user.</exception>
public interface IMeshInvitations
{
    /// <summary>Returns the join command.</summary>
    Task<string> CreateAsync(InvitationRequest request, CancellationToken cancellation);

    /// <summary>Those that are still valid.</summary>
    Task<InvitationRow[]> ListAsync(CancellationToken cancellation);

    /// <summary>Returns a confirmation.</summary>
    string Revoke(string id);
}
