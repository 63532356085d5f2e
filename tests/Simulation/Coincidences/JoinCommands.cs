using MeshNet.Protocol.Bootstrap;
using MeshNet.Simulation.Scenarios;

namespace MeshNet.Simulation.Coincidences;

/// <summary>Invitations, and joins with a token that has been ended.</summary>
internal static class JoinCommands
{
    /// <summary>An invitation outlasts restarts and automatic rotations, and then admits a host.</summary>
    public static readonly OperatorCommand Invite = new(
        "token create",
        mesh => Issue(mesh, mesh.Author),
        (mesh, host) => host != mesh.Author || VerdictOf(mesh, host) is null or InvitationState.Valid)
    {
        Lifetime = Lifetime.Setting,
        Finish = JoinByInvitation,
    };

    /// <summary>A host that has not heard of the revocation admits the intruder, which all must then report.</summary>
    public static readonly OperatorCommand AfterRevocation =
        new("a join with the revoked token", OperatedMesh.Always(Intrude), (_, _) => true)
        {
            Finish = CheckIntruderIsReported,
        };

    /// <summary>A host that has not heard of the rotation admits the intruder, which must get no later key.</summary>
    public static readonly OperatorCommand AfterRotation =
        new("a join with a token from before the rotation", OperatedMesh.Always(Intrude), (_, _) => true)
        {
            Prepare = mesh => Stage.Require(Issue(mesh, mesh.Bystander), "service", "token create is refused"),
            Check = CheckInvitationHasEnded,
            Finish = CheckIntruderStaysOut,
        };

    private static bool Issue(OperatedMesh mesh, Host issuer)
    {
        if (OperatedMesh.JoinKeyOf(issuer) is not { } key)
        {
            return false;
        }

        mesh.Invitation = new(new(new byte[ClusterSecret.Length]), key.Term, Expires: long.MaxValue, Uses: 1);
        return true;
    }

    /// <returns>Null if there is no invitation, or the issuer answers no joiner now.</returns>
    private static InvitationState? VerdictOf(OperatedMesh mesh, Host issuer) =>
        OperatedMesh.JoinKeyOf(issuer) is { } key ? mesh.Invitation?.StateAt(now: 0, key) : null;

    private static void JoinByInvitation(OperatedMesh mesh)
    {
        if (mesh.Invitation is { } invitation && mesh.Honest.Contains(mesh.Author))
        {
            Stage.Require(VerdictOf(mesh, mesh.Author) == InvitationState.Valid, "service", "the invitation has ended");
            mesh.Admit(mesh.Author, new(invitation.Id, mesh.Author.Id));
        }
    }

    private static void Intrude(OperatedMesh mesh)
    {
        mesh.Stage.Pass(3000);
        Host? unaware = mesh.Honest.OrderByDescending(host => host == mesh.Bystander)
            .Where(host => host.IsUp && OperatedMesh.JoinKeyOf(host) is not null)
            .FirstOrDefault(host => !KeyCommands.RefusesToken(mesh, host));
        if (unaware is not null && KeyCommands.RefusesToken(mesh, mesh.Author))
        {
            mesh.Intruder = mesh.Admit(unaware, new(mesh.TargetToken, Issuer: null));
        }
    }

    private static void CheckIntruderIsReported(OperatedMesh mesh)
    {
        if (mesh.Intruder is not { } intruder)
        {
            return;
        }

        foreach (Host host in mesh.Honest.Where(host => KeyCommands.RefusesToken(mesh, host)))
        {
            bool isMember = Stage.View(host).Nodes.ContainsKey(intruder.Id);
            bool isReported = KeyCommands.ReportOf(host).Exposures.Any(problem => problem.Subject == intruder.Name);
            Stage.Require(!isMember || isReported, "I15", $"{host.Name} does not report the use of a revoked token");
        }
    }

    private static void CheckInvitationHasEnded(OperatedMesh mesh, Host host)
    {
        if (host == mesh.Bystander && host.IsUp && KeyCommands.Rotate.IsInForce(mesh, host))
        {
            bool isValid = VerdictOf(mesh, host) == InvitationState.Valid;
            Stage.Require(!isValid, "I15", $"{host.Name} accepts an invitation from before the rotation");
        }
    }

    private static void CheckIntruderStaysOut(OperatedMesh mesh)
    {
        if (mesh.Intruder is not { } intruder)
        {
            return;
        }

        // The rotation is lost if its author was lost before any other host had heard of it.
        if (KeyCommands.Rotate.IsInForce(mesh, mesh.Server))
        {
            // The host that admitted the intruder heard of the rotation late, so it knows least about it.
            Host next = mesh.Honest.Contains(intruder.JoinsThrough) ? intruder.JoinsThrough! : mesh.Server;
            Stage.Ask<KeyReport>(next, RotateKey.Instance);
            mesh.Stage.Pass(2 * OperatedMesh.StepMilliseconds);
            KeyId held = intruder.Keys.Newest.Id;
            Stage.Require(held.Generation == 0, "I15", $"{intruder.Name} was shut out, and has got key {held}");
        }
    }
}
