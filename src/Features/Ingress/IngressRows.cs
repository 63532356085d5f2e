using MeshNet.Actors.Ingress;
using MeshNet.Contracts;
using MeshNet.Diagnostics.Trace;
using MeshNet.Protocol.Ingress;
using MeshNet.Protocol.Paths;
using MeshNet.Protocol.Services;

namespace MeshNet.Features.Ingress;

/// <summary>Builds the CLI's rows for service ports.</summary>
public static class IngressRows
{
    /// <summary>How the error begins on a host that a label or a setting leaves out.</summary>
    public const string Closed = "is closed: ";

    public static IEnumerable<IngressRow> Of(IngressStatus status, MeshView view, ImmutableArray<Problem> problems) => status.Ports.Select(port => new IngressRow(
        port.Service.Place,
        port.Service.Name,
        [.. port.Service.Members.Select(member => Describe(member, view) + PlacesOf(member, port.Service, view))
            .Order(StringComparer.Ordinal)],
        ErrorOf(port, view, problems))
    {
        Open = port.IsOpen,
        Reason = port.Answer.Host is null ? null : port.Answer.Explain(view),
        Unverified = FindingOf(port, isCertain: false) ?? port.Doubt,
    });

    /// <summary>Adds the containers that keep crashing, and the ports that have no other.</summary>
    public static IngressRow[] WithCrashes(IEnumerable<IngressRow> rows, MeshView view)
    {
        Dictionary<string, IngressRow> byPort = rows.ToDictionary(row => row.Port);
        foreach (PortContainers port in PortContainers.All(view).Where(one => !one.Crashing.IsEmpty))
        {
            string[] names = [.. port.NamesIn(view)];
            IngressRow row = byPort.GetValueOrDefault($"{port.Ports}")
                ?? new($"{port.Ports}", port.Crashing[0].Name, [], "");
            byPort[row.Port] = row with
            {
                Containers = [.. row.Containers.Except(names), .. names.Select(name => $"{name} (crashing)")],
                Error = port.Running == 0 ? port.Describe(view) : row.Error,
                Unverified = port.Running == 0 ? null : $"it {port.Describe(view)}",
            };
        }

        return [.. byPort.Values];
    }

    private static string ErrorOf(IngressPortStatus port, MeshView view, ImmutableArray<Problem> problems)
    {
        return port switch
        {
            { Route.Exclusion: { } exclusion } => Closed + exclusion,
            { Error.Length: > 0 } => port.Error,
            { RulesError: { } error } => $"lacks its firewall rules: {error}",
            { Answer.IsWaiting: true } => $"fails: {port.Answer.Explain(view)}",
            { Route.Targets.IsEmpty: true } => "has no reachable container",
            _ when problems.FirstOrDefault(Blocks) is { } problem => problem.ToString(),
            { AreHostsSilent: true } => "has containers only on hosts that do not respond",
            _ when FindingOf(port, isCertain: true) is { } finding => $"fails: {finding}",
            _ => "",
        };

        bool Blocks(Problem problem) =>
            problem.Key == (FirewallProblems.IngressBlocked.Code, port.Service.Place) || CutsOff(problem, port, view);
    }

    private static string? FindingOf(IngressPortStatus port, bool isCertain) => port.Findings
        .Where(one => isCertain == (one.Finding.Verdict != IngressVerdict.Unverified))
        .Select(one => $"{TracePair.NameOf(one.Member.Endpoint)} {one.Finding.Reason}")
        .FirstOrDefault();

    /// <summary>There is no path to a host to which the port's connections may go.</summary>
    private static bool CutsOff(Problem problem, IngressPortStatus port, MeshView view) =>
        problem.Type == PathProblems.NoPath && !port.Route.Targets[0].IsHere
        && port.Service.Members.Any(member => view.Nodes.GetValueOrDefault(member.Host)?.Name == problem.Subject);

    /// <summary>Where the labels of a service differ, not every container answers at every place.</summary>
    private static string PlacesOf(IngressMember member, IngressService service, MeshView view)
    {
        if (!member.ClosedOn.IsEmpty)
        {
            return $" (not on public hosts or at other sites, unless its label is {member.EntryForPublicHosts(view)})";
        }

        bool isUniform = member.IsEverywhere || service.Members.All(other => other.Port.Hosts == member.Port.Hosts);
        return isUniform ? "" : $" (only for {member.Port.Hosts})";
    }

    private static string Describe(IngressMember member, MeshView view)
    {
        string host = view.Nodes.TryGetValue(member.Host, out NodeRecord? node) ? node.Name : member.Host.ToShortString();
        string state = member.IsHealthy ? "" : $" ({member.Endpoint.Record.Health.ToText()})";
        string health = member.Endpoint.IsOnDeadHost ? " (host dead)" : state;
        return $"{TracePair.NameOf(member.Endpoint)} on {host}{health}";
    }
}
