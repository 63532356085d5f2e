namespace MeshNet.Protocol.Containers;

/// <summary>What a container's labels ask for.</summary>
/// <param name="Networks">Each once, in the label's order.</param>
/// <param name="Addresses">Each applies to the network whose subnet contains it.</param>
/// <param name="Macs">The first for the first network, and so on.</param>
/// <param name="Ports">Ports to publish in addition to Docker's own bindings.</param>
/// <param name="Error">Why the request is invalid; empty if it is valid.</param>
/// <param name="Problems">One message per ignored part.</param>
public sealed record LabelRequest(
    ImmutableArray<string> Networks,
    ImmutableArray<IPAddress> Addresses,
    ImmutableArray<MacAddress> Macs,
    ImmutableArray<string> Aliases,
    ImmutableArray<EnginePort> Ports,
    string Error,
    ImmutableArray<string> Problems)
{
    /// <summary>All of the container's labels.</summary>
    public ImmutableSortedDictionary<string, string> Labels { get; init; } = ImmutableSortedDictionary<string, string>.Empty;

    /// <summary>The network names, joined for display.</summary>
    public string NetworkName => string.Join(',', Networks);

    /// <summary>Null if the container has no label for attaching.</summary>
    /// <param name="networkMode">The container's network mode. Mesh networks are added to Docker's.</param>
    public static LabelRequest? Read(string networkMode, ImmutableSortedDictionary<string, string> labels) =>
        labels.Keys.Any(LabelNames.IsForJoining)
            ? new LabelReader(networkMode, labels).Read() with { Labels = labels }
            : null;

    /// <summary>The endpoint that the container has, or is to have, on each of the networks.</summary>
    public IEnumerable<EndpointId> EndpointsOf(string containerId) => Networks.Select(network => LabelEndpoint.Of(containerId, network));
}
