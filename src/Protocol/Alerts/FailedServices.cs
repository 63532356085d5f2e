using MeshNet.Protocol.Policy;
using MeshNet.Protocol.Services;

namespace MeshNet.Protocol.Alerts;

/// <summary>Finds the services that have no working container, although nobody has stopped them.</summary>
public static class FailedServices
{
    /// <summary>The attribute with a host's <see cref="CrashedContainer"/>s, one in each line.</summary>
    public const string Attribute = "crashed";

    public static IEnumerable<CrashedContainer> CrashesOn(MeshView view, NodeId host) =>
        view.AttributeOf(host, Attribute).Split('\n').Select(CrashedContainer.Parse).OfType<CrashedContainer>();

    public static IEnumerable<Alert> In(MeshView view, MembershipView members)
    {
        ILookup<string, ServiceDirectory> networks = DirectoriesOf(view);
        IEnumerable<Failure> crashed =
            from host in view.Nodes
            from one in CrashesOn(view, host.Key)
            let cause = $"{one.Name} on {host.Value.Name} has exited with code {one.ExitCode}"
            from answer in Unserved(networks, host.Key, one)
            select new Failure(one.Network, one.Service, answer, cause, IsExplained: false);
        IEnumerable<Failure> failing =
            from services in networks.SelectMany(same => same)
            let network = services.Network
            from one in network.Endpoints.Values
            where one.IsOnDeadHost || one.Record.Health == EndpointHealth.Unhealthy
            where IsServer(one.Record) && one.Record.Health != EndpointHealth.Stopping
            let host = members.Members.GetValueOrDefault(one.Owner)?.Name ?? one.Owner.ToShortString()
            let isRestored = IsRestored(one.Owner)
            let state = isRestored ? $"is on {host}, which was restored or copied"
                : one.IsOnDeadHost ? $"is on {host}, which is unreachable"
                : $"on {host} is unhealthy"
            let name = WatchLabel.ServiceOf(one)
            from answer in Unserved(services, name, [ServiceClient.Of(one, network).Project])
            select new Failure(network.Record.Name, name, answer, $"{one.Name} {state}", isRestored);
        return from one in crashed.Concat(failing)
               let service = one.Answer.Projects.IsEmpty ? one.Service : one.Answer.Service
               group one by $"service {service} in network {one.Network} has no healthy container" into same
               let answer = same.First().Answer
               let reason = answer.Members.HasHealthy ? $"; {answer.Explain(view)}" : ""
               let text = $"{same.Key}: {Printable.List([.. same.Select(one => one.Cause).Distinct()])}{reason}"
               select new Alert(same.Key, "", text) { IsExplained = same.All(one => one.IsExplained) };

        bool IsRestored(NodeId host) => view.RejoinedFrom(host) is not null
            || members.Members.GetValueOrDefault(host) is { IsQuarantined: true, Status: not MemberStatus.Dead };
    }

    /// <summary>Those of this host's crashed containers whose service works again.</summary>
    public static CrashedContainer[] Recovered(MeshView view, IEnumerable<CrashedContainer> crashes)
    {
        ILookup<string, ServiceDirectory> networks = DirectoriesOf(view);
        return [.. crashes.Where(one => !Unserved(networks, view.Self, one).Any())];
    }

    public static bool IsServer(EndpointRecord record) =>
        record is { Kind: EndpointKind.Container or EndpointKind.Replica, Name.Length: > 0 };

    private static ILookup<string, ServiceDirectory> DirectoriesOf(MeshView view) =>
        view.Networks.Values.ToLookup(network => network.Record.Name, ServiceDirectory.Of);

    /// <summary>A crashed container has no endpoint, so its project is one for which its host lists the name.</summary>
    private static IEnumerable<ServiceAnswer> Unserved(
        ILookup<string, ServiceDirectory> networks, NodeId host, CrashedContainer crashed) =>
        from services in networks[crashed.Network]
        let projects = (services.Network.Uses.GetValueOrDefault(host)?.Services ?? [])
            .Where(one => one.Bridge.Length == 0 && one.Names.Contains(crashed.Service, NameComparer.Instance))
            .Select(one => one.Project)
        from answer in Unserved(services, crashed.Service, projects.DefaultIfEmpty(""))
        select answer;

    /// <summary>The answers for these projects' clients on a host without a copy, if nothing serves them.</summary>
    private static IEnumerable<ServiceAnswer> Unserved(
        ServiceDirectory services, string name, IEnumerable<string> projects) =>
        from project in projects
        let folded = NameComparer.Fold(name)
        let answer = services.Resolve(new(Host: default, project), folded)
        let serving = answer switch
        {
            { Reason: NameReason.Ambiguous } => services.Running[folded],
            { Host: null } => answer.Members,
            _ => answer.Eligible,
        }
        where !serving.HasHealthy
        select answer;

    private sealed record Failure(string Network, string Service, ServiceAnswer Answer, string Cause, bool IsExplained);
}

/// <summary>A container that has exited with an error, without a stop signal from Docker.</summary>
public sealed record CrashedContainer(string Id, string Name, int ExitCode, string Network, string Service)
{
    /// <limit of="Management" beyond="the rest are not posted">Crashed containers of a host for a webhook</limit>
    public const int PerHostMax = 32;

    public static CrashedContainer? Parse(string line) =>
        line.Split('\t') is [var id, var name, var code, var network, var service]
        && int.TryParse(code, CultureInfo.InvariantCulture, out int exitCode)
            ? new(id, name, exitCode, network, service)
            : null;

    public override string ToString() =>
        string.Join('\t', new[] { Id, Name, $"{ExitCode}", Network, Service }.Select(Printable.Of));
}
