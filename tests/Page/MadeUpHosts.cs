using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Akka.Event;
using MeshNet.Actors.AdminCluster;
using MeshNet.Actors.Paths;
using MeshNet.Contracts;
using MeshNet.Daemon.Control;
using MeshNet.Daemon.Journal;
using MeshNet.Protocol.Membership;
using MeshNet.Protocol.Services;

namespace MeshNet.Page.Tests;

/// <summary>What the hosts of a <see cref="MadeUpMesh"/> answer: that two of them are not well.</summary>
internal sealed class MadeUpHosts(MadeUpMesh mesh, string directory) : IMeshHosts
{
    /// <summary>Real hosts take two seconds.</summary>
    private static readonly TimeSpan s_trialOfWays = TimeSpan.FromMilliseconds(100);

    private static readonly PathRow s_open = new("", Stream: true, DatagramIn: true, DatagramOut: true, VxlanIn: true, VxlanOut: true, 0, 0);

    private readonly ConcurrentDictionary<NodeId, EventJournal> _journals = [];
    private Action<JournalBatch>? _published;

    public EventJournal JournalOf(Member host) =>
        _journals.GetOrAdd(host.Id, _ => new(Path.Combine(directory, host.Name), host.Name, TimeProvider.System, NoLogger.Instance));

    public void Publish(Member host, MeshEvent happened)
    {
        EventJournal journal = JournalOf(host);
        ulong before = journal.Last;
        journal.Add([happened]);
        _published?.Invoke(new(host.Id, before, journal.Last, Json([.. journal.After(before)], ModelJson.Default.EventRowArray)));
    }

    public IDisposable WatchEvents(Action<JournalBatch> published) => new EventWatchers().Add(_published = published);

    public IngressRow[] IngressOf(Member host) =>
    [
        new(
            "8000/tcp",
            "shop",
            ["web-1 on docker-node1", $"worker-4 on docker-node2{(mesh.IsHealthy ? "" : " (host dead)")}", "cron-7 on docker-node3"],
            host == mesh.Deaf && !mesh.IsHealthy ? "is taken by another program" : ""),
    ];

    public async IAsyncEnumerable<HostResult> AskAllAsync(HostQuestion question, TimeSpan timeout, [EnumeratorCancellation] CancellationToken cancellation)
    {
        foreach (Member member in mesh.Members)
        {
            yield return await AskAsync(member.Name, question, timeout, cancellation);
        }
    }

    public async Task<HostResult> AskAsync(string host, HostQuestion question, TimeSpan timeout, CancellationToken cancellation)
    {
        Member asked = mesh.Members.Single(member => member.Name == host || member.Id.ToString() == host);
        if (asked.Status == MemberStatus.Dead)
        {
            return new(asked, null, $"{asked.Name} is unreachable");
        }

        if (mesh.IsLastUnaskable && asked == mesh.Members[^1])
        {
            return new(asked, null, $"{asked.Name} cannot be queried: meshnet.admin.enabled is off there");
        }

        string[] path = question.Path.Split('/', '?', '=')[2..];
        await Task.Delay(path is ["paths"] ? s_trialOfWays : TimeSpan.Zero, cancellation);
        return new(asked, new(200, Answer(asked, path)), null);
    }

    public StatusReport StatusOf(Member member)
    {
        Problem silence = MemberProblems.Unreachable.Raise(mesh.Dead.Name, (host: mesh.Dead.Name, address: $"{mesh.Dead.Address}"));
        // As from an earlier version: only the text, in which a name poses as a command.
        string disk = "the disk under /var/lib/meshnet is full: nothing was written for container 'docker run evil'. Free some space";
        ProblemDetail[] problems = mesh.IsHealthy ? [] : member == mesh.Deaf ? [ProblemDetail.OfText(disk), ProblemDetail.Of(silence)] : [ProblemDetail.Of(silence)];
        problems = mesh.IsFarPathCut && member == mesh.Deaf ? [ProblemDetail.OfText("VXLAN is blocked")] : problems;
        Problem blocked = DataPathProblems.WireGuardBlocked.Raise("wireguard", ("7949", "to this host"));
        problems = mesh.IsWireGuardBlocked && member == mesh.Deaf ? [ProblemDetail.Of(blocked)] : problems;
        problems = mesh.IsHealthy ? [.. problems, .. ServiceProblemsOn(member)] : problems;
        int alive = mesh.Members.Length - (mesh.IsHealthy ? 0 : 1);
        return new(
            "0.1.0",
            "ready",
            member.Name,
            member.Id.ToString(),
            "",
            member.Address.Address.ToString(),
            alive,
            mesh.Members.Length,
            mesh.View.Networks.Count,
            mesh.View.Networks.Values.Sum(network => network.Endpoints.Count),
            "version 28.2.2",
            [.. problems.Select(problem => problem.Text)],
            [],
            ImmutableSortedDictionary<string, long>.Empty)
        {
            ProblemDetails = [.. problems],
            Admin = $"{alive} of {mesh.Members.Length} hosts together",
        };
    }

    private IEnumerable<ProblemDetail> ServiceProblemsOn(Member host)
    {
        MeshView view = mesh.Current with { Self = host.Id };
        MembershipView members = new(host.Id, mesh.Members.ToImmutableSortedDictionary(one => one.Id, one => one));
        return ServiceProblems.Of(ServiceHealth.WithFailures(view), view, members)
            .Where(problem => problem.Type.Severity != Severity.Notice).Select(ProblemDetail.Of);
    }

