namespace MeshNet.Messages;

/// <summary>An endpoint to try for a WireGuard peer. It is set once: WireGuard then follows the source of the peer's packets.</summary>
/// <param name="At">When it was chosen, by a monotonic clock. It tells a new attempt at the same endpoint from the last.</param>
public sealed record PeerDial(IPEndPoint Endpoint, TimeSpan At);
