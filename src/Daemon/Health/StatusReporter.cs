using MeshNet.Actors;
using MeshNet.Actors.Docker.Connection;
using MeshNet.Actors.Driver;
using MeshNet.Actors.Transport;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Mesh;
using MeshNet.Hosting.Underlay;
using MeshNet.Protocol.Lifecycle;

namespace MeshNet.Daemon.Health;

/// <summary>Combines all actors' statuses into one report, to which <see cref="HealthCheck"/> adds the problems.</summary>
public static class StatusReporter
{
    public static StatusReport Report(
        RunningMesh mesh, HostLife life, IEnumerable<DaemonFeature> features, ActorAnswers answers)
    {
        Member[] members = [.. answers.Members?.Members.Values ?? []];
        StatusReport report = new(
            ProductVersion.Text,
            HostState.Of(life.Shown(answers.Gossip?.Standing), isStoreWritable: answers.Gossip?.StoreError is null),
            mesh.Identity.Node.Name,
            mesh.Identity.Node.Id.ToString(),
            mesh.Identity.Node.Cluster.ToString(),
            mesh.Underlay.Address.ToString(),
            members.Count(member => member.Status == MemberStatus.Alive),
            members.Count(member => member.Status != MemberStatus.Left),
            answers.View?.Networks.Count ?? 0,
            answers.View?.Networks.Values.Sum(network => network.Endpoints.Count) ?? 0,
            Docker(answers.Docker),
            [],
            [],
            Counters(answers))
        {
            External = mesh.ExternalGiven,
            Drain = DrainStatus.WordOf(answers.View?.DrainOf(answers.View.Self) ?? HostDrain.None),
            Underlay = Underlay(mesh.Underlay),
            Mtu = answers.View is { } view && view.Nodes.ContainsKey(view.Self) ? NetworkPlanner.MtuOver(view) : 0,
        };
        return features.Aggregate(report, (known, feature) => feature.Status(known, answers));
    }

    private static string Underlay(UnderlayLink underlay) => string.Create(
        CultureInfo.InvariantCulture,
        $"{(underlay.Address.AddressFamily == AddressFamily.InterNetworkV6 ? "IPv6" : "IPv4")} on {underlay.LinkName}, MTU {underlay.Mtu}");

    /// <param name="docker">The engine's version, or why it is unreachable.</param>
    public static StatusReport ReportOutside(string docker) => new(
        ProductVersion.Text, HostState.NotInMesh, "", "", "", "", 0, 0, 0, 0, docker,
        [],
        [],
        ImmutableSortedDictionary<string, long>.Empty);

    private static string Docker(DockerStatus? docker) => docker switch
    {
        null => "not known",
        { Reachable: true } => EngineDescription.Describe(docker.Version),
        { Error: "" } => "not asked yet",
        _ => docker.Error,
    };

    /// <summary>Unknown counters are omitted.</summary>
    private static ImmutableSortedDictionary<string, long> Counters(ActorAnswers answers)
    {
        (string Name, long? Value)[] known =
        [
            ("logs", answers.Gossip?.Logs),
            ("records", answers.Gossip?.Records),
            ("datagrams-sent", answers.Transport?.DatagramsSent),
            ("datagrams-received", answers.Transport?.DatagramsReceived),
            ("streams-sent", answers.Transport?.StreamsSent),
            ("streams-received", answers.Transport?.StreamsReceived),
            ("networks-programmed", answers.Driver?.Networks.Count(network => network.IsProgrammed)),
            ("kernel-repairs", answers.Driver is null ? null : answers.Repairs[RepairCounters.Networks] + answers.Repairs.GetValueOrDefault(RepairCounters.Guard)),
            ("gateway-repairs", answers.Repairs.GetValueOrDefault(RepairCounters.Gateway)),
            ("vxlan-refused-strangers", answers.Driver?.Refused.Strangers),
            ("vxlan-refused-containers", answers.Driver?.Refused.Containers),
            ("spoofed-refused", answers.Driver?.Refused.Spoofed),
            ("dns-queries", answers.Names?.Counts.Queries),
            ("dns-forwarded", answers.Names?.Counts.Forwarded),
            .. (answers.Transport?.Dropped ?? ImmutableSortedDictionary<DropReason, long>.Empty).Select(dropped => (
                string.Create(CultureInfo.InvariantCulture, $"dropped-{dropped.Key}").ToLowerInvariant(), (long?)dropped.Value)),
        ];
        return known.Where(counter => counter.Value is not null)
            .ToImmutableSortedDictionary(counter => counter.Name, counter => counter.Value!.Value, StringComparer.Ordinal);
    }
}
