using MeshNet.Linux.Conntrack;
using MeshNet.Linux.Namespaces;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Node.Ingress;

/// <summary>
/// Deletes the conntrack entries of UDP flows whose target container or host no longer serves the port. A client that keeps sending is one flow, and would
/// otherwise never reach another target.
/// </summary>
internal sealed class IngressConnections(NetworkNamespace host)
{
    private const byte Udp = 17;

    private ImmutableArray<IngressRoute> _known = [];

    /// <summary>Call after the rules are in place, or a deleted flow would be recreated under the old rules.</summary>
    public void Follow(ImmutableArray<IngressRoute> routes)
    {
        ImmutableArray<IngressRoute> present = [.. routes.Where(route => route.Protocol == "udp")];
        if (present.SequenceEqual(_known))
        {
            return;
        }

        Delete(present, AddressFamily.InterNetwork, route => route.Targets);
        if (_known.Concat(present).Any(route => !route.Ipv6Targets.IsEmpty))
        {
            Delete(present, AddressFamily.InterNetworkV6, route => route.Ipv6Targets);
        }

        _known = present;
    }

    private void Delete(ImmutableArray<IngressRoute> present, AddressFamily family, Func<IngressRoute, IEnumerable<IngressTarget>> targetsOf)
    {
        Dictionary<ushort, HashSet<IPAddress>> targets = _known.Concat(present).Select(route => route.Port).Distinct().ToDictionary(
            port => port,
            port => present.Where(route => route.Port == port).SelectMany(targetsOf).Select(target => target.Address).ToHashSet());
        using ConntrackOperations connections = ConntrackOperations.Open(host);
        connections.Delete(connections.List((protocol, port) => protocol == Udp && targets.ContainsKey(port), family)
            .Where(entry => !targets[entry.Port].Contains(entry.Responder)));
    }
}
