using System.Text.Json;
using System.Text.Json.Nodes;
using Docker.DotNet;
using Docker.DotNet.Models;
using ContainerHealth = Docker.DotNet.Models.Health;
using EngineDescription = MeshNet.Messages.EngineDescription;

namespace MeshNet.Docker.Engine;

/// <summary>Converts Docker's API objects to the actors' records. Go writes nil as null, so any field may be null.</summary>
internal static class EngineRecords
{
    private const string ContainerType = "container";
    private const string NetworkType = "network";

    /// <summary>Until an endpoint has a container, network inspect lists it under this prefix plus its own id.</summary>
    private const string EndpointKeyPrefix = "ep-";

    public static EngineDescription From(SystemInfoResponse info) => new(info.ServerVersion ?? "", info.DockerRootDir ?? "")
    {
        Id = info.ID ?? "",
        Runtimes = Sorted(info.Runtimes?.ToDictionary(runtime => runtime.Key, runtime => runtime.Value?.Path ?? "")),
        AddressPools =
        [
            .. Present(info.DefaultAddressPools)
                .Select(pool => Block.TryParse(AddressText.Subnet(pool.Base ?? ""), out Block whole) ? new AddressPool(whole, (int)pool.Size) : null).OfType<AddressPool>(),
        ],
    };

    /// <summary>Null for an event that no actor handles.</summary>
    public static EngineEvent? From(Message? happened)
    {
        if (happened is null || KindOf(happened.Type, happened.Action ?? "") is not { } kind)
        {
            return null;
        }

        string id = happened.Actor?.ID ?? "";
        ImmutableSortedDictionary<string, string> attributes = Sorted(happened.Actor?.Attributes);
        return happened.Type == NetworkType
            ? new(kind, id, attributes.GetValueOrDefault("type", ""), attributes.GetValueOrDefault("container", ""), happened.TimeNano ?? 0)
            {
                IsOfGateway = attributes.GetValueOrDefault("name") == EngineGateway.NetworkName,
            }
            : new(kind, "", "", id, happened.TimeNano ?? 0)
            {
                Signal = StopSignal.Parse(attributes.GetValueOrDefault("signal", "0")),
                ExitCode = int.TryParse(attributes.GetValueOrDefault("exitCode"), out int code) ? code : 0,
            };
    }

    public static EngineContainer From(ContainerListResponse row) => new(
        row.ID ?? "",
        Present(row.Names).FirstOrDefault(IsOwnName)?[1..] ?? "",
        row.State is "running" or "paused",
        row.HostConfig?.NetworkMode ?? "",
        Sorted(row.Labels),
        [
            .. Present(row.NetworkSettings?.Networks?.Values)
                .Where(endpoint => !string.IsNullOrEmpty(endpoint.EndpointID)).Select(endpoint => endpoint.NetworkID ?? ""),
        ])
    {
        NetworkCount = row.NetworkSettings?.Networks?.Count ?? 0,
        Restarting = row.State is "restarting",
        IsNewOrRemoved = row.State is "created" or "removing" or "dead",
        IsLost = row.Status?.StartsWith($"Exited ({EngineContainer.LostCode})", StringComparison.Ordinal) == true,
        References =
        [
            .. (row.NetworkSettings?.Networks ?? ImmutableDictionary<string, EndpointSettings>.Empty)
                .OrderBy(entry => entry.Key, StringComparer.Ordinal)
                .Select(entry => new EngineReference(entry.Key, entry.Value?.NetworkID ?? "")
                {
                    FixedAddress = entry.Value?.IPAMConfig is { IPv4Address: { Length: > 0 } ipv4 } ? ipv4 : entry.Value?.IPAMConfig?.IPv6Address ?? "",
                }),
        ],
    };

