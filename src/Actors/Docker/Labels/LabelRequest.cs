namespace MeshNet.Actors.Docker.Labels;

/// <summary>What a container's labels ask for.</summary>
/// <param name="Networks">Each once, in the label's order.</param>
/// <param name="Addresses">Each for the network whose subnet has it.</param>
/// <param name="Macs">The first for the first network, and so on.</param>
/// <param name="Ports">What is to be published besides what Docker knows of.</param>
/// <param name="Error">Why nothing can be done about it, as a sentence; empty when it can.</param>
/// <param name="Problems">What is left out of it, each as a sentence.</param>
public sealed record LabelRequest(
    ImmutableArray<string> Networks,
    ImmutableArray<IPAddress> Addresses,
    ImmutableArray<MacAddress> Macs,
    ImmutableArray<string> Aliases,
    ImmutableArray<EnginePort> Ports,
    string Error,
    ImmutableArray<string> Problems)
{
    /// <summary>The networks as one text, for people.</summary>
    public string NetworkName => string.Join(',', Networks);

    /// <summary>Null when the container carries no label of ours that is about joining.</summary>
    /// <param name="networkMode">The container's: with Docker's networks, ours come besides.</param>
    public static LabelRequest? Read(string containerName, string networkMode, ImmutableSortedDictionary<string, string> labels) =>
        labels.Keys.Any(LabelNames.IsForJoining) ? new LabelReader(containerName, networkMode, labels).Read() : null;

    /// <summary>The endpoint that the container has, or is to have, on each of the networks.</summary>
    public IEnumerable<EndpointId> EndpointsOf(string containerId) => Networks.Select(network => LabelEndpoint.Of(containerId, network));
}
