using MeshNet.Actors.Edges;
using MeshNet.Actors.Ingress;
using MeshNet.Contracts;
using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

/// <summary>Builds the rows of ports that this host may serve for an edge, without opening them itself.</summary>
internal static class EdgePortRows
{
    public static IngressRow Of(
        IngressPortStatus port, EdgesStatus status, MeshView view, ImmutableArray<Problem> problems)
    {
        EdgeStatus[] edges =
            [.. status.Edges.Where(one => one.State != EdgeState.Unlisted && one.Ports.Contains(port.Service.Ports))];
        IngressPortStatus served = edges.Length == 0 ? port : port with { Route = RouteFor(port.Route, edges) };
        IngressRow row = IngressRows.Of(new([served]), view, problems).Single();
        if (edges.Length == 0)
        {
            return row;
        }

        // The server's own programs and its provider's firewall are invisible from here.
        string untested = port.Service.Protocol == "tcp"
            ? $"only 'meshnet trace {edges[0].Edge.Name}:{port.Service.Port}' tests it from outside"
            : "UDP is not tested from outside";
        string? doubt = edges.Select(DoubtOf).FirstOrDefault(one => one is not null);
        bool isCutOff = !port.IsOpen && edges.All(one => one.State == EdgeState.Unreachable);
        return row with
        {
            Open = port.IsOpen,
            Edges = [.. edges.Select(one => one.Edge.Name)],
            Error = isCutOff ? $"fails: {doubt}" : row.Error,
            Unverified = doubt ?? status.Errors.FirstOrDefault() ?? row.Unverified ?? untested,
        };
    }

    /// <summary>The route of the place with the fewest targets, so that the row shows a place that has none.</summary>
    private static IngressRoute RouteFor(IngressRoute route, EdgeStatus[] edges)
    {
        IEnumerable<ValueArray<IngressTarget>> places = edges
            .Select(one => route.Entries.FirstOrDefault(entry => one.Edge.PeerAddress.Equals(entry.Peer)))
            .Select(entry => entry?.Targets ?? [])
            .Concat(route.Exclusion is null ? [route.Targets] : []);
        return route with { Exclusion = null, Targets = places.MinBy(targets => targets.Length) };
    }

    private static string? DoubtOf(EdgeStatus one) => one.State switch
    {
        EdgeState.Connected => null,
        EdgeState.Outdated => $"edge {one.Edge.Name} lacks the rules of its newest file",
        _ => $"edge {one.Edge.Name} does not answer this host",
    };
}
