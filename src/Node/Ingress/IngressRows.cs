using MeshNet.Actors.Firewall;
using MeshNet.Actors.Ingress;
using MeshNet.Node.Contracts;
using MeshNet.Node.Trace;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Paths;

namespace MeshNet.Node.Ingress;

/// <summary>Builds the CLI's rows for service ports.</summary>
public static class IngressRows
{
    public static IEnumerable<IngressRow> Of(IngressStatus status, MeshView view, ImmutableArray<Problem> problems) => status.Ports.Select(port => new IngressRow(
        port.Service.Place,
        port.Service.Name,
        [.. port.Service.Members.Select(member => Describe(member, view)).Order(StringComparer.Ordinal)],
        port.Route.Exclusion is { } exclusion ? $"is closed: {exclusion}"
            : port.Error.Length > 0 ? port.Error
            : port.Route.Targets.IsEmpty ? "has no reachable container"
            : problems.FirstOrDefault(problem => problem.Key == (FirewallProblems.IngressBlocked.Code, port.Service.Place) || CutsOff(problem, port, view))?.ToString() ?? ""));

    /// <summary>There is no path to a host to which the port's connections may go.</summary>
    private static bool CutsOff(Problem problem, IngressPortStatus port, MeshView view) =>
        problem.Type == PathProblems.NoPath && !port.Route.Targets[0].IsHere
        && port.Service.Members.Any(member => view.Nodes.GetValueOrDefault(member.Host)?.Name == problem.Subject);

    private static string Describe(IngressMember member, MeshView view)
    {
        string host = view.Nodes.TryGetValue(member.Host, out NodeRecord? node) ? node.Name : member.Host.ToShortString();
        string health = member.Endpoint.IsOnDeadHost ? " (host dead)" : member.IsHealthy ? "" : $" ({member.Endpoint.Record.Health.ToString().ToLowerInvariant()})";
        return $"{TracePair.NameOf(member.Endpoint)} on {host}{health}";
    }
}
