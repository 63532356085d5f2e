namespace MeshNet.Messages;

/// <summary>Packets that a firewall is to allow.</summary>
/// <param name="Port">The destination port; null for all protocols and ports.</param>
public sealed record InboundTraffic(string Protocol, int? Port)
{
    /// <summary>The address at the other end; null for any.</summary>
    public string? Peer { get; init; }

    /// <summary>The interface that they arrive on; null for any.</summary>
    public string? Link { get; init; }

    /// <summary>How many ports follow <see cref="Port"/> in a range.</summary>
    public int Further { get; init; }

    public bool IsOutbound { get; init; }

    public bool IsIPv6 => Peer?.Contains(':', StringComparison.Ordinal) == true;

    public string Ports(char separator) => Further == 0 ? $"{Port}" : $"{Port}{separator}{Port + Further}";
}