    public static EngineContainerDetails From(ContainerInspectResponse details)
    {
        string name = (details.Name ?? "").TrimStart('/');
        return new(
            details.ID ?? "",
            name,
            (int)(details.State?.Pid ?? 0),
            details.State?.Paused == true ? EndpointHealth.Paused : HealthOf(details.State?.Health),
            NameOf(details.HostConfig?.RestartPolicy?.Name),
            details.State?.Error ?? "",
            details.ResolvConfPath ?? "",
            Sorted(details.Config?.Labels),
            [.. Ports(details.HostConfig?.PortBindings)],
            [
                .. (details.NetworkSettings?.Networks ?? ImmutableDictionary<string, EndpointSettings>.Empty)
                    .Where(entry => entry.Value is not null).Select(entry => From(entry.Key, entry.Value, name)),
            ])
        {
            Paused = details.State?.Paused == true,
            Restarting = details.State?.Restarting == true,
            RestartCount = details.RestartCount,
            IsBeingRemoved = details.State?.Status is "removing" or "dead",
            AutoRemove = details.HostConfig?.AutoRemove == true,
            StartedAt = details.State?.StartedAt ?? "",
            ImageName = details.Config?.Image ?? "",
            MountsDockerSocket = Present(details.Mounts).Any(one => Path.GetFileName(one.Source) == "docker.sock"),
            NeverRan = details.State?.Status == "created",
            ListedPorts = [.. Ports(details.NetworkSettings?.Ports)],
            StopSignal = StopSignal.Parse(details.Config?.StopSignal ?? ""),
            ExposedPorts = [.. Present(details.Config?.ExposedPorts?.Keys)],
            PublishesAll = details.HostConfig?.PublishAllPorts == true,
            ListsPorts = details.NetworkSettings?.Ports?.Count > 0,
            SandboxPath = details.NetworkSettings?.SandboxKey ?? "",
            Runtime = details.HostConfig?.Runtime ?? "",
            NetworkMode = details.HostConfig?.NetworkMode ?? "",
            Dependencies = [.. DependenciesOf(details.HostConfig)],
            ImageId = details.Image ?? "",
            Hostname = details.Config?.Hostname ?? "",
            Domainname = details.Config?.Domainname ?? "",
            VariableNames = [.. Present(details.Config?.Env).Select(variable => variable.Split('=')[0])],
            IsIpv6Off = details.HostConfig?.Sysctls?.Contains(new("net.ipv6.conf.all.disable_ipv6", "1")) == true,
            IsNetAdmin = details.HostConfig?.Privileged == true || Present(details.HostConfig?.CapAdd)
                .Any(name => name.ToUpperInvariant() is "NET_ADMIN" or "CAP_NET_ADMIN" or "ALL"),
            WritableMounts =
            [
                .. from mount in Present(details.Mounts)
                   where mount.RW
                   orderby mount.Type != "volume", mount.Destination
                   select new EngineMount(mount.Source ?? "", mount.Destination ?? ""),
            ],
            DnsServers = [.. Present(details.HostConfig?.DNS).Select(text => IPAddress.TryParse(text, out IPAddress? server) ? server : null).OfType<IPAddress>()],
        };
    }

    public static EngineNetwork From(NetworkResponse network)
    {
        IPAMConfig[] pools = Present(network.IPAM?.Config).ToArray();
        return new(
            network.ID ?? "",
            network.Name ?? "",
            network.Driver ?? "",
            network.IPAM?.Driver ?? "",
            network.Internal,
            [.. pools.Select(pool => AddressText.Subnet(pool.Subnet ?? ""))],
            [.. pools.Select(pool => WithoutPrefix(pool.Gateway))],
            Sorted(network.IPAM?.Options),
            Sorted(network.Options),
            Sorted(network.Labels),
            [
                .. (network.Containers ?? ImmutableDictionary<string, EndpointResource>.Empty)
                    .Where(entry => entry.Value is not null).OrderBy(entry => entry.Key, StringComparer.Ordinal)
                    .Select(entry => From(entry.Key, entry.Value)),
            ])
        {
            Attachable = network.Attachable,
            EnablesIpv6 = network.EnableIPv6,
            Auxiliary =
            [
                .. pools.SelectMany(pool => Sorted(pool.AuxAddress)).Select(entry => KeyValuePair.Create(entry.Key, WithoutPrefix(entry.Value))),
            ],
            Range = pools.Select(pool => AddressText.Subnet(pool.IPRange ?? "")).FirstOrDefault(range => range.Length > 0) ?? "",
            Pools = [.. pools.Select(From)],
            Scope = network.Scope ?? "",
            Ingress = network.Ingress,
        };
    }

