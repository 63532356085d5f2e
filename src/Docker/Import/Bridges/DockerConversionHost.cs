using Docker.DotNet.Models;
using MeshNet.Actors.Docker;
using MeshNet.Actors.Docker.Labels;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Docker.Engine;
using MeshNet.Linux.Ingress;
using EngineDescription = MeshNet.Actors.Docker.EngineDescription;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>The real Docker and daemon of this host.</summary>
public sealed class DockerConversionHost(EngineAdapter engine, DaemonClient daemon) : IConversionHost
{
    private const string Exposures = "/meshnet/exposures";

    /// <summary>What Docker uses without <c>default-address-pools</c>.</summary>
    private static readonly string[] s_defaultPools = ["172.16.0.0/12", "192.168.0.0/16"];

    private static readonly CgroupProcesses s_processes = new(new(), TimeProvider.System);

    /// <summary>A stop takes as long as the container's own timeout, and an inspection waits for a start.</summary>
    public static EngineLimits Limits { get; } = new()
    {
        Read = TimeSpan.FromMinutes(1),
        Inspect = TimeSpan.FromMinutes(1),
        Change = TimeSpan.FromMinutes(15),
    };

    public async Task<HostSurvey> SurveyAsync(CancellationToken cancellation)
    {
        EngineDescription description = await engine.DescribeAsync(cancellation);
        ImmutableArray<LocalNetwork> networks = [.. (await engine.ListNetworksAsync(cancellation)).Select(ToNetwork)];
        List<HostContainer> containers = [];
        foreach (EngineContainer row in await engine.ListContainersAsync(cancellation))
        {
            if (await engine.InspectContainerAsync(row.Id, cancellation) is { IsBeingRemoved: false } details)
            {
                containers.Add(ToContainer(details, AttachmentsOf(details, description, networks)));
            }
        }

        IEnumerable<IPNetwork> pools = description.AddressPools.IsEmpty
            ? s_defaultPools.Select(IPNetwork.Parse)
            : description.AddressPools.Select(pool => pool.Base.ToNetwork());
        return new(networks, [.. containers], [.. pools]) { IsPodman = description.IsPodman };
    }

    public async Task<LocalNetwork?> FindNetworkAsync(string name, CancellationToken cancellation) =>
        (await engine.ListNetworksAsync(cancellation)).Where(one => one.Name == name).Select(ToNetwork)
            .FirstOrDefault();

    public Task CreateBridgeAsync(LocalNetwork bridge, CancellationToken cancellation) => engine.CreateNetworkAsync(
        new NetworksCreateParameters
        {
            Name = bridge.Name,
            Driver = bridge.Driver,
            Internal = bridge.Internal,
            Attachable = bridge.Attachable,
            EnableIPv4 = bridge.EnablesIpv4 ? null : false,
            EnableIPv6 = bridge.EnablesIpv6,
            IPAM = new()
            {
                Driver = "default",
                Config = [.. bridge.Pools.Select(one =>
                    EngineRecords.Pool(one.Subnet, one.Gateway, one.Auxiliary, one.Range))],
            },
            Options = bridge.Options,
            Labels = bridge.Labels,
        },
        cancellation);

    public Task RemoveNetworkAsync(string id, CancellationToken cancellation) =>
        engine.RemoveNetworkAsync(id, cancellation);

    public Task StopAsync(string container, CancellationToken cancellation) =>
        engine.StopContainerAsync(container, cancellation);

    public Task StartAsync(string container, CancellationToken cancellation) =>
        engine.StartContainerAsync(container, cancellation);

    public Task ConnectAsync(string container, Attachment settings, CancellationToken cancellation) =>
        engine.ConnectAsync(container, settings.ToConfigured(), cancellation);

    public Task DisconnectAsync(string container, string network, CancellationToken cancellation) =>
        engine.DisconnectAsync(network, container, cancellation);

    public Task<MeshUsage> ReadMeshAsync(CancellationToken cancellation) =>
        daemon.GetAsync("/meshnet/usage", ModelJson.Default.MeshUsage, cancellation);

    public Task CreateMeshNetworkAsync(NetworkRequest network, CancellationToken cancellation) =>
        daemon.PostAsync("/meshnet/networks", network, RequestJson.Default.NetworkRequest, cancellation);

    public Task RemoveMeshNetworkAsync(string name, CancellationToken cancellation) =>
        daemon.DeleteAsync($"/meshnet/networks/{Uri.EscapeDataString(name)}", cancellation);

    public Task ExposeAsync(ExposeRequest exposure, CancellationToken cancellation) => daemon.PostAsync(
        Exposures, exposure, RequestJson.Default.ExposeRequest, ModelJson.Default.ExposeResult, cancellation);

