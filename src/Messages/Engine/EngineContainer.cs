namespace MeshNet.Messages;

/// <summary>One row of the engine's container list.</summary>
/// <param name="Id">64 hexadecimal digits.</param>
/// <param name="Name">Without a slash.</param>
/// <param name="Running">Its process exists, paused or not.</param>
/// <param name="NetworkMode"><c>none</c>, <c>host</c>, <c>default</c>, a network's name or id, or <c>container:ID</c>.</param>
/// <param name="Networks">The engine's ids of the networks that it has endpoints on.</param>
public sealed record EngineContainer(
    string Id,
    string Name,
    bool Running,
    string NetworkMode,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableArray<string> Networks)
{
    /// <summary>The exit code that Docker gives a container which it finds dead at its own start.</summary>
    public const int LostCode = 255;

    /// <summary>It has ended with <see cref="LostCode"/>, as in a power cut.</summary>
    public bool IsLost { get; init; }

    /// <summary>The number of networks that it is on, or will be once it runs.</summary>
    public int NetworkCount { get; init; }

    /// <summary>Its process has ended, and the engine is about to start it again.</summary>
    public bool Restarting { get; init; }

    /// <summary>It has never run, or is being removed, so no restart policy applies to it.</summary>
    public bool IsNewOrRemoved { get; init; }

    /// <summary>It was read from Docker's files, because Docker does not answer yet.</summary>
    public bool IsFromFile { get; init; }

    /// <summary>Its configured networks, whether it runs or not.</summary>
    public ImmutableArray<EngineReference> References { get; init; } = [];
}

/// <summary>A container's reference to a network.</summary>
/// <param name="NetworkName">The network's name when the container was connected.</param>
/// <param name="NetworkId">Docker's id of the network, which the next start uses; empty before the first start.</param>
public sealed record EngineReference(string NetworkName, string NetworkId)
{
    /// <summary>What <c>--ip</c> asks for, or without it <c>--ip6</c>; empty for neither.</summary>
    public string FixedAddress { get; init; } = "";
}

