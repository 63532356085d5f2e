namespace MeshNet.Messages;

/// <summary>A port that a container publishes with its label <c>meshnet.ingress</c>.</summary>
/// <param name="Protocol"><c>tcp</c> or <c>udp</c>.</param>
/// <param name="Port">The port on the hosts.</param>
/// <param name="ContainerPort">Where the container listens.</param>
/// <param name="Since">
/// The owner's clock when the service first claimed the port: in a conflict the smaller stamp wins. Later containers inherit the value, so that a service keeps its
/// port while its containers are replaced.
/// </param>
public readonly record struct IngressPort(string Protocol, ushort Port, ushort ContainerPort, ulong Since = 0)
{
    /// <summary>The minimum encoded size.</summary>
    internal const int BytesMin = 4;

    /// <summary>The names of the hosts that open it, joined by '+'; null for every host.</summary>
    public string? Hosts { get; init; }

    /// <summary>The port on the hosts as Docker writes it: "80/tcp".</summary>
    public string Place => string.Create(CultureInfo.InvariantCulture, $"{Port}/{Protocol}");

    internal void Write(WireWriter writer)
    {
        writer.Text(Protocol);
        writer.Varint(Port);
        writer.Varint(ContainerPort);
        writer.Varint(Since);
    }

    internal static IngressPort Read(ref WireReader reader) =>
        new(reader.Text(), PortRange.Port(reader.Varint()), PortRange.Port(reader.Varint()), reader.Varint());
}
