namespace MeshNet.Messages;

/// <summary>Answer: the new <see cref="EdgeRecord"/>.</summary>
public interface IEdgeRequest : IMeshRequest
{
    string Name { get; }
}

/// <summary>Adds an edge. The hosts then publish their keys, which a <see cref="RenewEdge"/> collects.</summary>
public sealed record AddEdge(string Name, string Address, ushort Port, WireGuardKey Key) : IEdgeRequest;

/// <summary>Sets the hosts of an edge's file to the present members.</summary>
public sealed record RenewEdge(string Name) : IEdgeRequest;

public sealed record RemoveEdge(string Name) : IEdgeRequest;
