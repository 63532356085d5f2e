namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>A drawn container. It serves TCP and UDP at <see cref="OwnPort"/> and at the hosts' port numbers.</summary>
internal sealed record Container(string Name, int Host, Network[] Networks)
{
    public const int OwnPort = 80;
    public const int SidecarPort = 81;

    public bool IsRunning { get; init; } = true;

    public bool IsLabelled { get; init; }

    public string Restart { get; init; } = "no";

    /// <summary>A second container shares its network namespace, and serves at <see cref="SidecarPort"/>.</summary>
    public bool HasSidecar { get; init; }

    /// <summary>On its first network, or on all if it is labelled.</summary>
    public string? Alias { get; init; }

    public Mapping[] Published { get; init; } = [];

    public Mapping[] Ingress { get; init; } = [];

    public AllowRule[] Allowed { get; init; } = [];

    public string? Egress { get; init; }

    /// <summary>Its image has labels for ports, a service and a network, which must open nothing.</summary>
    public bool HasLooseImage { get; init; }

    /// <summary>Compose has built its image for the shop's database, and has written those labels into it.</summary>
    public bool HasBuiltImage { get; init; }

    /// <summary>Its Compose project. Its service is its alias, or else its name.</summary>
    public string? Project { get; init; }

    public string Sidecar => $"{Name}-sidecar";

    public string[] Names => HasSidecar ? [Name, Sidecar] : [Name];

    /// <summary>Docker's own NAT and proxy serve its published ports, on a bridge or on docker_gwbridge.</summary>
    public bool HasDockersNat => !IsLabelled && Networks.Any(network => network.Shape != Shape.OneInterface);

    /// <summary>Docker 20.10 cannot import an image with a stop signal.</summary>
    private string Lifetime => $"--restart {Restart} --stop-signal KILL";

    /// <summary>From a UDP port that is published under its own number, the server calls its peer first.</summary>
    public bool CallsPeerFrom(int port) => Published.Contains(new(new(port, "udp"), port));

    public string ServerAt(int port) => port == SidecarPort ? Sidecar : Name;

    public bool HasAlias(string alias, Network network) =>
        Alias == alias && (IsLabelled ? Networks.Contains(network) : Networks[0] == network);

    public IEnumerable<Line> Run()
    {
        Network[] further = IsLabelled ? [] : Networks[1..];
        string verb = further.Length == 0 ? "run -d" : "create";
        string image = HasLooseImage ? "-l meshnet.trust-image=false loose" : HasBuiltImage ? "built" : "who";
        yield return Docker(
            $"{verb} --name {Name} {Lifetime} -v /data {Options()} {image} {Name} {Listeners()}");
        foreach (Network network in further)
        {
            yield return Docker($"network connect {network.Name} {Name}");
        }

        if (further.Length > 0)
        {
            yield return Docker($"start {Name}");
        }

        if (HasSidecar)
        {
            string options = $"{Lifetime} --network container:{Name}";
            yield return Docker($"run -d --name {Sidecar} {options} who {Sidecar} {SidecarPort}");
        }
    }

    public Line Remove() => Docker($"rm -fv {string.Join(' ', Names)}");

    public Line Docker(string arguments) => new(Host, $"docker {arguments}");

    /// <summary>The options of <c>docker run</c> that concern networks.</summary>
    public string Options()
    {
        string[] aliases = Alias is null ? [] : [Alias];
        string[] attachment = IsLabelled
            ? [
                "--network none",
                .. Label("network", Networks.Select(network => network.Name)),
                .. Label("alias", aliases),
                .. Label("publish", Published),
            ]
            : [
                $"--network {Networks[0].Name}",
                .. aliases.Select(alias => $"--network-alias {alias}"),
                .. Published.Select(mapping => $"-p {mapping}"),
            ];
        string[] options =
        [
            .. attachment,
            .. Label("ingress", Ingress),
            .. Label("allow", Allowed),
            .. Label("egress", Egress is null ? [] : [Egress]),
            .. Project is null ? [] : new[] { Compose("project", Project), Compose("service", Alias ?? Name) },
        ];
        return string.Join(' ', options);
    }

    private static string Compose(string name, string value) => $"-l com.docker.compose.{name}={value}";

    private static string[] Label(string name, IEnumerable<object> entries) =>
        string.Join(',', entries) is { Length: > 0 } value ? [$"-l 'meshnet.{name}={value}'"] : [];

    private string Listeners()
    {
        string peer = $"{(Topology.IsAtHome(Host) ? Topology.Router : Topology.Internet)},{Topology.PeerPort}";
        return string.Join(' ', Topology.PortNumbers.Prepend(OwnPort).Select(
            number => CallsPeerFrom(number) ? $"{number},{peer}" : $"{number}"));
    }
}

/// <param name="Hosts">Where an ingress port opens; null for all members.</param>
internal sealed record Mapping(Port Port, int Target, int[]? Hosts = null)
{
    public bool OpensOn(int host) => (Hosts ?? Topology.Members).Contains(host);

    /// <summary>A label at home that names no host leaves out the rented one: docs/guides/ingress.md.</summary>
    public bool OpensOn(int host, Container container) =>
        OpensOn(host) && (Hosts is not null || Topology.IsAtHome(host) || !Topology.IsAtHome(container.Host));

    public override string ToString() => $"{Port.Number}:{Target}/{Port.Protocol}"
        + (Hosts is null ? "" : $"@{string.Join('+', Hosts.Select(Topology.NameOf))}");
}

/// <summary>One rule of <c>meshnet.allow</c>. A part that is null matches everything.</summary>
internal sealed record AllowRule(string? Sender, Port? Port)
{
    /// <summary>Nothing listens at port 79. The port after the comma must be the sender's too.</summary>
    public override string ToString() => (Sender, Port) switch
    {
        (null, _) => $"{Port}",
        (_, { } port) => $"from:{Sender} {port.Protocol}/79,{port.Number}",
        _ => $"from:{Sender}",
    };
}
