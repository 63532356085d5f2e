namespace MeshNet.Protocol.Edges;

/// <summary>
/// Tells a server which ports are published, for the callers on the server itself: nftables cannot see whether a port
/// is unused before it routes a local packet (docs/internals/design/ingress.md).
/// </summary>
public sealed class PortAnnouncements
{
    /// <summary>The server forgets a port after this time, in which every port has its turn.</summary>
    public const int LifetimeMinutes = 20;

    /// <limit of="Hosts" beyond="programs on the server itself are refused at the others; ranges come last">
    /// Ports of an edge that answer its own server
    /// </limit>
    private const int PortsMax = 64;

    private const int TicksBetween = 15;

    private (string Protocol, ushort Number)[] _announced = [];
    private long _ticks;

    /// <param name="published">Empty while the server is away, since it may forget them meanwhile.</param>
    /// <returns>The new ports, and now and then one of the others.</returns>
    public (string Protocol, ushort Number)[] Tick(IEnumerable<PortRange> published)
    {
        IEnumerable<(string, ushort)> all =
            from range in published.OrderBy(one => one.Count)
            from number in Enumerable.Range(range.First, range.Count)
            select (range.Protocol, (ushort)number);
        (string, ushort)[] before = _announced;
        _announced = [.. all.Take(PortsMax)];
        _ticks++;
        return _ticks % TicksBetween == 0 && _announced.Length > 0
            ? [.. _announced.Except(before), _announced[_ticks / TicksBetween % _announced.Length]]
            : [.. _announced.Except(before)];
    }
}
