namespace MeshNet.Messages;

/// <summary>A container's attachment to a network.</summary>
/// <param name="Name">The container's name; empty until Docker reports it.</param>
/// <param name="Lamport">The owner's clock, for <see cref="Stamp"/>: in a name conflict the smaller stamp wins.</param>
/// <param name="Address">Its IPv4 address within the network's subnet.</param>
/// <param name="Mac">Unique in its network: derived from network and address, or chosen by the user.</param>
/// <param name="BlockVersion">The version of the ownership block that the address came from: between two claims the higher wins (R10).</param>
/// <param name="Allocation">A counter of the owner's allocations, which orders two claims out of one block (R10).</param>
/// <param name="ContainerId">Docker's id of the container, 64 hexadecimal digits; empty until known.</param>
/// <param name="Aliases">Additional names within the network (<c>--network-alias</c>).</param>
public sealed record EndpointRecord(
    string Name,
    ulong Lamport,
    uint Address,
    MacAddress Mac,
    ulong BlockVersion,
    ulong Allocation,
    string ContainerId,
    ImmutableArray<string> Aliases,
    EndpointHealth Health)
{
    private const int ShortIdLength = 12;

    /// <summary>The fields at the end, in order. A record ends after the last one that is set.</summary>
    private static readonly OptionalField[] s_optional =
    [
        new(one => !one.Labels.IsEmpty, (one, writer) => one.Labels.Write(writer)),
        new(one => one.Kind != EndpointKind.Container, (one, writer) => writer.Byte((byte)one.Kind)),
        new(one => !one.Sharers.IsEmpty, (one, writer) => StackSharer.WriteAll(writer, one.Sharers)),
        new(
            one => one.Ingress.Any(port => port.EncodedHosts is not null),
            (one, writer) => one.WriteIngress(writer, hasHosts: true)),
        new(one => one.Client is not null, (one, writer) => one.WriteClient(writer)),
        new(one => !one.FormerAddresses.IsEmpty, (one, writer) => FormerAddress.WriteAll(writer, one.FormerAddresses)),
        new(
            one => one.Client is { Destinations.IsEmpty: false },
            (one, writer) => WriteAllow(writer, one.Client!.Destinations)),
    ];

    /// <summary>The ports that it serves.</summary>
    public ImmutableArray<PortRange> Ports { get; init; } = [];

    /// <summary>Its allow rules; null if the container has no policy.</summary>
    public ImmutableArray<AllowRule>? Allow { get; init; }

    /// <summary>
    /// The container's ingress ports. Those with <see cref="IngressPort.EncodedHosts"/> come last, because the
    /// format has a second list for them.
    /// </summary>
    public ImmutableArray<IngressPort> Ingress { get; init; } = [];

    /// <summary>Its container's labels that the mesh's Docker API serves.</summary>
    public ContainerLabels Labels { get; init; }

    public EndpointKind Kind { get; init; }

    /// <summary>The containers in its container's network stack, by id.</summary>
    public ImmutableArray<StackSharer> Sharers { get; init; } = [];

    /// <summary>Set for <see cref="EndpointKind.Client"/>.</summary>
    public ClientRecord? Client { get; init; }

    /// <summary>A client's addresses in networks that were removed.</summary>
    public ImmutableArray<FormerAddress> FormerAddresses { get; init; } = [];

    /// <summary>The short form of a container's id, which Docker resolves like its names.</summary>
    public static string ShortId(string containerId) => containerId[..Math.Min(ShortIdLength, containerId.Length)];

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Name);
        writer.Varint(Lamport);
        writer.UInt32(Address);
        Span<byte> mac = stackalloc byte[MacAddress.Length];
        Mac.CopyTo(mac);
        writer.Raw(mac);
        writer.Varint(BlockVersion);
        writer.Varint(Allocation);
        writer.Text(ContainerId);
        writer.Texts(Aliases);
        writer.Byte((byte)Health);
        writer.Varint((ulong)Ports.Length);
        foreach (PortRange port in Ports)
        {
            port.Write(writer);
        }

        writer.Boolean(Allow is not null);
        if (Allow is { } allow)
        {
            WriteAllow(writer, allow);
        }

        WriteIngress(writer, hasHosts: false);
        WriteOptional(writer);
        return writer.ToArray();
    }

    public static EndpointRecord Decode(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        EndpointRecord record = new(
            reader.Text(),
            reader.Varint(),
            reader.UInt32(),
            new MacAddress(reader.Raw(MacAddress.Length)),
            reader.Varint(),
            reader.Varint(),
            reader.Text(),
            [.. reader.Texts()],
            (EndpointHealth)reader.Byte())
        {
            Ports = reader.AtEnd ? [] : PortCodec.ReadAll(ref reader),
            Allow = !reader.AtEnd && reader.Boolean() ? ReadAllow(ref reader) : null,
            Ingress = reader.AtEnd ? [] : ReadIngress(ref reader, hasHosts: false),
            Labels = reader.AtEnd ? default : ContainerLabels.Read(ref reader),
            Kind = reader.AtEnd ? EndpointKind.Container : (EndpointKind)reader.Byte(),
            Sharers = reader.AtEnd ? [] : StackSharer.ReadAll(ref reader),
        };
        if (!reader.AtEnd)
        {
            record = record with { Ingress = record.Ingress.AddRange(ReadIngress(ref reader, hasHosts: true)) };
        }

        // A later version may append fields to a container's record.
        if (reader.AtEnd || record.Kind != EndpointKind.Client)
        {
            return record;
        }

        record = record with
        {
            Client = ClientRecord.Read(ref reader),
            FormerAddresses = FormerAddress.ReadAll(ref reader),
        };
        return reader.AtEnd ? record : record with { Client = record.Client!.LimitedTo(ReadAllow(ref reader)) };
    }

    /// <summary>Decodes only the name.</summary>
    public static string NameOf(ReadOnlySpan<byte> bytes) => new WireReader(bytes).Text();

    /// <summary>Decodes only the address.</summary>
    public static uint AddressOf(ReadOnlySpan<byte> bytes) => AtAddress(bytes).UInt32();

    /// <summary>Decodes only the MAC.</summary>
    public static MacAddress MacOf(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = AtAddress(bytes);
        reader.UInt32();
        return new(reader.Raw(MacAddress.Length));
    }

    private static WireReader AtAddress(ReadOnlySpan<byte> bytes)
    {
        WireReader reader = new(bytes);
        reader.Bytes();
        reader.Varint();
        return reader;
    }

    private static void WriteAllow(WireWriter writer, ImmutableArray<AllowRule> rules)
    {
        writer.Varint((ulong)rules.Length);
        foreach (AllowRule rule in rules)
        {
            rule.Write(writer);
        }
    }

    private static ImmutableArray<AllowRule> ReadAllow(ref WireReader reader)
    {
        AllowRule[] rules = new AllowRule[reader.Count(AllowRule.BytesMin)];
        for (int i = 0; i < rules.Length; i++)
        {
            rules[i] = AllowRule.Read(ref reader);
        }

        return [.. rules];
    }

    private static ImmutableArray<IngressPort> ReadIngress(ref WireReader reader, bool hasHosts)
    {
        IngressPort[] ports = new IngressPort[reader.Count(IngressPort.BytesMin)];
        for (int i = 0; i < ports.Length; i++)
        {
            ports[i] = IngressPort.Read(ref reader).WithEncodedHosts(hasHosts ? reader.Text() : null);
        }

        return [.. ports];
    }

    private void WriteIngress(WireWriter writer, bool hasHosts)
    {
        ImmutableArray<IngressPort> ports = Ingress.RemoveAll(port => (port.EncodedHosts is null) == hasHosts);
        writer.Varint((ulong)ports.Length);
        foreach (IngressPort port in ports)
        {
            port.Write(writer);
            if (port.EncodedHosts is { } hosts)
            {
                writer.Text(hosts);
            }
        }
    }

    private void WriteOptional(WireWriter writer)
    {
        int last = Array.FindLastIndex(s_optional, field => field.IsSet(this));
        foreach (OptionalField field in s_optional.AsSpan(0, last + 1))
        {
            field.Write(this, writer);
        }
    }

    /// <summary>The format has no value for a missing client, so only a client can have later fields.</summary>
    private void WriteClient(WireWriter writer) =>
        (Client ?? throw new InvalidOperationException($"endpoint {Name} has a client's fields, but no client"))
        .Write(writer);

    public bool Equals(EndpointRecord? other) => other is not null && Encode().AsSpan().SequenceEqual(other.Encode());

    public override int GetHashCode() => HashCode.Combine(Name, Address, Mac, ContainerId);

    private sealed record OptionalField(Func<EndpointRecord, bool> IsSet, Action<EndpointRecord, WireWriter> Write);
}

