using System.Text.Json.Serialization;
using MeshNet.Protocol.Endpoints;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>This host's Docker networks and containers at one moment.</summary>
/// <param name="AddressPools">Where Docker takes the subnets of new bridges from.</param>
public sealed record HostSurvey(
    ImmutableArray<LocalNetwork> Networks,
    ImmutableArray<HostContainer> Containers,
    ImmutableArray<IPNetwork> AddressPools)
{
    public bool IsPodman { get; init; }

    /// <summary>This Docker drops a chosen MAC address when it reconnects a container.</summary>
    public bool ForgetsMacAddresses { get; init; }

    /// <summary>Docker's database, if it can get a <see cref="HalfRemovedBridge"/>; otherwise empty.</summary>
    public string FragileStore { get; init; } = "";

    /// <summary>The host's own TCP servers.</summary>
    public ImmutableArray<IPEndPoint> Servers { get; init; } = [];

    public LocalNetwork? Network(string name) => Networks.FirstOrDefault(network => network.Name == name);

    /// <summary>Whether Docker, which does not know the mesh's subnets, could give this one to a new bridge.</summary>
    public bool MayReuse(EnginePool pool) =>
        AddressPools.Any(docker => Addressing.Overlap(docker, IPNetwork.Parse(pool.Subnet)));

    public HostContainer? Container(string id) => Containers.FirstOrDefault(container => container.Id == id);

    /// <summary>The network's containers, and the running ones that must restart with one of those.</summary>
    public ImmutableArray<HostContainer> UsersOf(string network)
    {
        List<HostContainer> users = [.. Containers.Where(container => container.On(network) is not null)];
        for (int next = 0; next < users.Count; next++)
        {
            HostContainer owner = users[next];
            users.AddRange([.. Containers.Where(other => other.Running && other.Needs(owner)).Except(users)]);
        }

        return [.. users.OrderBy(container => container.Name, StringComparer.Ordinal)];
    }
}

/// <summary>A Docker network, with all that is needed to create it again. Conversion records store it.</summary>
/// <param name="Pools">Its IPv4 and IPv6 subnets.</param>
public sealed record LocalNetwork(
    string Id,
    string Name,
    string Driver,
    ImmutableArray<EnginePool> Pools,
    ImmutableSortedDictionary<string, string> Options,
    ImmutableSortedDictionary<string, string> Labels)
{
    public const string BridgeDriver = "bridge";

    public bool Internal { get; init; }

    public bool Attachable { get; init; }

    public bool EnablesIpv4 { get; init; } = true;

    public bool EnablesIpv6 { get; init; }

    /// <summary>A plugin or Swarm assigns its addresses, so a bridge with the same settings would be another.</summary>
    public bool IsManaged { get; init; }

    /// <summary>Compose has created it, but its project's files now declare it external.</summary>
    public bool IsExternal { get; init; }

    [JsonIgnore]
    public bool IsMesh => Driver == EngineNames.Driver;

    /// <summary>The Compose project whose file defines it; null if none does.</summary>
    [JsonIgnore]
    public string? Project => IsExternal ? null : Labels.GetValueOrDefault(ComposeNames.ProjectLabel);

    /// <summary>How the mesh names it, and any host's network like it, among the users of subnets.</summary>
    [JsonIgnore]
    public string Holder => TakenSubnet.HolderOf(Name, Driver);

    [JsonIgnore]
    public IEnumerable<IPNetwork> Subnets => Pools.Select(pool => IPNetwork.Parse(pool.Subnet));
}

