namespace MeshNet.Protocol.Policy;

public enum ConnectionOutcome
{
    Allowed,
    Refused,

    /// <summary>An exit host accepted the packets, but its firewall or its routes did not let them leave.</summary>
    Dropped,
}

public enum ConnectionDirection
{
    /// <summary>From a peer on a mesh network.</summary>
    Inbound,

    /// <summary>To an address outside the mesh's networks.</summary>
    Outbound,

    /// <summary>From another host, through this one as its exit host.</summary>
    Exit,
}

/// <summary>Whose connections are recorded: a container of this host or, on an exit host, another host.</summary>
/// <param name="Networks">Its networks, joined by commas.</param>
public sealed record ConnectionOwner(string Name, string Service, string Networks, bool IsWatched)
{
    /// <summary>Its egress list if that names an exit host, which a suggestion must keep; otherwise empty.</summary>
    public string ExitList { get; init; } = "";

    /// <summary>Its Compose project; empty if it has none.</summary>
    public string Project { get; init; } = "";
}

/// <summary>The connections between a container and one peer on one port, under the names that they had then.</summary>
/// <param name="Peer">The sending container, or the outside address.</param>
/// <param name="What">"tcp/443", "ping" or "protocol 47".</param>
/// <param name="Count">Allowed connections, or refused packets.</param>
public sealed record ConnectionRecord(
    ConnectionOwner Owner,
    ConnectionDirection Direction,
    ConnectionOutcome Outcome,
    string Peer,
    string What,
    long Count,
    DateTimeOffset Last)
{
    /// <summary>The <see cref="What"/> of a refused DNS lookup, whose <see cref="Peer"/> is the name.</summary>
    public const string Lookup = "lookup";

    /// <summary>The network of an inbound connection.</summary>
    public string Network { get; init; } = "";

    /// <summary>The sender's service, or the domain names by which the container looked the address up.</summary>
    public ImmutableArray<string> Names { get; init; } = [];

    /// <summary>In a record of watch time, the label <c>meshnet.allow</c>; null if there is none.</summary>
    public string? Allow { get; init; }

    /// <summary>In a record of watch time, the egress list; null if there is none.</summary>
    public string? Egress { get; init; }

    /// <summary>
    /// The record counts the seconds for which its container was watched. No connection has this direction and outcome.
    /// </summary>
    public bool IsWatchTime => Direction == ConnectionDirection.Exit && Outcome == ConnectionOutcome.Allowed;

    /// <summary>Allowed connections are merged by name, as a service's containers and addresses change.</summary>
    public string Key =>
        $"{Owner.Name}\n{Owner.Networks}\n{(int)Direction}{(int)Outcome}\n{Network}\n{What}\n"
        + (Outcome == ConnectionOutcome.Allowed && IsAllowedByName ? string.Join(' ', Names) : Peer);

    private bool IsAllowedByName =>
        !Names.IsEmpty && (!IPAddress.TryParse(Peer, out IPAddress? address) || EgressRule.IsPublic(address, []));

    public static ConnectionRecord OfWatchTime(ConnectionOwner owner, long seconds, DateTimeOffset now) =>
        new(owner, ConnectionDirection.Exit, ConnectionOutcome.Allowed, Peer: "", What: "", seconds, now);

    /// <exception cref="WireFormatException">The bytes are damaged.</exception>
    public static ConnectionRecord Decode(byte[] bytes)
    {
        WireReader reader = new(bytes);
        return new(
            new(reader.Text(), reader.Text(), reader.Text(), reader.Boolean())
            {
                ExitList = reader.Text(),
                Project = reader.Text(),
            },
            (ConnectionDirection)reader.Byte(),
            (ConnectionOutcome)reader.Byte(),
            reader.Text(),
            reader.Text(),
            (long)reader.Varint(),
            DateTimeOffset.FromUnixTimeSeconds(reader.UInt32()))
        {
            Network = reader.Text(),
            Names = [.. reader.Texts()],
            Allow = reader.Texts().FirstOrDefault(),
            Egress = reader.Texts().FirstOrDefault(),
        };
    }

    public byte[] Encode()
    {
        WireWriter writer = new();
        writer.Text(Owner.Name);
        writer.Text(Owner.Service);
        writer.Text(Owner.Networks);
        writer.Boolean(Owner.IsWatched);
        writer.Text(Owner.ExitList);
        writer.Text(Owner.Project);
        writer.Byte((byte)Direction);
        writer.Byte((byte)Outcome);
        writer.Text(Peer);
        writer.Text(What);
        writer.Varint((ulong)Count);
        writer.UInt32((uint)Last.ToUnixTimeSeconds());
        writer.Text(Network);
        writer.Texts(Names);
        writer.Texts(Allow is null ? [] : [Allow]);
        writer.Texts(Egress is null ? [] : [Egress]);
        return writer.ToArray();
    }
}

/// <summary>The traffic to one container's port that the kernel has counted since it was last asked.</summary>
/// <param name="LinkName">The container's port on the overlay's bridge.</param>
/// <param name="What">"tcp/5432", or "ping".</param>
/// <param name="Age">The time since the last packet.</param>
public sealed record InboundCount(
    ConnectionOutcome Outcome, string LinkName, MacAddress From, string What, long Packets, TimeSpan Age);
