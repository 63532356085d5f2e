using System.Diagnostics;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Configuration;

namespace MeshNet.Daemon.Bootstrap;

/// <summary>The operator's commands on tokens and on the shared bootstrap secret.</summary>
internal sealed class MeshTokens(DaemonContext context, MeshPresence presence) : IMeshTokens
{
    private const string LegacyNote =
        "# this token is the mesh's key: whoever has it can read and write gossip, 'meshnet token revoke' cannot revoke it, and the next removal of a host ends it";

    private static readonly TimeSpan s_confirmationTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_confirmationPoll = TimeSpan.FromMilliseconds(50);

    /// <summary>The join command with this host's token, or with the key in a mesh whose token is its key.</summary>
    public async Task<string> LineAsync(CancellationToken cancellation) =>
        await LineAsync(await AdmissionAsync(cancellation) is null ? GetJoinSecret.Instance : new GetOwnToken(), cancellation);

    public async Task<string> LegacyLineAsync(CancellationToken cancellation)
    {
        string line = await LineAsync(GetJoinSecret.Instance, cancellation);
        return await AdmissionAsync(cancellation) is null ? line : $"{line}\n{LegacyNote}";
    }

    public async Task<InvitationRow[]> ListTokensAsync(CancellationToken cancellation) => await AdmissionAsync(cancellation) is not { } report ? [] :
    [
        .. report.Tokens.Select(token => new InvitationRow(token.Key.Id, InvitationRow.Never, 0, report.Hosts.Values.Count(host => host.Credential.Id == token.Key.Id))
        {
            Kind = CredentialRow.NameOf(token.Kind),
            Issuer = token.Issuer,
        }),
    ];

    public async Task<string?> RevokeTokenAsync(string id, CancellationToken cancellation)
    {
        id = id.ToLowerInvariant();
        if (presence.Inside is null || (await AdmissionAsync(cancellation))?.IsValid(id) != true)
        {
            return null;
        }

        await presence.AskAsync<Acknowledged>(new RevokeToken(id), cancellation);
        return $"revoked {id}{await UnconfirmedAsync([id], cancellation)}";
    }

    public async Task<string> UpgradeAsync(CancellationToken cancellation)
    {
        if (await AdmissionAsync(cancellation) is not null)
        {
            return "this mesh's tokens only admit already, and nothing was changed";
        }

        await presence.AskAsync<KeyReport>(new UpgradeTokens(), cancellation);
        return "tokens only admit from now on, and a removal locks the host out. The old token, invitations and bootstrap secret have ended: 'meshnet token' prints a new token";
    }

    public async Task<string> ReplaceSecretAsync(CancellationToken cancellation)
    {
        try
        {
            SecretFile file = await SecretFile.ReadAsync(
                context.Settings.Bootstrap ?? throw new FormatException("this host has no meshnet.bootstrap.secret-file: run the command on one that has"),
                cancellation);
            UseSecretFile use = file.Use ?? throw new FormatException("the secret file must hold the output of 'meshnet token generate', or a token that only admits");
            InvitationRow[] before = await ListTokensAsync(cancellation);
            await presence.AskAsync<Acknowledged>(use with { Replaces = true }, cancellation);
            return $"{use.Token.Id} is the mesh's bootstrap secret now, and the former one is revoked: copy the secret file to the other hosts, which need no restart"
                + await UnconfirmedAsync([.. before.Select(token => token.Id)], cancellation);
        }
        catch (FormatException unusable)
        {
            throw ControlException.Conflict(unusable.Message, RefusalCode.BadArgument);
        }
    }

    public async Task<string> AcceptSecretAsync(CancellationToken cancellation)
    {
        await presence.AskAsync<Acknowledged>(new AcceptSecretFile(), cancellation);
        return "accepted: the bootstrap secret stays valid, although the hosts removed so far had it";
    }

    /// <summary>Waits for all hosts to confirm the revocations of these tokens.</summary>
    /// <returns>A further clause for each revocation that some host has not confirmed in time; otherwise empty.</returns>
    private async Task<string> UnconfirmedAsync(string[] ids, CancellationToken cancellation)
    {
        long since = Stopwatch.GetTimestamp();
        while (true)
        {
            KeyReport report = await presence.AskAsync<KeyReport>(GetKeyReport.Instance, cancellation);
            Problem[] open = [.. report.Unconfirmed.Where(problem => ids.Contains(problem.Subject))];
            if (open.Length == 0 || Stopwatch.GetElapsedTime(since) > s_confirmationTimeout)
            {
                return string.Concat(open.Select(problem => $"; {problem.Message}"));
            }

            await Task.Delay(s_confirmationPoll, cancellation);
        }
    }

    private async Task<string> LineAsync(IMeshRequest request, CancellationToken cancellation)
    {
        RunningMesh mesh = presence.Mesh();
        JoinSecret secret = await presence.AskAsync<JoinSecret>(request, cancellation);
        MembershipView members = await presence.MembersAsync(cancellation);
        return JoinAdvice.TokenLine(new JoinToken(mesh.Identity.Node.Cluster, secret.Secret).Print(), members, mesh.Contact, context.Settings.GossipPort);
    }

    private async Task<AdmissionReport?> AdmissionAsync(CancellationToken cancellation) =>
        (await presence.AskAsync<KeyReport>(GetKeyReport.Instance, cancellation)).Admission;
}
