using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>Two containers of one network.</summary>
public sealed record TracePair(NetworkView Network, EndpointView From, EndpointView To)
{
    private const int IdDigits = 12;

    public TraceEnds Show(MeshView view) => new(Network.Record.Name, Show(view, From), Show(view, To));

    /// <summary>A container's name in messages.</summary>
    public static string NameOf(EndpointView endpoint) =>
        endpoint.Name.Length > 0 ? endpoint.Name : endpoint.Id.ToString()[..IdDigits];

    /// <summary>A host's name in messages.</summary>
    public static string NameOf(MeshView view, NodeId node) => view.Nodes.GetValueOrDefault(node)?.Name ?? node.ToShortString();

    public static TraceEnd Show(MeshView view, EndpointView endpoint) =>
        new(endpoint.Id.ToString(), NameOf(endpoint), NameOf(view, endpoint.Owner), endpoint.Owner == view.Self, endpoint.Owner.ToString());
}
