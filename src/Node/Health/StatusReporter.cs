using MeshNet.Actors.Dns;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Driver;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Actors.Gossip;
using MeshNet.Actors.Transport;
using MeshNet.Node.Api;
using MeshNet.Node.Configuration;
using MeshNet.Node.Contracts;
using MeshNet.Node.Daemon;
using MeshNet.Node.Lifecycle;
using MeshNet.Node.Underlay;

namespace MeshNet.Node.Health;

/// <summary>
/// Makes one report of what all actors say about themselves, with every trouble as a sentence. One that did not answer in time is such
/// a trouble: a status is needed most when something is stuck.
/// </summary>
public static class StatusReporter
{
    public static StatusReport Report(RunningMesh mesh, MeshNetSettings settings, ActorAnswers told)
    {
        KeyStatus? key = told.Key is { } report ? Rows.Key(report) : null;
        ImmutableArray<string> problems =
            [.. told.Missing, .. mesh.UnderlayProblems, .. Problems(told), .. key?.Problems() ?? []];
        Member[] members = [.. told.Members?.Members.Values ?? []];
        return new StatusReport(
            ProductVersion.Text,
            State(told.Gossip),
            mesh.Identity.Node.Name,
            mesh.Identity.Node.Id.ToString(),
            mesh.Identity.Node.Cluster.ToString(),
            mesh.Underlay.Address.ToString(),
            members.Count(member => member.Status == MemberStatus.Alive),
            members.Count(member => member.Status != MemberStatus.Left),
            told.View?.Networks.Count ?? 0,
            told.View?.Networks.Values.Sum(network => network.Endpoints.Count) ?? 0,
            Docker(told.Docker),
            problems,
            [
                .. (told.Gossip?.Notices ?? []).Concat(told.Docker?.Notices ?? []).Except(problems),
                .. key?.Notices() ?? [],
                .. Encryption(told),
                .. settings.Mesh.EncryptsAll ? InClear(told) : [],
                .. Repairs(told),
            ],
            Counters(told))
        {
            Underlay = Underlay(mesh.Underlay),
            Mtu = told.View is { } view && view.Nodes.ContainsKey(view.Self) ? NetworkPlanner.MtuOver(view) : 0,
            MeshProblems = [.. MeshProblems(told)],
            Paths =
            [
                .. from network in told.Driver?.Networks ?? []
                   from peer in network.Direct?.Peers ?? []
                   orderby network.Name, peer.Name
                   select new WayRow(network.Name, peer.Name, peer.IsReached ? "direct" : "vxlan", peer.Error),
            ],
            FastPath = FastPath(told.Driver),
            Published = [.. Published(told)],
        };
    }

    private static IEnumerable<PublishedRow> Published(ActorAnswers told) =>
        from lease in told.Gateway?.Leases ?? []
        from port in lease.Ports
        let name = told.View?.Networks.Values.Select(network => network.Endpoints.GetValueOrDefault(lease.Endpoint)?.Name).FirstOrDefault(name => name?.Length > 0)
        orderby port.HostPort
        select new PublishedRow(
            name ?? EndpointRecord.ShortId(lease.ContainerId), port.ContainerPort, port.Protocol, $"{new IPEndPoint(port.HostAddress ?? IPAddress.Any, port.HostPort)}");

    private static string FastPath(DriverStatus? driver)
    {
        NetworkStatus[] networks = [.. (driver?.Networks ?? []).Where(network => network.FastPathError is not null)];
        ILookup<string, string> slow = networks.Where(network => network.FastPathError!.Length > 0)
            .OrderBy(network => network.Name, StringComparer.Ordinal)
            .ToLookup(network => network.FastPathError!, network => network.Name);
        return networks.Length == 0 ? ""
            : slow.Count == 0 ? "on"
            : slow.Count == 1 && slow.Single().Count() == networks.Length ? $"off, because {slow.Single().Key}"
            : $"on, but {string.Join("; ", slow.Select(reason => $"not on {string.Join(", ", reason)}, because {reason.Key}"))}";
    }

