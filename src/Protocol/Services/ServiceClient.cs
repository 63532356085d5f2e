namespace MeshNet.Protocol.Services;

/// <summary>Whoever asks for a name: a container, a host or a WireGuard client.</summary>
/// <param name="Project">The container's Compose project; empty if it has none.</param>
public readonly record struct ServiceClient(NodeId Host, string Project = "")
{
    /// <summary>The container's networks outside the mesh.</summary>
    public ValueArray<string> Bridges { get; init; }

    /// <summary>A client as the replica shows it. Its bridges are those of its service.</summary>
    public static ServiceClient Of(EndpointView endpoint, NetworkView network)
    {
        NameHolder holder = NameHolder.Of(endpoint, name: "");
        return Of(endpoint.Owner, holder.Project, holder.Service, network);
    }

    /// <summary>A container of a service on a host.</summary>
    public static ServiceClient Of(NodeId host, string project, string service, NetworkView network) =>
        new(host, project) { Bridges = [.. BridgesOf(host, service, network)] };

    internal static IEnumerable<string> BridgesOf(NodeId host, string service, NetworkView network) =>
        from listed in network.Uses.GetValueOrDefault(host)?.Services ?? []
        where listed.Bridge.Length > 0 && listed.Title == service
        select listed.Bridge;
}

/// <summary>What a client asks for besides the name.</summary>
public enum NameScope
{
    /// <summary>The containers that get its requests.</summary>
    Requests,

    /// <summary>All copies of the service, as with <c>tasks.NAME</c>.</summary>
    Copies,

    /// <summary>The containers behind the name's virtual IP.</summary>
    VirtualIp,
}

/// <summary>Everything but the name and the network that an answer depends on.</summary>
/// <param name="IsOnBridge">The client's project has the name on one of the client's bridges.</param>
/// <param name="OnHost">The host of <c>NAME.HOST</c>.</param>
/// <param name="InProject">The project of <c>NAME.PROJECT</c>.</param>
internal readonly record struct ServiceQuestion(
    NodeId Host, string Project, bool IsOnBridge, NameScope Scope, NodeId? OnHost, string? InProject)
    : IComparable<ServiceQuestion>
{
    public int CompareTo(ServiceQuestion other) => (Host, IsOnBridge, (int)Scope, OnHost, Project, InProject)
        .CompareTo((other.Host, other.IsOnBridge, (int)other.Scope, other.OnHost, other.Project, other.InProject));
}
