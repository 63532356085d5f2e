namespace MeshNet.Contracts;

/// <summary>The command that adds a host, and its parts: what <c>meshnet token --json</c> prints.</summary>
/// <param name="Address">A member's address, with its port unless that is the configured one. A host behind NAT gives several, separated by commas.</param>
public sealed record JoinLine(string Token, string Address)
{
    /// <summary>echo is a shell builtin and the token goes over stdin, so it appears in no process list.</summary>
    public string Command => $"echo {Token} | meshnet join --token - {Address}";

    /// <summary>Null if the text is no <see cref="Command"/>.</summary>
    public static JoinLine? Parse(string command) =>
        command.Split(' ') is ["echo", string token, "|", "meshnet", "join", "--token", "-", string address] ? new(token, address) : null;

    /// <summary>Omits the token.</summary>
    public override string ToString() => Address;
}