    public static NetworksCreateParameters Creation(EngineNetworkSpec network) => new()
    {
        Name = network.Name,
        Driver = EngineNames.Driver,
        Internal = network.Internal,
        Attachable = network.Attachable,
        // Engines before 28 do not know the field, so it is sent only where it is needed.
        EnableIPv4 = network.LeavesOutIpv4 ? false : null,
        EnableIPv6 = network.EnablesIpv6,
        IPAM = new()
        {
            Driver = EngineNames.Driver,
            Config = [.. PoolsOf(network)],
        },
        Options = network.Options,
        Labels = network.Labels,
    };

    private static IEnumerable<IPAMConfig> PoolsOf(EngineNetworkSpec network)
    {
        if (network.Subnet.Length > 0)
        {
            yield return Pool(network.Subnet, network.Gateway, network.Auxiliary, network.Range);
        }

        foreach (EnginePool further in network.Further)
        {
            yield return Pool(further.Subnet, further.Gateway, further.Auxiliary, further.Range);
        }

        if (network.Ipv6Subnet.Length > 0)
        {
            yield return Pool(network.Ipv6Subnet, network.Ipv6Gateway, ImmutableSortedDictionary<string, string>.Empty);
        }
    }

    private static EnginePool From(IPAMConfig pool) => new(
        AddressText.Subnet(pool.Subnet ?? ""),
        WithoutPrefix(pool.Gateway),
        AddressText.Subnet(pool.IPRange ?? ""),
        Sorted(pool.AuxAddress?.ToDictionary(entry => entry.Key, entry => WithoutPrefix(entry.Value))));

    public static IPAMConfig Pool(
        string subnet, string gateway, ImmutableSortedDictionary<string, string> auxiliary, string range = "")
    {
        IPAMConfig pool = new() { Subnet = subnet, AuxAddress = new Dictionary<string, string>(auxiliary) };
        if (gateway.Length > 0)
        {
            pool.Gateway = gateway;
        }

        if (range.Length > 0)
        {
            pool.IPRange = range;
        }

        return pool;
    }

    /// <summary>Extracts the engine's error message from the raw response body that the library keeps.</summary>
    public static string ErrorMessageOf(DockerApiException refusal)
    {
        string body = refusal.ResponseBody?.Trim() ?? "";
        try
        {
            if (body.Length != 0 && JsonNode.Parse(body) is JsonObject error
                && error["message"] is JsonValue message && message.TryGetValue(out string? text) && text.Length != 0)
            {
                return text;
            }
        }
        catch (JsonException)
        {
            // A proxy in front of dockerd may answer in plain text, which is then the message.
            return body;
        }
        return $"the engine answered {(int)refusal.StatusCode} {refusal.StatusCode} without a reason";
    }

    public static IEnumerable<T> Present<T>(IEnumerable<T>? items)
        where T : class => items?.Where(item => item is not null) ?? [];

    private static EngineEventKind? KindOf(string type, string action) => (type, action) switch
    {
        (NetworkType, "create") => EngineEventKind.NetworkCreated,
        (NetworkType, "destroy") => EngineEventKind.NetworkDestroyed,
        (NetworkType, "connect") => EngineEventKind.NetworkConnected,
        (NetworkType, "disconnect") => EngineEventKind.NetworkDisconnected,
        (ContainerType, "create") => EngineEventKind.ContainerCreated,
        (ContainerType, "init") => EngineEventKind.ContainerPrepared,
        (ContainerType, "start") => EngineEventKind.ContainerStarted,
        (ContainerType, "kill") => EngineEventKind.ContainerSignalled,
        (ContainerType, "die") => EngineEventKind.ContainerDied,
        (ContainerType, "stop") => EngineEventKind.ContainerStopped,
        // Podman sends "remove".
        (ContainerType, "destroy" or "remove") => EngineEventKind.ContainerDestroyed,
        (ContainerType, "rename") => EngineEventKind.ContainerRenamed,
        (ContainerType, "pause" or "unpause") => EngineEventKind.ContainerHealthChanged,
        // Docker adds the new status.
        (ContainerType, _) when action.StartsWith("health_status", StringComparison.Ordinal) => EngineEventKind.ContainerHealthChanged,
        _ => null,
    };

