namespace MeshNet.Messages;

/// <summary>A port or range that a container publishes with its label <c>meshnet.ingress</c>.</summary>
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

    /// <summary>Begins the host list of a range. The text is part of the format, and stores hold it.</summary>
    private const string RangeMark = "hosts of 0.4.0 or later";

    /// <summary>The names of the hosts that open it, joined by '+'; null for every host.</summary>
    public string? Hosts { get; init; }

    /// <summary>How many ports follow <see cref="Port"/> in a range; 0 for a single port.</summary>
    public ushort Further { get; init; }

    public PortRange Ports => new(Protocol, Port, (ushort)(Port + Further));

    public PortRange ContainerPorts => new(Protocol, ContainerPort, (ushort)(ContainerPort + Further));

    /// <summary>The ports on the hosts as Docker writes them: "80/tcp".</summary>
    public string Place => Ports.ToString();

    /// <summary>The host list in the record's format. That of a range also holds its last port.</summary>
    public string? EncodedHosts => Further == 0 ? Hosts : $"{RangeMark}:{Ports.Last}:{Hosts?.Replace('+', ',')}";

    internal IngressPort WithEncodedHosts(string? text)
    {
        if (text?.Split(':') is not [RangeMark, string last, string hosts])
        {
            return this with { Hosts = text };
        }

        ushort further = PortCodec.FurtherTo(last, Port);
        if (ContainerPort + further > ushort.MaxValue)
        {
            throw new WireFormatException($"the range from port {ContainerPort} ends after the last port");
        }

        return this with { Further = further, Hosts = hosts.Length == 0 ? null : hosts.Replace(',', '+') };
    }

    internal void Write(WireWriter writer)
    {
        writer.Text(Protocol);
        writer.Varint(Port);
        writer.Varint(ContainerPort);
        writer.Varint(Since);
    }

    internal static IngressPort Read(ref WireReader reader) =>
        new(reader.Text(), PortCodec.Port(reader.Varint()), PortCodec.Port(reader.Varint()), reader.Varint());
}
