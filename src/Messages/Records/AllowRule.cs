namespace MeshNet.Messages;

/// <summary>Inbound traffic that a container allows with its label <c>meshnet.allow</c>.</summary>
/// <param name="From">A name on the network, as DNS knows it; empty: any container of the network.</param>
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

    /// <summary>In label syntax: "from:web tcp/5432".</summary>
    public override string ToString() => $"from:{(From.Length > 0 ? From : AnySource)}{(Protocol.Length > 0 ? $" {Protocol}/{Port}" : "")}";

    internal void Write(WireWriter writer)
    {
        writer.Text(From);
        writer.Text(Protocol);
        writer.Varint(Port);
    }

    internal static AllowRule Read(ref WireReader reader) => new(reader.Text(), reader.Text(), PortRange.Port(reader.Varint()));
}
