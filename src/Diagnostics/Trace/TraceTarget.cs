using MeshNet.Contracts;

namespace MeshNet.Diagnostics.Trace;

/// <summary>A trace's destination as a user writes it: "db", "db:5432", "[fd00::2]:53/udp" or ":8000".</summary>
/// <param name="Name">Empty for an ingress port of this host.</param>
public sealed record TraceTarget(string Name, PortRange? Port)
{
    /// <summary>Stands for the source of a trace that starts at this host instead of in a container.</summary>
    public const string ThisHost = "@";

    /// <exception cref="ControlException">What follows the colon is not one port.</exception>
    public static TraceTarget Parse(string text)
    {
        int colon = text.LastIndexOf(':');
        bool hasPort = colon >= 0 && (colon == text.IndexOf(':', StringComparison.Ordinal) || text[colon - 1] == ']');
        return hasPort
            ? new(text[..colon].Trim('[', ']'), ParsePort(text[(colon + 1)..]))
            : new(text.Trim('[', ']'), null);
    }

    /// <exception cref="ControlException">The text is not one port.</exception>
    public static PortRange ParsePort(string text) => PortRange.ParseLabel(text) is { Count: 1 } port
        ? port
        : throw ControlException.BadRequest($"'{text}' is not a port: write one such as 5432 or 53/udp");
}
