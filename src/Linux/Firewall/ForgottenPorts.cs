using MeshNet.Linux.Links;
using MeshNet.Linux.Overlay;

namespace MeshNet.Linux.Firewall;

/// <summary>Bridge ports whose container is not in the plan: they keep their nftables elements. Every element of our sets begins with a port's name.</summary>
internal sealed class ForgottenPorts(OverlayPlan plan, LinkOperations links)
{
    private readonly HashSet<string> _known = [.. plan.EndpointPorts.Select(endpoint => endpoint.LinkName)];
    private readonly Lazy<HashSet<string>> _present = new(() => [.. links.List().Select(link => link.Name)]);

    /// <summary>The port that an element is about.</summary>
    public static string PortOf(string element) => element.Split(' ', 2)[0];

    public bool Keep(string set, string element) => PortOf(element) is string port && !_known.Contains(port) && _present.Value.Contains(port);
}
