namespace MeshNet.Actors.Docker;

/// <summary>Something that happened once, for the log and the status. Sent by a child actor or published on the event stream.</summary>
public sealed record Notice(Problem Problem);
