namespace MeshNet.Protocol.Ingress;

/// <summary>
/// Where this host leads the connections that entered the mesh elsewhere: only to containers whose labels ask for the
/// port there (I18). The first entry that matches decides, and a connection without one is dropped.
/// </summary>
/// <param name="Peer">The transit address of the host or edge that forwards them; null for any.</param>
/// <param name="IsOfEdge">They came from an edge, perhaps through another host.</param>
public sealed record IngressEntry(IPAddress? Peer, bool IsOfEdge, ValueArray<IngressTarget> Targets)
{
    public ValueArray<IngressTarget> Ipv6Targets { get; init; } = [];

    /// <summary>
    /// A connection from another host goes on to a third only if no label names a place, because the third would not
    /// know where the connection entered.
    /// </summary>
    /// <param name="choose">Chooses the targets among some of the service's containers.</param>
    internal static IEnumerable<IngressEntry> AllOf(
        IngressService service, MeshView view, Func<IEnumerable<IngressMember>, ValueArray<IngressTarget>> choose)
    {
        HostPaths paths = new(view);
        IngressMember[] local = [.. service.Members.Where(member => member.Host == view.Self)];
        IEnumerable<IngressEntry> edges =
            from edge in view.Edges
            where edge.Find(view.Self) is not null
            select new IngressEntry(edge.PeerAddress, IsOfEdge: true, choose(service.MembersFor(edge, view)));
        IEnumerable<IngressEntry> named =
            from host in view.Nodes
            where host.Key != view.Self && local.Any(member => member.IsEverywhere != member.AsksFor(host.Value))
            let asking = local.Where(member => member.AsksFor(host.Value))
            select new IngressEntry(paths.AddressesOf(host.Key).Source, IsOfEdge: false, choose(asking));
        IngressEntry[] rest =
        [
            new(null, IsOfEdge: true, choose(local.Where(member => service.TakesSecondHops(member, view)))),
            new(null, IsOfEdge: false, choose(local.Where(member => member.IsEverywhere))),
        ];
        return [.. edges, .. named, .. rest.Where(entry => !entry.Targets.IsEmpty)];
    }
}