/// <summary>The result of inspecting one container.</summary>
/// <param name="Id">64 hexadecimal digits.</param>
/// <param name="Name">Without a slash.</param>
/// <param name="ProcessId">Its init process in the daemon's PID namespace; 0 when it does not run.</param>
/// <param name="RestartPolicy"><c>no</c> or empty, <c>always</c>, <c>unless-stopped</c>, <c>on-failure</c>.</param>
/// <param name="StartError">Docker's error from the last start; empty if that succeeded.</param>
/// <param name="ResolverFile">The file on the host that is its /etc/resolv.conf; empty before the first start.</param>
/// <param name="Ports">What <c>-p</c> asked for.</param>
public sealed record EngineContainerDetails(
    string Id,
    string Name,
    int ProcessId,
    EndpointHealth Health,
    string RestartPolicy,
    string StartError,
    string ResolverFile,
    ImmutableSortedDictionary<string, string> Labels,
    ImmutableArray<EnginePort> Ports,
    ImmutableArray<EngineEndpoint> Endpoints)
{
    public bool Running => ProcessId != 0;

    /// <summary>Its processes are frozen, but its network stack still responds.</summary>
    public bool Paused { get; init; }

    /// <inheritdoc cref="EngineContainer.Restarting"/>
    public bool Restarting { get; init; }

    /// <summary>How often its restart policy has applied since a user or dockerd's start has started it.</summary>
    public long RestartCount { get; init; }

    public bool IsBeingRemoved { get; init; }

    /// <summary>It has <c>--rm</c>.</summary>
    public bool AutoRemove { get; init; }

    /// <summary>The time of its last start, in RFC 3339.</summary>
    public string StartedAt { get; init; } = "";

    /// <summary>The image as the user named it.</summary>
    public string ImageName { get; init; } = "";

    public bool MountsDockerSocket { get; init; }

    /// <summary>Its first start failed and the caller got the error, so Docker's restart policy does not apply yet.</summary>
    public bool NeverRan { get; init; }

    /// <summary>The ports that the engine itself has published, as <c>docker port</c> shows them.</summary>
    public ValueArray<EnginePort> ListedPorts { get; init; } = [];

    public int StopSignal { get; init; }

    /// <summary>In the engine's notation: <c>80/tcp</c>.</summary>
    public ImmutableArray<string> ExposedPorts { get; init; } = [];

    /// <summary>It has <c>-P</c>.</summary>
    public bool PublishesAll { get; init; }

    /// <summary>Docker shows ports for it, as in <c>docker ps</c>.</summary>
    public bool ListsPorts { get; init; }

    /// <summary>The path of its network namespace while it runs; empty if the engine does not report it.</summary>
    public string SandboxPath { get; init; } = "";

    /// <summary>The name of its OCI runtime, as <c>--runtime</c> takes it.</summary>
    public string Runtime { get; init; } = "";

    /// <summary>As in <see cref="EngineContainer.NetworkMode"/>.</summary>
    public string NetworkMode { get; init; } = "";

    /// <summary>The names or ids of the containers that must run before it can start.</summary>
    public ImmutableArray<string> Dependencies { get; init; } = [];

    public string ImageId { get; init; } = "";

    public string Hostname { get; init; } = "";

    public string Domainname { get; init; } = "";

    /// <summary>The names of its environment variables. Their values may be secrets, and are not kept.</summary>
    public ImmutableArray<string> VariableNames { get; init; } = [];

    /// <summary><c>--sysctl</c> turns IPv6 off on all of its interfaces.</summary>
    public bool IsIpv6Off { get; init; }

    /// <summary>It has the capability <c>NET_ADMIN</c>, or is privileged.</summary>
    public bool IsNetAdmin { get; init; }

    /// <summary>Its writable volumes, and then its writable bind mounts.</summary>
    public ImmutableArray<EngineMount> WritableMounts { get; init; } = [];

    /// <summary>What <c>--dns</c> asked for.</summary>
    public ImmutableArray<IPAddress> DnsServers { get; init; } = [];
}

/// <param name="Source">The path on the host.</param>
/// <param name="Destination">The path in the container.</param>
public sealed record EngineMount(string Source, string Destination);

/// <summary>An endpoint as container inspect reports it.</summary>
/// <param name="NetworkId">The engine's id of the network.</param>
/// <param name="EndpointId">64 hexadecimal digits; empty while the container does not run.</param>
/// <param name="Aliases">The other names that Docker would resolve to it, in Docker's order.</param>
public sealed record EngineEndpoint(string NetworkId, string EndpointId, ImmutableArray<string> Aliases)
{
    /// <summary>The network's name when the container was connected.</summary>
    public string NetworkName { get; init; } = "";

    /// <summary>What <c>--link</c> asked for.</summary>
    public ImmutableArray<NameLink> Links { get; init; } = [];

    /// <summary>Its IPv4 address; empty while the container does not run.</summary>
    public string Address { get; init; } = "";

    public string Ipv6Address { get; init; } = "";

    /// <summary>What <c>--ip</c> asked for; empty without one.</summary>
    public string RequestedAddress { get; init; } = "";

    /// <summary><c>gw-priority</c>, which also decides the order in which names are looked up.</summary>
    public long Priority { get; init; }
}

/// <summary>One <c>-p</c> in the engine's notation.</summary>
/// <param name="ContainerPort"><c>80/tcp</c>.</param>
/// <param name="HostAddress">Empty: every address of the host.</param>
/// <param name="HostPort">A port, a range <c>8000-8010</c>, or empty for any free one.</param>
public sealed record EnginePort(string ContainerPort, string HostAddress, string HostPort)
{
    /// <summary>The host port is chosen at each start.</summary>
    public bool IsRandom => HostPort is "" or "0" || HostPort.Contains('-');
}
