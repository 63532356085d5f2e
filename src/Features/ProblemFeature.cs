namespace MeshNet.Features;

/// <param name="Title">Its heading in the reference.</param>
public sealed record ProblemFeature(string Title, ImmutableArray<ProblemType> Types);