/// <summary>A container, running or not. Conversion records store it, so it holds nothing secret.</summary>
/// <param name="Labels">Only Compose's and MeshNet's.</param>
public sealed record HostContainer(
    string Id, string Name, ImmutableArray<Attachment> Attachments, ImmutableSortedDictionary<string, string> Labels)
{
    /// <summary>Also while Docker is about to restart it.</summary>
    public bool Running { get; init; }

    /// <summary>Its process has ended, and Docker is about to start it again.</summary>
    public bool Restarting { get; init; }

    public bool Paused { get; init; }

    public EndpointHealth Health { get; init; }

    /// <summary>It has <c>--rm</c>, so a stop removes it.</summary>
    public bool AutoRemove { get; init; }

    /// <summary>In Docker's notation, which sorts by time.</summary>
    public string StartedAt { get; init; } = "";

    public string NetworkMode { get; init; } = "";

    /// <summary>The names or ids of the containers that must run before it can start.</summary>
    public ImmutableArray<string> Dependencies { get; init; } = [];

    public bool PublishesPorts { get; init; }

    /// <summary>The host's ports that lead to it at the moment.</summary>
    public ImmutableArray<HostPort> Ports { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>
    /// The addresses in Docker's subnets that its settings name, with port 0 where they name none, and the gateways
    /// that it has connections to.
    /// </summary>
    [JsonIgnore]
    public ImmutableArray<IPEndPoint> Contacts { get; init => field = value.IsDefault ? [] : value; } = [];

    /// <summary>The addresses of servers behind a published port that do not listen at 0.0.0.0.</summary>
    public ImmutableArray<string> BoundAddresses { get; init; } = [];

    /// <summary>It may have routes, firewall rules or sockets that name eth0, as VPN servers and Pi-hole do.</summary>
    public bool ConfiguresInterfaces { get; init; }

    /// <summary>
    /// Why a tool would look for its ports in Docker's list, as a phrase; empty if nothing suggests so.
    /// </summary>
    public string PortListUse { get; init; } = "";

    public bool MountsDockerSocket { get; init; }

    /// <summary>It has a local volume that it can write to.</summary>
    public bool KeepsData { get; init; }

    [JsonIgnore]
    public string? Project => Labels.GetValueOrDefault(ComposeNames.ProjectLabel);

    public Attachment? On(string network) => Attachments.FirstOrDefault(attachment => attachment.Network == network);

    /// <summary>It must restart when the other does.</summary>
    public bool Needs(HostContainer other) => DependencyOn(other) is [_, _, "true"] || Dependencies.Any(reference =>
        reference == other.Name || other.Id.StartsWith(reference, StringComparison.Ordinal));

    /// <summary>It starts after the other, and stops before it.</summary>
    public bool Follows(HostContainer other) => Needs(other) || DependencyOn(other) is not null;

    public bool AwaitsHealthOf(HostContainer other) => DependencyOn(other) is [_, "service_healthy", ..];

    /// <summary>An entry of <c>depends_on</c>: the service, the condition, and whether both restart together.</summary>
    private string[]? DependencyOn(HostContainer other) => Project is null || Project != other.Project
        ? null
        : Labels.GetValueOrDefault("com.docker.compose.depends_on", "").Split(',').Select(entry => entry.Split(':'))
            .FirstOrDefault(parts => parts[0] == other.Labels.GetValueOrDefault(ComposeNames.ServiceLabel));
}

/// <summary>A published port.</summary>
/// <param name="Target">The container's port, such as <c>80/tcp</c>.</param>
/// <param name="Address">Empty for all of the host's.</param>
/// <param name="IsRandom">Docker chooses the number anew at each start.</param>
public sealed record HostPort(string Target, string Address, string Number, bool IsRandom);

/// <summary>A container's settings on one network.</summary>
/// <param name="NetworkId">Empty until it first starts on that network, which Docker then finds by name.</param>
/// <param name="Options">The flags of <c>docker network connect</c>, such as <c>--alias=db</c>.</param>
public sealed record Attachment(string Network, string NetworkId, ImmutableArray<string> Options)
{
    private const string IpFlag = "--ip=";

    /// <summary>Empty unless the user chose one.</summary>
    public string MacAddress { get; init; } = "";

    /// <summary>Its IPv4 address; empty while it does not run.</summary>
    public string Address { get; init; } = "";

    public string Ipv6Address { get; init; } = "";

    [JsonIgnore]
    public string FixedAddress => ValuesOf("--ip").FirstOrDefault("");

    [JsonIgnore]
    public string FixedIpv6Address => ValuesOf("--ip6").FirstOrDefault("");

    [JsonIgnore]
    public IEnumerable<string> FixedAddresses => ValuesOf("--ip").Concat(ValuesOf("--ip6"));

    [JsonIgnore]
    public IEnumerable<string> OptionsWithoutAddress =>
        Options.Where(option => !option.StartsWith(IpFlag, StringComparison.Ordinal));

    public IEnumerable<string> ValuesOf(string flag) => ToConfigured().ValuesOf(flag);

    /// <param name="address">Empty for an automatic one.</param>
    public Attachment WithFixedAddress(string address) => this with
    {
        Options = address.Length == 0 ? [.. OptionsWithoutAddress] : [.. OptionsWithoutAddress, IpFlag + address],
    };

    public ConfiguredNetwork ToConfigured() => new(Network, [.. Options]) { MacAddress = MacAddress };
}
