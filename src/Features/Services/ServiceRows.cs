using MeshNet.Contracts;
using MeshNet.Protocol.Services;

namespace MeshNet.Features.Services;

/// <summary>Builds the rows of <c>meshnet service</c> from a view.</summary>
public static class ServiceRows
{
    /// <param name="health">That of a service.</param>
    public static ServiceRow Of(ServiceHealth health, MeshView view)
    {
        MeshService service = health.Service!;
        EndpointView[] running = [.. service.Running];
        NodeId[] hosts = [.. service.Hosts];
        ServiceChoice? choice = view.Choices.GetValueOrDefault(service.Title);
        return new(
            service.Title,
            service.Project,
            health.Networks,
            Sorted(hosts.Select(host => ServiceReasons.NameOf(view, host))),
            health.Ready,
            hosts.Sum(service.CountOn),
            Sorted(running.SelectMany(one => one.Record.Ports).Select(ports => $"{ports}")),
            Sorted(running.SelectMany(one => one.Record.Ingress).Select(port => port.Place)),
            ClientsOf(service, view, choice))
        {
            ChosenHost = choice?.Use == ServiceUse.Host ? ServiceReasons.NameOf(view, choice.Host) : null,
            ChosenAll = choice?.Use == ServiceUse.All,
            State = health.State.ToString().ToLowerInvariant(),
            Cause = health.Cause,
            Advice = health.Advice,
            Drained = ContainersOf(running.Where(one => one is { IsDrained: true, IsOnDeadHost: false }), view),
        };
    }

    public static ServiceInspection Inspect(ServiceHealth health, MeshView view) => new(
        Of(health, view),
        ContainersOf(health.Service!.Running, view),
        [.. health.Service.Parts.SelectMany(part => AnswersOn(part.Network, health.Service, view))]);

    private static string ClientsOf(MeshService service, MeshView view, ServiceChoice? choice)
    {
        ServiceAnswer? kept = service.Kept;
        string host = (kept?.Host ?? choice?.Host) is { } id ? ServiceReasons.NameOf(view, id) : "";
        host += kept is { IsWaiting: true } ? " (down)" : "";
        return (choice?.Use, kept?.Copy) switch
        {
            (ServiceUse.All, _) => "all, by choice",
            (ServiceUse.Host, _) or (_, CopyReason.ChosenHost) => $"{host}, by choice",
            (_, CopyReason.OldestCopy) => $"undecided: own host's copy, else {host}",
            _ when !service.Hosts.Any() => "none: its containers were removed",
            _ when !service.Running.Any() => "none: no container runs",
            _ => Summarize(service, view),
        };
    }

    /// <summary>For a service without data on several hosts: whether its name leads all clients to all of it.</summary>
    private static string Summarize(MeshService service, MeshView view)
    {
        NameReason[] reasons =
        [
            .. from part in service.Parts
               where part.Network.Record.DriverOptions.OwnHostFirst || HasRival(part)
               let names = ServiceDirectory.Of(part.Network)
               from host in view.Nodes.Keys
               select names.Resolve(new(host), NameComparer.Fold(service.Name)).Reason,
        ];
        if (reasons.Contains(NameReason.Ambiguous) || reasons.Contains(NameReason.OnClientsHost))
        {
            return "all, but another service has its name too";
        }

        return reasons.Contains(NameReason.OwnHostFirst) && service.Hosts.Count() > 1 ? "own host first" : "all";

        // Most names have no rival, and asking for each would index the network once for every service.
        bool HasRival(ServicePart part) => part.Network.Uses.Values.SelectMany(use => use.Services)
            .Any(other => other.Title != service.Title && other.Names.Contains(service.Name, NameComparer.Instance));
    }

    private static IEnumerable<NameAnswerRow> AnswersOn(NetworkView network, MeshService service, MeshView view)
    {
        ServiceDirectory names = ServiceDirectory.Of(network);
        string name = NameComparer.Fold(service.Name);
        return from project in names.ProjectsWith(name).Union([""]).OrderBy(one => (one.Length == 0, one))
               from host in view.Nodes.OrderBy(one => one.Value.Name, StringComparer.Ordinal)
               let answer = names.Resolve(ClientOn(host.Key, project), name)
               let containers = (ValueArray<ServiceContainer>)ContainersOf(answer.Eligible.Readiest, view)
               group host.Value.Name by (project, containers, reason: ReasonOf(answer, network, view)) into same
               select new NameAnswerRow(
                   network.Record.Name, name, same.Key.project, Sorted(same), same.Key.containers, same.Key.reason);

        ServiceClient ClientOn(NodeId host, string project) =>
            ServiceClient.Of(host, project, ListedService.TitleOf(project, service.Name), network);
    }

    private static string ReasonOf(ServiceAnswer answer, NetworkView network, MeshView view)
    {
        string reason = answer.Explain(view);
        bool isExplained = answer.IsWaiting || answer.Reason is NameReason.Unknown or NameReason.Ambiguous;
        if (answer.Eligible.Readiest.IsEmpty && answer.Reason != NameReason.OwnBridge && !isExplained)
        {
            string absence = DescribeAbsence(answer.Service, network);
            return reason.Length > 0 ? $"{reason}, but {absence}" : absence;
        }

        if (reason.Length > 0)
        {
            return reason;
        }

        return answer.Eligible.HasHealthy
            ? "every ready container gets requests"
            : "no container is ready, so the readiest get the requests";
    }

    private static string DescribeAbsence(string service, NetworkView network)
    {
        ListedService[] listed =
            [.. network.Uses.Values.SelectMany(use => use.Services).Where(one => one.Title == service)];
        string forget = ShellCommand.Of($"meshnet service forget {service}");
        return listed.Length > 0 && listed.All(one => one.IsRemoved)
            ? $"the containers of {service} were removed. To free the name, run '{forget}'"
            : $"no container of {service} runs";
    }

    private static ImmutableArray<ServiceContainer> ContainersOf(IEnumerable<EndpointView> endpoints, MeshView view) =>
    [
        .. from one in endpoints
           let host = ServiceReasons.NameOf(view, one.Owner)
           orderby host, one.Name
           select new ServiceContainer(one.Title, host, StateOf(one)),
    ];

    private static string StateOf(EndpointView endpoint) => endpoint switch
    {
        { IsOnDeadHost: true } => "host dead",
        _ when NamedEndpoints.IsReady(endpoint) => endpoint.IsDrained ? "drained" : "ready",
        _ => endpoint.Record.Health.ToText(),
    };

    private static ImmutableArray<string> Sorted(IEnumerable<string> texts) =>
        [.. texts.Distinct().Order(StringComparer.Ordinal)];
}
