using MeshNet.Protocol.Dns;
using MeshNet.Protocol.Policy;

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
        IEnumerable<Failure> crashed =
            from host in view.Nodes
            from one in CrashesOn(view, host.Key)
            let cause = $"{one.Name} on {host.Value.Name} has exited with code {one.ExitCode}"
            select new Failure(one.Network, one.Service, cause, IsExplained: false);
        IEnumerable<Failure> failing =
            from network in view.Networks.Values
            from one in network.Endpoints.Values
            where one.IsOnDeadHost || one.Record.Health == EndpointHealth.Unhealthy
            where IsServer(one.Record) && one.Record.Health != EndpointHealth.Stopping
            let host = members.Members.GetValueOrDefault(one.Owner)?.Name ?? one.Owner.ToShortString()
            let isRestored = IsRestored(one.Owner)
            let state = isRestored ? $"is on {host}, which was restored or copied"
                : one.IsOnDeadHost ? $"is on {host}, which is unreachable"
                : $"on {host} is unhealthy"
            select new Failure(network.Record.Name, WatchLabel.ServiceOf(one), $"{one.Name} {state}", isRestored);
        Failure[] all = [.. crashed, .. failing];
        HashSet<(string, string)> working = all.Length == 0 ? [] : Working(view);
        return from one in all
               where !working.Contains((one.Network, NameComparer.Fold(one.Service)))
               group one by $"service {one.Service} in network {one.Network} has no healthy container" into same
               let text = $"{same.Key}: {Printable.List([.. same.Select(one => one.Cause).Distinct()])}"
               select new Alert(same.Key, "", text) { IsExplained = same.All(one => one.IsExplained) };

        bool IsRestored(NodeId host) => view.RejoinedFrom(host) is not null
            || members.Members.GetValueOrDefault(host) is { IsQuarantined: true, Status: not MemberStatus.Dead };
    }

    /// <summary>The names, by network, that lead to a working container.</summary>
    public static HashSet<(string Network, string Name)> Working(MeshView view) =>
    [
        .. from network in view.Networks.Values
           from one in network.Endpoints.Values
           where !one.IsOnDeadHost && one.Record.Health.Rank() == Readiness.Ready
           from name in NameIndex.NamesOf(one)
           select (network.Record.Name, name),
    ];

    public static bool IsServer(EndpointRecord record) =>
        record is { Kind: EndpointKind.Container or EndpointKind.Replica, Name.Length: > 0 };

    private sealed record Failure(string Network, string Service, string Cause, bool IsExplained);
}

/// <summary>A container that has exited with an error, without a signal from Docker.</summary>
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