    /// <summary>Those whose namespaces it shares, and the targets of legacy links such as <c>/db:/web/db</c>.</summary>
    private static IEnumerable<string> DependenciesOf(HostConfig? host)
    {
        const string Prefix = "container:";
        return new[] { host?.NetworkMode, host?.PidMode, host?.IpcMode }.OfType<string>()
            .Where(mode => mode.StartsWith(Prefix, StringComparison.Ordinal))
            .Select(mode => mode[Prefix.Length..])
            .Concat(Present(host?.Links).Select(link => link.Split(':')[0]))
            .Select(name => name.TrimStart('/'));
    }

    /// <summary>A second slash marks a legacy link's name.</summary>
    private static bool IsOwnName(string name) => name.LastIndexOf('/') == 0;

    private static EngineEndpoint From(string networkName, EndpointSettings endpoint, string containerName) => new(
        endpoint.NetworkID ?? "",
        endpoint.EndpointID ?? "",
        [
            .. Present(endpoint.Aliases).Concat(Present(endpoint.DNSNames))
                .Where(name => name != containerName).Distinct(StringComparer.OrdinalIgnoreCase),
        ])
    {
        NetworkName = networkName,
        Links =
        [
            .. Present(endpoint.Links).Select(link => link.TrimStart('/').Split(':')).Where(parts => parts[0].Length > 0)
                .Select(parts => new NameLink(parts[^1], parts[0])),
        ],
        Address = endpoint.IPAddress ?? "",
        Ipv6Address = endpoint.GlobalIPv6Address ?? "",
        RequestedAddress = endpoint.IPAMConfig?.IPv4Address ?? "",
        Priority = endpoint.GwPriority,
    };

    private static EngineAttachment From(string key, EndpointResource attachment) => new(
        attachment.EndpointID ?? "",
        key.StartsWith(EndpointKeyPrefix, StringComparison.Ordinal) ? "" : key,
        attachment.Name ?? "",
        WithoutPrefix(attachment.IPv4Address));

    private static EndpointHealth HealthOf(ContainerHealth? health) => health?.Status switch
    {
        "starting" => EndpointHealth.Starting,
        "healthy" => EndpointHealth.Healthy,
        "unhealthy" => EndpointHealth.Unhealthy,
        _ => EndpointHealth.None,
    };

    private static string NameOf(RestartPolicyKind? policy) => policy switch
    {
        RestartPolicyKind.No => "no",
        RestartPolicyKind.Always => "always",
        RestartPolicyKind.OnFailure => "on-failure",
        RestartPolicyKind.UnlessStopped => "unless-stopped",
        _ => "",
    };

    public static IEnumerable<EnginePort> Ports(IDictionary<string, IList<PortBinding>>? bindings) =>
        from port in (bindings ?? ImmutableDictionary<string, IList<PortBinding>>.Empty).OrderBy(entry => entry.Key, StringComparer.Ordinal)
        from binding in Present(port.Value)
        select new EnginePort(port.Key, binding.HostIP ?? "", binding.HostPort ?? "");

    /// <summary>Some engine versions print an address with its prefix length where others do not.</summary>
    private static string WithoutPrefix(string? address) => (address ?? "").Split('/')[0];

    public static ImmutableSortedDictionary<string, string> Sorted(IDictionary<string, string>? values) =>
        (values ?? ImmutableDictionary<string, string>.Empty)
            .Where(entry => entry.Value is not null).ToImmutableSortedDictionary(StringComparer.Ordinal);
}
