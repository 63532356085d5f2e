namespace MeshNet.Linux.Firewall;

/// <summary>Packets that a container's network policy denied.</summary>
/// <param name="LinkName">The container's port.</param>
/// <param name="From">The MAC of the sending container.</param>
/// <param name="Protocol">Empty for pings.</param>
public sealed record Refusal(string LinkName, MacAddress From, string Protocol, ushort Port, long Packets)
{
    internal static Refusal Read((string Set, string Element, long Packets) counted) => counted.Element.Split(" . ") switch
    {
        [var port, var from, var protocol, var number] =>
            new(port, MacAddress.Parse(from), protocol, ushort.Parse(number, CultureInfo.InvariantCulture), counted.Packets),
        [var port, var from] => new(port, MacAddress.Parse(from), "", 0, counted.Packets),
        _ => throw new FormatException($"'{counted.Element}' is not an element of {counted.Set}"),
    };
}
