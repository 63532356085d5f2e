using MeshNet.Actors.Edges;
using MeshNet.Actors.Ingress;
using MeshNet.Contracts;
using MeshNet.Protocol.Edges;
using MeshNet.Protocol.Ingress;

namespace MeshNet.Features.Ingress;

/// <summary>Builds the rows of ports that this host may serve for an edge, without opening them itself.</summary>
internal static class EdgePortRows
{
    /// <summary>How the error begins if a probe has not come through the server.</summary>
    public const string FailsOutside = "fails from outside: ";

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

        PortRange ports = port.Service.Ports;
        string? outside = edges.Select(edge => FaultOf(edge, ports)).FirstOrDefault(one => one is not null);
        string? untested = edges.Select(edge => GapOf(edge, ports)).FirstOrDefault(one => one is not null);
        string error =
            row.Error.Length == 0 && !port.IsOpen && outside is not null ? FailsOutside + outside : row.Error;
        string? doubt = edges.Select(DoubtOf).FirstOrDefault(one => one is not null);
        bool isCutOff = !port.IsOpen && edges.All(one => one.State is EdgeState.Unreachable or EdgeState.Blocked);
        return row with
        {
            Open = port.IsOpen,
            Edges = [.. edges.Select(one => one.Edge.Name)],
            Error = isCutOff ? $"fails: {doubt}" : error,
            Unverified = doubt ?? outside ?? status.Errors.FirstOrDefault() ?? row.Unverified ?? untested,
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

    private static string? FaultOf(EdgeStatus one, PortRange ports) => one.PortStates[one.Ports.IndexOf(ports)] switch
    {
        EdgePortState.Closed => $"edge {one.Edge.Name} does not answer at this port",
        EdgePortState.Taken => $"a program on the server of edge {one.Edge.Name} has the port",
        _ => null,
    };

    private static string? GapOf(EdgeStatus one, PortRange ports) => ports switch
    {
        _ when one.PortsThatAre(EdgePortState.Works).Contains(ports) => null,
        { Protocol: "tcp" } => $"no probe or visitor has come through edge {one.Edge.Name} lately",
        _ => "UDP is not tested from outside",
    };

    private static string? DoubtOf(EdgeStatus one) => one.State switch
    {
        EdgeState.Connected => null,
        EdgeState.Blocked => $"edge {one.Edge.Name} forwards nothing",
        EdgeState.Outdated => $"edge {one.Edge.Name} lacks the rules of its newest file",
        _ => $"edge {one.Edge.Name} does not answer this host",
    };
}
