namespace MeshNet.Messages;

/// <summary>Inbound traffic that a container allows with its label <c>meshnet.allow</c>.</summary>
/// <param name="From">
/// A name on the network, as DNS knows it, or an outside address or subnet; empty: any container of the network.
/// </param>
/// <param name="Protocol"><c>tcp</c>, <c>udp</c> or <c>sctp</c>; empty: everything, <c>ping</c> included.</param>
/// <param name="Port">0 where the protocol is empty.</param>
public readonly record struct AllowRule(string From, string Protocol, ushort Port)
{
    /// <summary>The label's wildcard for any source.</summary>
    public const string AnySource = "*";

    /// <summary>From any container of the network.</summary>
    public static readonly AllowRule Everything = new("", "", 0);

    /// <summary>The minimum encoded size.</summary>
    internal const int BytesMin = 3;

    /// <summary>How many ports follow <see cref="Port"/> in a range; 0 for a single port.</summary>
    public ushort Further { get; init; }

    public PortRange Ports => new(Protocol, Port, (ushort)(Port + Further));

    public static AllowRule Of(string from, PortRange ports) =>
        new(from, ports.Protocol, ports.First) { Further = (ushort)(ports.Count - 1) };

    /// <summary>In label syntax: "from:web tcp/5432".</summary>
    public override string ToString()
    {
        string source = From.Length > 0 ? From : AnySource;
        return Protocol.Length > 0 ? $"from:{source} {Protocol}/{Ports.Numbers}" : $"from:{source}";
    }

    /// <summary>In this format, a range's last port follows the name after a comma, which no name has.</summary>
    internal void Write(WireWriter writer)
    {
        writer.Text(Further == 0 ? From : $"{From},{Ports.Last}");
        writer.Text(Protocol);
        writer.Varint(Port);
    }

    internal static AllowRule Read(ref WireReader reader)
    {
        AllowRule rule = new(reader.Text(), reader.Text(), PortCodec.Port(reader.Varint()));
        return rule.From.Split(',') is [string from, string last]
            ? rule with { From = from, Further = PortCodec.FurtherTo(last, rule.Port) }
            : rule;
    }
}