    private static string Underlay(UnderlayLink underlay) => string.Create(
        CultureInfo.InvariantCulture,
        $"{(underlay.Address.AddressFamily == AddressFamily.InterNetworkV6 ? "IPv6" : "IPv4")} on {underlay.LinkName}, MTU {underlay.Mtu}");

    /// <param name="docker">The engine's version, or why it is not reached.</param>
    public static StatusReport ReportOutside(string docker) => new(
        ProductVersion.Text, "not in a mesh", "", "", "", "", 0, 0, 0, 0, docker,
        ["this host is not in a mesh: run 'meshnet init' or 'meshnet join'"],
        [],
        ImmutableSortedDictionary<string, long>.Empty);

    private static string State(GossipStatus? gossip) => gossip switch
    {
        null => "not answering",
        { Removed: true } => "removed",
        { Quarantine: not null } => "quarantined",
        _ => "ready",
    };

    private static string Docker(DockerStatus? docker) => docker switch
    {
        null => "not known",
        { Reachable: true } => EngineDescription.Describe(docker.Version),
        { Error: "" } => "not asked yet",
        _ => docker.Error,
    };

    private static IEnumerable<string> Problems(ActorAnswers told)
    {
        IEnumerable<string?> own = [told.Gossip?.Quarantine, told.Gossip?.StoreError, .. told.Gossip?.Unreadable ?? []];
        IEnumerable<string> kernel = (told.Driver?.Networks ?? []).SelectMany(network => network.Objects
            .Where(item => item.State != ObjectState.Done)
            .Select(item => $"network {network.Name}: {item.Name}: {item.Reason}"));
        kernel = kernel.Concat((told.Driver?.Guard.Faults ?? []).Select(fault => $"the VXLAN port is not guarded: {fault.Message}"));
        return own.OfType<string>().Concat(MeshProblems(told)).Concat(kernel)
            .Concat(GatewayObjects(told.Gateway)).Concat(Resolvers(told.Names)).Concat(told.Ingress?.Problems ?? [])
            .Concat((told.Bridges?.Faults ?? []).Concat(told.Tunnel?.Faults ?? []).Select(fault => fault.Message)).Concat(Engine(told.Docker));
    }

    /// <summary>What other hosts say too.</summary>
    private static IEnumerable<string> MeshProblems(ActorAnswers told)
    {
        ImmutableArray<RemovalReport> removals = told.Epoch?.Removals ?? [];
        IEnumerable<string> waiting = told.Epoch is null
            ? []
            : Rows.Epoch(told.Epoch).Removals.Where(removal => !removal.Settled).Select(removal => removal.Describe());

        // A clone asks nobody, so their silence says nothing.
        IEnumerable<string> unreachable = (told.Members is { Identity: not IdentityState.Clone } members ? members.Members.Values : [])
            .Where(member => member.Status is MemberStatus.Suspect or MemberStatus.Dead && removals.All(removal => removal.Node != member.Id))
            .Select(member => $"{member.Name} ({member.Address}) does not answer; its containers stay connected while the underlay carries their packets: see 'meshnet doctor'");
        return waiting.Concat(unreachable).Concat(told.Members?.Problems ?? []).Concat(told.View?.Conflicts ?? [])
            .Concat(told.View is { } view ? Protocol.Networks.Encryption.Problems(view) : []);
    }

    private static IEnumerable<string> GatewayObjects(GatewayStatus? gateway) => gateway is null
        ? []
        : gateway.Ours.Append(gateway.Engine).Where(item => item.State == ObjectState.Error).Select(item => $"{item.Name}: {item.Reason}");

    private static IEnumerable<string> Resolvers(DnsStatus? names) => names is null
        ? []
        : names.Sandboxes.Where(sandbox => sandbox.Error is not null).Select(sandbox => $"names in {sandbox.Path}: {sandbox.Error}")
            .Concat(names.Error is null ? [] : [$"names: {names.Error}"]);

    private static IEnumerable<string> Engine(DockerStatus? docker) => docker is null
        ? []
        : (docker.Error.Length == 0 ? Enumerable.Empty<string>() : [$"docker: {docker.Error}"])
            .Concat(docker.Networks.Select(mirror => mirror.Error)
                .Concat(docker.Containers.Select(label => label.Error))
                .Concat(docker.Broken)
                .Concat(docker.CutOff)
                .Where(error => error.Length > 0));

