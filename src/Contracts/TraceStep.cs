namespace MeshNet.Contracts;

/// <summary>One step of the path.</summary>
/// <param name="Node">The step's host, where its fault is to be fixed.</param>
/// <param name="Matter">Such as "path to web".</param>
/// <param name="Seen">What was observed.</param>
/// <param name="Fault">Null if the step is healthy.</param>
public sealed record TraceStep(string Node, string Matter, string Seen, Finding? Fault)
{
    /// <summary>The address and port to which this step has connected; null for any other step.</summary>
    public string? Address { get; init; }

    public static TraceStep Of(string node, string matter, string seen, Problem? fault) => new(node, matter, seen, fault is null ? null : Finding.Of(fault));
}