    private TrafficReport TrafficOf(Member host) => host != mesh.Members[0] ? new([], [], []) : new(
        [new(MadeUpMesh.HostileName, host.Name, 20, 0), new("web-1", host.Name, 1_500_000, 32_000)],
        [new(mesh.Deaf.Name, host.Name, 1_499_000)],
        []);

    /// <summary>Port 80 is refused, and port 443 is open.</summary>
    private static TraceConnection ConnectionTo(string port) => port.StartsWith("80%2F", StringComparison.Ordinal)
        ? new("80/tcp", Allowed: false) { Address = "10.0.0.4:80", Error = "no answer" }
        : new("443/tcp", Allowed: true) { Address = "10.0.0.4:443", Milliseconds = 1 };

    private byte[] Answer(Member host, string[] path) => path switch
    {
        ["status"] => Json(StatusOf(host), ModelJson.Default.StatusReport),
        ["events", "since", var since] => Json([.. JournalOf(host).Since(since)], ModelJson.Default.EventRowArray),
        ["events", "after", var after] => Json([.. JournalOf(host).After(ulong.Parse(after, CultureInfo.InvariantCulture))], ModelJson.Default.EventRowArray),
        ["ingress"] => Json(IngressOf(host), ModelJson.Default.IngressRowArray),
        ["policy"] => Json(
            [new("demo", "web-1", [], DryRun: false, mesh.IsHealthy ? [] : [new(MadeUpMesh.HostileName, "ping", 3), new("cron-7", "tcp/5432", 1200)])],
            ModelJson.Default.PolicyRowArray),
        ["connections"] => Json(MadeUpConnections.Of(mesh, host), ModelJson.Default.ContainerAccessArray),
        ["paths"] => Json([.. mesh.Members.Where(member => member != host).Select(member => WaysOf(host, member))], ModelJson.Default.PathRowArray),
        ["trace", var own, var peer, "half"] => Json(HalfOf(own, peer), ModelJson.Default.TraceHalf),
        ["trace", _, _, "connection", "port", var port] => Json(ConnectionTo(port), ModelJson.Default.TraceConnection),
        ["traffic"] => Json(TrafficOf(host), ModelJson.Default.TrafficReport),
        _ => throw new InvalidOperationException($"nobody told the made-up hosts what to answer to {string.Join('/', path)}"),
    };

    private static byte[] Json<T>(T answer, JsonTypeInfo<T> type) => JsonSerializer.SerializeToUtf8Bytes(answer, type);

    private PathRow WaysOf(Member host, Member other) => other.Status == MemberStatus.Dead
        ? new(other.Id.ToString(), false, false, null, false, null, null, null)
        : s_open with
        {
            Id = other.Id.ToString(),
            VxlanIn = !IsLost(other, host),
            VxlanOut = !IsLost(host, other),
            BlockedIn = mesh.IsWireGuardBlocked && host == mesh.Deaf ? ["encrypted"] : [],
            BlockedOut = mesh.IsWireGuardBlocked && other == mesh.Deaf ? ["encrypted"] : [],
            Encryption = host == mesh.Deaf || other == mesh.Deaf ? PathSummary.WireGuard : PathSummary.Clear,
        };

    private bool IsLost(Member from, Member to) =>
        to == mesh.Deaf && (mesh.IsFarPathCut ? from == mesh.Members[1] : !mesh.IsHealthy && from == mesh.Members[0]);

    private TraceHalf HalfOf(string ownId, string peerId)
    {
        (NetworkView network, EndpointView own) = Find(ownId);
        EndpointView peer = Find(peerId).Endpoint;
        (Member host, Member other) = (Member(own.Owner), Member(peer.Owner));
        (TraceStation here, TraceStation there) = (Endpoint(own), Endpoint(peer));
        bool isHeard = !IsLost(host, other) && !IsLost(other, host);
        isHeard &= !(mesh.IsWireGuardBlocked && network.Record.Name == "demo" && host != other);
        TraceUnderlay underlay = new(
            here.Vtep, 7948, "eth0", here.Vtep, "", LetsPeerIn: true, 1500, 1500, isHeard ? null : WaysOf(host, other));
        return new(
            host.Name,
            new(network.Id.ToString(), network.Record.Name, network.Record.Subnet.ToString(), network.Record.Vni, 1450, AllowsSpoofing: false),
            here,
            there,
            new(4711, "eth0", IsUp: true, here.Mac, [$"{here.Address}/{network.Record.Subnet.PrefixLength}"], 1450, "eth0"),
            new("/run/meshnet/netns/1", Link("mnbr0"), Link("mn0"), Link("mnvx0"), LetsSpeak: true, there.Mac, there.Vtep),
            host == other ? null : underlay,
            new(new(84, isHeard ? 0.3 : null), new(1450, isHeard ? 0.4 : null)));
    }

    private (NetworkView Network, EndpointView Endpoint) Find(string id) => (
        from network in mesh.Current.Networks.Values
        from endpoint in network.Endpoints.Values
        where endpoint.Id.ToString() == id
        select (network, endpoint)).Single();

    private Member Member(NodeId id) => mesh.Members.Single(member => member.Id == id);

    private TraceStation Endpoint(EndpointView endpoint) => new(
        endpoint.Record.Name,
        Member(endpoint.Owner).Name,
        Member(endpoint.Owner).Address.Address.ToString(),
        Ipv4.ToText(endpoint.Record.Address),
        endpoint.Record.Mac.ToString(),
        [endpoint.Record.Name],
        "");

    private static TraceLink Link(string name) => new(name, IsUp: true, IsOnBridge: true, 1450);
}