/// <summary>What is behind an endpoint.</summary>
public enum EndpointKind : byte
{
    /// <summary>A container whose name is unique in the network.</summary>
    Container = 0,

    /// <summary>A container whose name is unique only on its host: replicas on other hosts may have it too.</summary>
    Replica = 1,

    /// <summary>The host itself, after <c>meshnet network expose</c>. Docker does not know the endpoint.</summary>
    Host = 2,

    /// <summary>A WireGuard client, after <c>meshnet client add</c>. Docker does not know the endpoint.</summary>
    Client = 3,

    /// <summary>
    /// A container of <c>docker compose run</c>. Its aliases count in allow rules, but do not resolve to it.
    /// </summary>
    Job = 4,
}

/// <summary>Docker's health of the container behind an endpoint.</summary>
public enum EndpointHealth : byte
{
    /// <summary>The container has no health check: DNS treats it like a healthy one.</summary>
    None = 0,
    Starting = 1,
    Healthy = 2,
    Unhealthy = 3,

    /// <summary>It was signalled to stop.</summary>
    Stopping = 4,

    /// <summary>Docker has not started it yet, so packets sent to it may be lost.</summary>
    Joining = 5,

    /// <summary>Its processes are frozen (<c>docker pause</c>).</summary>
    Paused = 6,

    /// <summary>Its processes are gone, and Docker has not deleted the endpoint yet. It gets no traffic, but keeps its address.</summary>
    Exited = 7,

    /// <summary>It has replicas and no health check, has just started, and does not listen on its port yet.</summary>
    NotListening = 8,

    /// <summary>As <see cref="Starting"/>, but it has or had replicas, and listens on its port already.</summary>
    Listening = 9,
}
