namespace MeshNet.Lab.Tests.WholeHosts;

internal enum IncidentKind
{
    Restart,
    StopAndStart,
    Recreate,
    Connect,
    Disconnect,
    FailedStart,
    PortConflict,
    KilledDaemon,
    DockerRestart,
    FirewallReload,
    BootAndPrune,
}

/// <summary>Commands, after which the oracle compares the hosts with <paramref name="After"/>.</summary>
internal sealed record Step(string Title, World After, Line[] Lines)
{
    public bool IsUpgrade { get; init; }

    /// <summary>The notices that these commands cause, and that may stay for an hour.</summary>
    public (int Host, string Code)[] Notices { get; init; } = [];
}

/// <summary>A drawn event. Each kind uses the parameters that it needs.</summary>
internal sealed record Incident(IncidentKind Kind, int Host, string Container, Network Network)
{
    /// <summary>As a ruleset file with <c>flush ruleset</c> does, on a host that saves Docker's rules.</summary>
    private const string ReloadFirewall = "sh -ec 'iptables-save >/run/v4; ip6tables-save >/run/v6; "
        + "nft flush ruleset; iptables-restore /run/v4; ip6tables-restore /run/v6'";

    /// <summary>No steps if it cannot happen in this world, so any part of a plan is a valid plan.</summary>
    public Step[] StepsIn(World world) => (Kind, world.Find(Container)) switch
    {
        (IncidentKind.KilledDaemon, _) =>
            [Step(world, Line.Lab($"stop {Host} meshnet KILL"), Line.Lab($"start {Host} meshnet"))],
        (IncidentKind.DockerRestart, _) => [RestartDocker(world)],
        (IncidentKind.FirewallReload, _) => [Step(world, new Line(Host, ReloadFirewall))],
        (IncidentKind.BootAndPrune, _) => [BootAndPrune(world)],
        (IncidentKind.Restart, { } one) => [Start(world, one, "restart")],
        (IncidentKind.StopAndStart, { IsRunning: true } one) =>
        [
            Step(world.With(one with { IsRunning = false }), one.Docker($"stop {string.Join(' ', one.Names)}")),
            Start(world, one, "start"),
        ],
        (IncidentKind.Recreate, { } one) =>
            [Step(world.With(one with { IsRunning = true }), [one.Remove(), .. one.Run(), .. EndDockersFlows([one])])],
        (IncidentKind.Connect, { IsLabelled: false } one) when CanConnect(world, one) =>
            [Reconnect(world, one with { Networks = [.. one.Networks, Network] }, "connect")],
        (IncidentKind.Disconnect, { IsLabelled: false } one) when one.Networks.Skip(1).Contains(Network) =>
            [Disconnect(world, one)],

        // A twin fails at a port that is taken, or else at its missing program.
        (IncidentKind.FailedStart, { } one) =>
            [Step(world, one.Docker($"run --rm {one.Options()} --entrypoint /missing who") with { MustFail = true })],
        (IncidentKind.PortConflict, { IsRunning: true } one) when RivalOf(world, one) is { } rival =>
            [Step(world with { Rival = rival }, [.. rival.Run()]), Step(world, rival.Remove())],
        _ => [],
    };

    private Step Step(World after, params Line[] lines) => new($"{Kind}", after, lines);

    /// <summary>A sidecar follows its container, or it would stay in the old namespace.</summary>
    private Step Start(World world, Container one, string verb) => Step(
        world.With(one with { IsRunning = true }),
        [.. one.Names.Select(name => one.Docker($"{verb} {name}")), .. EndDockersFlows([one])]);

    /// <summary>
    /// Docker's NAT keeps the UDP flow that a container began before it stopped or left a bridge, so its peer reaches
    /// the old address and whoever has it now. That happens without MeshNet too. The subnets are those of the bridges
    /// and of docker_gwbridge.
    /// </summary>
    public static IEnumerable<Line> EndDockersFlows(IEnumerable<Container> containers) =>
        from one in containers
        where one.HasDockersNat && Topology.PortNumbers.Any(one.CallsPeerFrom)
        group one by one.Host into host
        select new Line(host.Key, "sh -c 'for subnet in 172.29.0.0/16 172.31.224.0/20; do "
            + $"conntrack -D -p udp -s $subnet --dport {Topology.PeerPort} 2>&1 | grep deleted; done'");

    private Step Disconnect(World world, Container one)
    {
        Step step = Reconnect(world, one with { Networks = [.. one.Networks.Except([Network])] }, "disconnect");
        return Network.IsBridge ? step with { Lines = [.. step.Lines, .. EndDockersFlows([one])] } : step;
    }

    /// <summary>A default route that moves costs a few frames: docs/concepts/bridge-differences.md.</summary>
    private Step Reconnect(World world, Container changed, string verb) =>
        Step(world.With(changed), changed.Docker($"network {verb} {Network.Name} {changed.Name}")) with
        {
            Notices = changed.IsRunning && changed.Networks.Any(network => network.Shape == Shape.OneInterface)
                ? [(changed.Host, "spoofed-frames-dropped")]
                : [],
        };

    /// <summary>A prune may have removed a network that nobody uses.</summary>
    private bool CanConnect(World world, Container one) => world.Networks.Except(one.Networks).Contains(Network)
        && (!Network.IsBridge || Network.Host == one.Host);

    private Container? RivalOf(World world, Container holder)
    {
        Mapping? held = holder.Ingress.FirstOrDefault() ?? holder.Published
            .Select(mapping => mapping with { Hosts = [holder.Host] })
            .FirstOrDefault();
        return held is null || Network.IsBridge || !world.Networks.Contains(Network)
            ? null
            : new("rival", Host, [Network]) { Ingress = [held with { Target = WholeHosts.Container.OwnPort }] };
    }

    private World AfterDockerStarts(World world) =>
        new([.. world.Containers.Select(one => one.Host == Host ? one with { IsRunning = one.Restart != "no" } : one)]);

    /// <summary>Before 29, Docker may try a sidecar before its container and give up, also on a bridge.</summary>
    private IEnumerable<Line> StartSidecars(World after) => after.Running
        .Where(one => one.Host == Host && one.HasSidecar)
        .Select(one => one.Docker($"start {one.Sidecar}"));

    private Step RestartDocker(World world)
    {
        World after = AfterDockerStarts(world);
        Line[] restart = [Line.Lab($"stop {Host} dockerd"), Line.Lab($"start {Host} dockerd")];
        IEnumerable<Container> stopped = world.Running.Where(one => one.Host == Host);
        return Step(after, [.. restart, .. StartSidecars(after), .. EndDockersFlows(stopped)]);
    }

    private Step BootAndPrune(World world)
    {
        World after = new([.. AfterDockerStarts(world).Containers.Where(one => one.IsRunning || one.Host != Host)]);
        return Step(after, [
            Line.Lab($"crash {Host}"),
            Line.Lab($"boot {Host}"),
            .. StartSidecars(after),
            new(Host, "docker system prune -f --volumes"),
            .. after.Networks.Where(network => !network.IsBridge).Select(network => network.Await(Host)),
        ]);
    }
}
