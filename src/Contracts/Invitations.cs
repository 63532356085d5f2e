namespace MeshNet.Contracts;

/// <param name="TtlSeconds">How long it is valid.</param>
/// <param name="Uses">How many hosts may join with it.</param>
public sealed record InvitationRequest(int TtlSeconds = 3600, int Uses = 1);

/// <summary>One line of <c>meshnet token ls</c>.</summary>
/// <param name="Expires">In UTC; the year 9999 for a token or a secret.</param>
/// <param name="Uses">0 for a token or a secret, which have no limit.</param>
public sealed record InvitationRow(string Id, DateTime Expires, int Uses, int Used)
{
    public static readonly DateTime Never = new(9999, 12, 31, 0, 0, 0, DateTimeKind.Utc);

    /// <summary>"invitation", "token" or "secret".</summary>
    public string Kind { get; init => field = value ?? "invitation"; } = "invitation";

    /// <summary>The host that printed a token; otherwise empty.</summary>
    public string Issuer { get; init => field = value ?? ""; } = "";
}

/// <summary>What a host joined with.</summary>
/// <param name="Kind">"invitation", "token" or "secret".</param>
/// <param name="Id">As in <c>meshnet token ls</c>.</param>
/// <param name="Issuer">The host that issued it; empty for a secret.</param>
public sealed record CredentialRow(string Kind, string Id, string Issuer)
{
    public static CredentialRow Of(HostAdmission host) => new(NameOf(host.Credential.Kind), host.Credential.Id, host.Issuer);

    public static string NameOf(CredentialKind kind) => kind.ToString().ToLowerInvariant();
}

/// <summary>What <c>meshnet token create --json</c> prints.</summary>
public sealed record NewInvitation(string Id, string Token, string Address, string Command);