    public Task UnexposeAsync(string network, CancellationToken cancellation) =>
        daemon.DeleteAsync($"{Exposures}/{Uri.EscapeDataString(network)}", cancellation);

    public Task PauseAsync(CancellationToken cancellation) => Task.Delay(TimeSpan.FromMilliseconds(100), cancellation);

    private static LocalNetwork ToNetwork(EngineNetwork network)
    {
        ImmutableArray<EnginePool> pools =
        [
            .. network.Pools.Where(pool => IPNetwork.TryParse(pool.Subnet, out _))
                .Where(pool => network.EnablesIpv6 || !Addressing.IsIpv6(pool.Subnet)),
        ];
        return new(network.Id, network.Name, network.Driver, pools, network.Options, network.Labels)
        {
            Internal = network.Internal,
            Attachable = network.Attachable,
            EnablesIpv4 = !network.EnablesIpv6 || pools.Any(pool => !Addressing.IsIpv6(pool.Subnet)),
            EnablesIpv6 = network.EnablesIpv6,
            IsManaged = network.Scope == "swarm" || network.IpamDriver is not ("" or "default" or "host-local"),
        };
    }

    /// <summary>Only Docker's own file tells a MAC address that the user chose from one that Docker did.</summary>
    private static ImmutableArray<Attachment> AttachmentsOf(
        EngineContainerDetails details, EngineDescription description, ImmutableArray<LocalNetwork> networks)
    {
        string path = ContainerConfigFile.PathOf(description.RootDirectory, details.Id);
        StoredContainer? stored = description.IsPodman ? null : ContainerConfigFile.Read(path);
        if (stored is null && !description.IsPodman && !Directory.Exists($"{description.RootDirectory}/containers"))
        {
            throw new IOException(
                $"Docker's data root {description.RootDirectory} cannot be read: run this as root on Docker's host");
        }

        return
        [
            .. from endpoint in details.Endpoints
               let settings = stored?.Networks.FirstOrDefault(one => one.Name == endpoint.NetworkName)
               let name = networks.FirstOrDefault(one => one.Id == endpoint.NetworkName)?.Name ?? endpoint.NetworkName
               select new Attachment(name, endpoint.NetworkId, [.. settings?.Options ?? []])
               {
                   MacAddress = settings?.MacAddress ?? "",
                   Address = endpoint.Address,
                   Ipv6Address = endpoint.Ipv6Address,
               },
        ];
    }

    private static HostContainer ToContainer(EngineContainerDetails details, ImmutableArray<Attachment> attachments) =>
        new(details.Id, details.Name, attachments, details.Labels.RemoveRange(details.Labels.Keys.Where(IsForeign)))
        {
            Running = details.Running || details.Restarting,
            Paused = details.Paused,
            AutoRemove = details.AutoRemove,
            StartedAt = details.StartedAt,
            NetworkMode = details.NetworkMode,
            Dependencies = details.Dependencies,
            PublishesPorts = details.PublishesAll || !details.Ports.IsEmpty,
            BoundAddresses = BoundAddressesOf(details),
            ConfiguresInterfaces = details.IsNetAdmin || details.ImageName.Contains("pihole", StringComparison.Ordinal),
            PortListUse = PortListUseOf(details),
            MountsDockerSocket = details.MountsDockerSocket,
            KeepsData = details.Running
                ? s_processes.HasLocalDirectory(details.ProcessId, details.WritableMounts)
                : !details.WritableMounts.IsEmpty,
        };

    private static bool IsForeign(string label) => !label.StartsWith("com.docker.compose.", StringComparison.Ordinal)
        && !label.StartsWith("meshnet.", StringComparison.Ordinal);

    private static string PortListUseOf(EngineContainerDetails details) => details switch
    {
        _ when UnlistedPorts.HasRandomPort(details) => "has a random host port",
        _ when UnlistedPorts.LacksTraefikPort(details.Labels) => "has labels for Traefik that name no port",
        { VariableNames: var names } when names.Contains("VIRTUAL_HOST") && !names.Contains("VIRTUAL_PORT") =>
            "has VIRTUAL_HOST without VIRTUAL_PORT",
        _ => "",
    };

    private static ImmutableArray<string> BoundAddressesOf(EngineContainerDetails details)
    {
        ImmutableArray<PublishedPort> published = PublishedPorts.Read(details.Running ? details.Ports : []).Ports;
        try
        {
            return
            [
                .. from same in published.GroupBy(one => one.Protocol)
                   from port in ListeningSockets.Of(details.ProcessId, same.Key).GroupBy(socket => socket.Port)
                   where same.Any(one => one.ContainerPort == port.Key) && !port.Any(ListeningSockets.IsWildcard)
                   from socket in port
                   select $"{socket.Address}",
            ];
        }
        catch (IOException)
        {
            // The container has ended meanwhile.
            return [];
        }
    }
}
