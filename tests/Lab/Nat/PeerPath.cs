namespace MeshNet.Lab.Tests.Nat;

/// <summary>Another host and the path to it, as `meshnet node ls --json` prints them.</summary>
public sealed record PeerPath(string Name, string Status, string Path, string Relay, bool Tunnelled, double? RoundTripMs);
