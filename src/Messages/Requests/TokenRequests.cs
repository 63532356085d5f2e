namespace MeshNet.Messages;

/// <summary>A request about tokens that only admit.</summary>
public interface ITokenRequest : IMeshRequest;

/// <summary>Gets this host's token, and publishes it if it is new. Answer: <see cref="JoinSecret"/>.</summary>
public sealed record GetOwnToken : ITokenRequest;

/// <summary>Switches a mesh whose token is its key to tokens that only admit, and rotates the key. Answer: <see cref="KeyReport"/>.</summary>
public sealed record UpgradeTokens : ITokenRequest;

/// <summary>Answer: <see cref="Acknowledged"/>.</summary>
public sealed record RevokeToken(string Id) : ITokenRequest;

/// <summary>Records how this host has joined. Answer: <see cref="Acknowledged"/>.</summary>
/// <param name="Issuer">Of an invitation; null for a token, whose issuer the logs name.</param>
public sealed record NoteAdmission(string Id, NodeId? Issuer) : ITokenRequest;

/// <summary>Records what this host's secret file holds. Answer: <see cref="Acknowledged"/>.</summary>
/// <param name="Replaces">The operator makes it the mesh's shared secret, which revokes every other credential that a secret file holds.</param>
public sealed record UseSecretFile(AdmissionToken Token, bool IsShared, bool Replaces = false) : ITokenRequest;

/// <summary>Accepts that the hosts removed so far had the secret file. Answer: <see cref="Acknowledged"/>.</summary>
public sealed record AcceptSecretFile : ITokenRequest;

/// <summary>The tokens of a mesh whose tokens only admit.</summary>
/// <param name="Tokens">The valid ones.</param>
/// <param name="Hosts">How each member came in, where that is known.</param>
/// <param name="InFile">The id that this host has published for its secret file, or empty.</param>
public sealed record AdmissionReport(ImmutableArray<TokenReport> Tokens, ImmutableSortedDictionary<NodeId, HostAdmission> Hosts, string InFile)
{
    public bool IsValid(string id) => Tokens.Any(token => token.Key.Id == id);

    /// <summary>Whether a joiner that asks on this channel may get the mesh's key, wrapped for this public key.</summary>
    public bool Admits(ClusterSecret channel, PublicKey joiner) => Tokens.Any(token => token.Key.Channel.Equals(channel) && token.Key.Public.Equals(joiner));
}

/// <param name="Issuer">The name of the host that printed it; empty for a shared secret.</param>
public sealed record TokenReport(TokenKey Key, CredentialKind Kind, string Issuer);

/// <param name="Issuer">The name of the credential's issuer; empty for a shared secret.</param>
public sealed record HostAdmission(Credential Credential, string Issuer)
{
    /// <summary>Such as "token 3f9a1c07b2e4 of node1".</summary>
    public override string ToString() => $"{Credential.Kind.ToString().ToLowerInvariant()} {Credential.Id}{(Issuer.Length == 0 ? "" : $" of {Issuer}")}";
}
