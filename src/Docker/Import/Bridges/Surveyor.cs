using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Docker.DotNet.Models;
using MeshNet.Actors.GatewayBridge;
using MeshNet.Contracts;
using MeshNet.Contracts.Client;
using MeshNet.Docker.Engine;
using MeshNet.Linux.Ingress;
using MeshNet.Protocol.Containers;
using EngineDescription = MeshNet.Messages.EngineDescription;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>Takes one <see cref="HostSurvey"/>.</summary>
internal sealed partial class Surveyor(EngineAdapter engine, DaemonClient daemon)
{
    private static readonly CgroupProcesses s_processes = new(new(), TimeProvider.System);

    private ImmutableArray<PublishedRow>? _published;

    public async Task<HostSurvey> SurveyAsync(CancellationToken cancellation)
    {
        EngineDescription description = await engine.DescribeAsync(cancellation);
        ImmutableArray<LocalNetwork> networks = [.. (await engine.ListNetworksAsync(cancellation)).Select(ToNetwork)];
        List<HostContainer> containers = [];
        foreach (EngineContainer row in await engine.ListContainersAsync(cancellation))
        {
            if (await engine.InspectWholeAsync(row.Id, cancellation) is { } whole
                && EngineRecords.From(whole) is { IsBeingRemoved: false } details)
            {
                containers.Add(ToContainer(details, AttachmentsOf(details, description, networks)) with
                {
                    Ports = await PortsOfAsync(details, cancellation),
                    Contacts = [.. NamedBy(whole, networks).Union(GatewaysCalledBy(details, networks))],
                });
            }
        }

        return new(
            [.. networks.Select(one => one with { IsExternal = ComposeFile.DeclaresExternal(one, containers) })],
            [.. containers],
            [.. description.BridgePools.Select(pool => pool.ToNetwork()), Ipv6PoolOf(description)])
        {
            IsPodman = description.IsPodman,
            ForgetsMacAddresses = description.Version.Split('.')
                is ["25" or "26" or "27" or "28", ..] or ["29", "0" or "1" or "2", ..],
            FragileStore = HalfRemovedBridge.StoreIfPossible(description),
            Servers = ListeningSockets.Of(Environment.ProcessId, "tcp"),
        };
    }

    public static LocalNetwork ToNetwork(EngineNetwork network)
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

    /// <summary>Docker 27 and later derive a unique local prefix for new bridges from their own id.</summary>
    private static IPNetwork Ipv6PoolOf(EngineDescription description)
    {
        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes(description.Id));
        return new(new([0xfd, .. hash[3..8], .. new byte[10]]), 48);
    }

    /// <summary>Docker lists no ports of a single-interface network, which the daemon publishes.</summary>
    private async Task<ImmutableArray<HostPort>> PortsOfAsync(
        EngineContainerDetails details, CancellationToken cancellation)
    {
        IEnumerable<EnginePort> open = details.ListedPorts;
        if (details is { Running: true, ListedPorts.IsEmpty: true } && (details.PublishesAll || !details.Ports.IsEmpty))
        {
            _published ??= await ReadPublishedAsync(cancellation);
            open = from row in _published.Value
                   where row.Container == details.Name
                   let host = IPEndPoint.Parse(row.Host)
                   select new EnginePort($"{row.Port}/{row.Protocol}", $"{host.Address}", $"{host.Port}");
        }

        return [.. open.Select(ToPort).Distinct()];

        HostPort ToPort(EnginePort port) => new(
            port.ContainerPort,
            port.HostAddress is "0.0.0.0" or "::" ? "" : port.HostAddress,
            port.HostPort,
            !details.Ports.Any(asked => asked.ContainerPort == port.ContainerPort && asked.HostPort == port.HostPort));
    }

    private async Task<ImmutableArray<PublishedRow>> ReadPublishedAsync(CancellationToken cancellation)
    {
        try
        {
            return (await daemon.GetAsync("/meshnet/status", ModelJson.Default.StatusReport, cancellation)).Published;
        }
        catch (CliException)
        {
            // A plan needs no daemon, and a comparison reports the ports as missing.
            return [];
        }
    }

    private static IEnumerable<IPEndPoint> NamedBy(
        ContainerInspectResponse whole, ImmutableArray<LocalNetwork> networks)
    {
        IEnumerable<string>?[] settings =
        [
            whole.HostConfig?.ExtraHosts, whole.HostConfig?.DNS, whole.Config?.Env, whole.Config?.Labels?.Values,
            whole.Args,
        ];
        return from text in settings.SelectMany(EngineRecords.Present)
               from match in Ipv4EndPoint().Matches(text)
               let named = IPEndPoint.TryParse(match.Value, out IPEndPoint? parsed) ? parsed : null
               where named is not null && networks.Any(one => one.Subnets.Any(part => part.Contains(named.Address)))
               select named;
    }

    /// <summary>A configuration file can name the gateway too, which only the connections show.</summary>
    private static IPEndPoint[] GatewaysCalledBy(EngineContainerDetails details, ImmutableArray<LocalNetwork> networks)
    {
        string[] gateways =
        [
            .. networks.IntersectBy(details.Endpoints.Select(endpoint => endpoint.NetworkId), network => network.Id)
                .SelectMany(network => network.Pools).Select(Addressing.GatewayOf),
        ];
        try
        {
            return details.Running && gateways.Length > 0
                ? [.. ListeningSockets.CalledBy(details.ProcessId).Where(one => gateways.Contains($"{one.Address}"))]
                : [];
        }
        catch (IOException)
        {
            // The container has ended meanwhile.
            return [];
        }
    }

    [GeneratedRegex(@"(?<![0-9.])[0-9]{1,3}(\.[0-9]{1,3}){3}(:[0-9]{1,5})?(?![0-9])")]
    private static partial Regex Ipv4EndPoint();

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
            Restarting = details.Restarting,
            Paused = details.Paused,
            Health = details.Health,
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
                ? s_processes.FindLocalData(details.ProcessId, details.WritableMounts) is not null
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