    private static IEnumerable<string> Encryption(ActorAnswers told) => told.Tunnel is { IsWanted: true, Error: { Length: > 0 } obstacle }
        ? [$"containers of this host cannot be in encrypted networks: {obstacle}"]
        : [];

    /// <summary>Who has set <c>encrypted = always</c> expects that there are none.</summary>
    private static IEnumerable<string> InClear(ActorAnswers told) =>
        from network in told.View?.Networks.Values ?? []
        where !network.IsEncrypted && !network.Closing
        select $"network {network.Record.Name} is not encrypted: meshnet.overlay.encrypted = always was not set where it was made. Set that on every host, and "
            + "make the network anew";

    /// <summary>What somebody had changed in the kernel and was put right, in this life of the daemon.</summary>
    private static IEnumerable<string> Repairs(ActorAnswers told)
    {
        (DriverStatus? driver, GatewayStatus? gateway) = (told.Driver, told.Gateway);
        foreach (NetworkStatus network in (driver?.Networks ?? []).Where(network => network.Counters.Repairs > 0))
        {
            string name = network.Name.Length > 0 ? network.Name : network.Network.ToShortString();
            yield return Repaired($"network {name}", network.Counters.Repairs, network.LastRepair);
        }

        if (driver?.Guard.Repairs > 0)
        {
            yield return Repaired("the VXLAN port's guard", driver.Guard.Repairs, driver.Guard.LastRepair);
        }

        if (gateway?.Repairs > 0)
        {
            yield return Repaired("the containers' gateway", gateway.Repairs, gateway.LastRepair);
        }

        if (told.Bridges is { Repairs: > 0 } bridges)
        {
            yield return Repaired("routes", bridges.Repairs, bridges.LastRepair);
        }

        if (told.Tunnel is { Repairs: > 0 } tunnel)
        {
            yield return Repaired("the tunnel of encrypted networks", tunnel.Repairs, tunnel.LastRepair);
        }

        if (told.Ingress is { Repairs: > 0 } ingress)
        {
            yield return Repaired("the ports of services", ingress.Repairs, ingress.LastRepair);
        }
    }

    private static string Repaired(string what, long count, string last) => string.Create(
        CultureInfo.InvariantCulture, $"{what}: {count} kernel objects were changed by somebody else and repaired; the last repair: {last}");

    /// <summary>What is not known is left out.</summary>
    private static ImmutableSortedDictionary<string, long> Counters(ActorAnswers told)
    {
        (string Name, long? Value)[] known =
        [
            ("logs", told.Gossip?.Logs),
            ("records", told.Gossip?.Records),
            ("datagrams-sent", told.Transport?.DatagramsSent),
            ("datagrams-received", told.Transport?.DatagramsReceived),
            ("streams-sent", told.Transport?.StreamsSent),
            ("streams-received", told.Transport?.StreamsReceived),
            ("networks-programmed", told.Driver?.Networks.Count(network => network.Objects.All(item => item.State == ObjectState.Done))),
            ("kernel-repairs", told.Driver?.Counters.Repairs),
            ("gateway-repairs", told.Gateway?.Repairs),
            ("vxlan-refused-strangers", told.Driver?.Guard.Refused.Strangers),
            ("vxlan-refused-containers", told.Driver?.Guard.Refused.Containers),
            ("spoofed-refused", told.Driver?.Guard.Refused.Spoofed),
            ("dns-queries", told.Names?.Counts.Queries),
            ("dns-forwarded", told.Names?.Counts.Forwarded),
            .. (told.Transport?.Dropped ?? ImmutableSortedDictionary<DropReason, long>.Empty).Select(dropped => (
                string.Create(CultureInfo.InvariantCulture, $"dropped-{dropped.Key}").ToLowerInvariant(), (long?)dropped.Value)),
        ];
        return known.Where(counter => counter.Value is not null)
            .ToImmutableSortedDictionary(counter => counter.Name, counter => counter.Value!.Value, StringComparer.Ordinal);
    }
}
