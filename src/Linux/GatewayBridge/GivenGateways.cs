using MeshNet.Linux.Links;

namespace MeshNet.Linux.GatewayBridge;

/// <summary>
/// The gateways that a container has been given, noted in the alias of the host's end of its veth. Each is given once:
/// a VPN's kill switch removes the default route, and neither a resync nor the next daemon may bring it back.
/// </summary>
internal sealed class GivenGateways(LinkOperations host, EndpointId endpoint, ProcessLease lease)
{
    /// <param name="give">Returns false if it must be called again, as another default route is in the way.</param>
    /// <exception cref="IOException">The kernel refused.</exception>
    public void Once(IPAddress gateway, Func<bool> give)
    {
        Link port = host.Get(GatewayLinks.NameOf(endpoint));

        // On a single-interface network, the veth can outlast the container's namespace.
        string note = $"{gateway}@{lease.Namespace}";
        string[] notes = port.Alias?.Split(' ') ?? [];
        if (!notes.Contains(note) && give())
        {
            IEnumerable<string> others = notes.Where(one => one.Contains(':') != note.Contains(':'));
            host.Set(port.Index, new LinkChange { Alias = string.Join(' ', others.Append(note)) });
        }
    }
}
