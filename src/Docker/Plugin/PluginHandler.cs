using System.Collections.Concurrent;
using MeshNet.Actors.Plugin;

namespace MeshNet.Docker.Plugin;

/// <summary>Docker's network driver: validates each call and passes it to the plugin actor. Retries are harmless.</summary>
/// <param name="calls">Sends requests to the plugin actor.</param>
/// <param name="findForeign">Finds the machine outside of Docker that has an address.</param>
public sealed partial class PluginHandler(IPluginCalls calls, FindForeign findForeign) : IPluginHandler
{
    /// <summary>Docker appends a number: <c>eth0</c>, and the next free one for each further network.</summary>
    private const string InterfacePrefix = "eth";

    /// <summary>For a sandbox in which the next <c>eth</c> name may be taken.</summary>
    private const string OtherInterfacePrefix = "mesh";

    /// <summary>All global and unique local addresses. A default route would keep Docker from adding one for its own networks.</summary>
    private static readonly ImmutableArray<string> s_outside = ["2000::/3", "fc00::/7"];

    /// <summary>
    /// The endpoints on dual-stack networks for which Docker has asked for no IPv6 address, as their containers have
    /// IPv6 turned off. An address from us would turn it on, and an IPv6 route would fail the start.
    /// </summary>
    private readonly ConcurrentDictionary<EndpointId, bool> _withoutIpv6 = new();

    /// <summary>Succeeds even outside a mesh: dockerd asks once, and a failure would last until dockerd is restarted.</summary>
    public Task<NetworkCapabilities> GetNetworkCapabilitiesAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new NetworkCapabilities { Scope = PluginScope.Local, ConnectivityScope = PluginScope.Global });

    /// <summary>The pool response already names the gateway, so Docker need not request one.</summary>
    public Task<GatewayAllocationResponse> GwAllocCheckAsync(GatewayAllocationRequest request, CancellationToken cancellationToken) =>
        Task.FromResult(new GatewayAllocationResponse { SkipIPv4 = true, SkipIPv6 = true });

    public Task<AllocateNetworkResponse> AllocateNetworkAsync(AllocateNetworkRequest request, CancellationToken cancellationToken) =>
        Task.FromException<AllocateNetworkResponse>(new PluginException(
            "network driver meshnet has scope local, but Swarm services need scope global: "
            + "create the network without Swarm (docker network create -d meshnet --ipam-driver meshnet NAME), on any host"));

    public Task FreeNetworkAsync(FreeNetworkRequest request, CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task CreateNetworkAsync(CreateNetworkRequest request, CancellationToken cancellationToken)
    {
        NetworkOptions options = NetworkOptions.From(request.Options);
        if (request.IPv6Data.Count > 1)
        {
            throw new PluginException("network driver meshnet takes one IPv6 subnet, which covers all IPv4 subnets: leave out the others");
        }

        IpamData? ipv6 = request.IPv6Data.SingleOrDefault();
        if (request.IPv4Data.Count == 0 && !options.EnableIPv6)
        {
            throw new PluginException("the network would carry neither IPv4 nor IPv6: leave out --ipv4=false, or add --ipv6");
        }

        if (request.IPv4Data.Concat(request.IPv6Data).Any(pool => pool.AddressSpace is not (AddressSpaces.Local or AddressSpaces.Global)))
        {
            throw new PluginException(OwnIpamNeeded(options));
        }

        if (ipv6 is { AuxAddresses.Count: > 0 })
        {
            (string name, string address) = ipv6.AuxAddresses.First();
            throw new PluginException($"--aux-address {name}={address} is not possible: " + (request.IPv4Data.Count == 0
                ? "a network without IPv4 cannot reserve addresses; leave it out"
                : "reserve an IPv4 address, which also reserves the IPv6 address at the same offset"));
        }

        // docker network create passes subnets in arbitrary order; sort them so that the same command always gives the same network.
        ImmutableArray<NetworkSubnet> subnets = [.. request.IPv4Data.Select(Subnet).OrderBy(part => part.Subnet)];
        if (subnets.Zip(subnets.Skip(1)).FirstOrDefault(pair => pair.First.Subnet.Overlaps(pair.Second.Subnet)) is { First.Subnet.PrefixLength: > 0 } overlap)
        {
            throw new PluginException($"the subnets {overlap.First.Subnet} and {overlap.Second.Subnet} overlap: choose others");
        }

        NetworkSubnet? first = subnets.IsEmpty ? null : subnets[0];
        BindNetwork bind = new(request.NetworkId, first?.Subnet, first?.Gateway ?? 1, options.Internal, Sorted(options.Generic))
        {
            Further = [.. subnets.Skip(1)],
            Auxiliary = Auxiliary(request.IPv4Data),
            // An engine that has not asked for a subnet leaves the choice to us.
            Ipv6 = ipv6?.Pool ?? (options.EnableIPv6 ? "" : null),
            Ipv6Gateway = string.IsNullOrEmpty(ipv6?.Gateway) ? null : Ipv6Address(ipv6.Gateway, "gateway"),
        };
        await calls.AskAsync<NetworkBound>(bind, cancellationToken);
    }

    public Task DeleteNetworkAsync(DeleteNetworkRequest request, CancellationToken cancellationToken) =>
        calls.AskAsync<Acknowledged>(new UnbindNetwork(request.NetworkId), cancellationToken);

    public async Task<CreateEndpointResponse> CreateEndpointAsync(CreateEndpointRequest request, CancellationToken cancellationToken)
    {
        if (EndpointOptions.From(request.Options).DriverOptions is { Count: > 0 } options)
        {
            (string name, string value) = options.First();
            throw new PluginException($"--driver-opt {name}={value} would do nothing on a meshnet network: leave it out");
        }

        IPAddress? ipv6 = string.IsNullOrEmpty(request.Interface.AddressIPv6) ? null : Ipv6Address(request.Interface.AddressIPv6, "endpoint's address");
        string? asked = request.Interface.MacAddress;
        MacAddress? mac = string.IsNullOrEmpty(asked) ? null
            : MacAddress.TryParse(asked, out MacAddress parsed) && !parsed.IsMulticast ? parsed
            : throw new PluginException($"'{asked}' is not a unicast MAC address: use another --mac-address");
        uint? address = string.IsNullOrEmpty(request.Interface.Address) && ipv6 is not null ? null : Address(request.Interface.Address ?? "", "endpoint's address");
        BindAddress bind = new(request.NetworkId, Endpoint(request.EndpointId), address, mac)
        {
            Ipv6 = ipv6,
            Ports = [.. EndpointOptions.From(request.Options).PortMap.Select(Published)],
        };
        EndpointBound created = await calls.AskAsync<EndpointBound>(bind, cancellationToken);
        if (ipv6 is null && created.Ipv6.Length > 0)
        {
            _withoutIpv6[created.Endpoint] = true;
        }

        // Docker treats it as an error if the response repeats a value from the request.
        return new()
        {
            Interface = new()
            {
                MacAddress = mac is null ? created.Mac.ToString() : null,
            },
        };
    }

    public async Task DeleteEndpointAsync(EndpointReference request, CancellationToken cancellationToken)
    {
        EndpointId endpoint = Endpoint(request.EndpointId);
        _withoutIpv6.TryRemove(endpoint, out _);
        // After a failed join Docker deletes without leaving first.
        await calls.AskAsync<Acknowledged>(new LeaveSandbox(request.NetworkId, endpoint), cancellationToken);
        await calls.AskAsync<Acknowledged>(new DeleteEndpoint(endpoint), cancellationToken);
    }

    public Task<EndpointOperInfoResponse> EndpointOperInfoAsync(EndpointReference request, CancellationToken cancellationToken) =>
        Task.FromResult(new EndpointOperInfoResponse());

    public async Task<JoinEndpointResponse> JoinAsync(JoinEndpointRequest request, CancellationToken cancellationToken)
    {
        IReadOnlyList<PortMapping> ports = EndpointOptions.From(request.Options).PortMap;
        SandboxJoined joined = await calls.AskAsync<SandboxJoined>(
            new JoinSandbox(
                request.NetworkId, Endpoint(request.EndpointId), request.EndpointId, request.SandboxKey, [.. ports.Select(Published)])
            {
                IsIpv6Off = _withoutIpv6.ContainsKey(Endpoint(request.EndpointId)),
            },
            cancellationToken);
        // Also for internal networks: Docker itself gives those no egress.
        return new()
        {
            InterfaceName = new(joined.InterfaceName, joined.HasEgressInterface ? OtherInterfacePrefix : InterfacePrefix),
            Gateway = joined.Nat?.Ipv4Address?.Gateway.ToString(),
            GatewayIPv6 = joined.Nat?.Ipv6Address?.Gateway.ToString(),
            DisableGatewayService = joined.OwnGateway,
            StaticRoutes =
            [
                .. joined.OtherSubnets.Select(subnet => new StaticRoute(subnet.ToString(), StaticRouteType.Connected, "")),
                .. joined.Multicast.Select(prefix => new StaticRoute($"{prefix}", StaticRouteType.Connected, "")),
                .. joined.Ipv6Gateway is { } gateway ? s_outside.Select(part => new StaticRoute(part, StaticRouteType.NextHop, $"{gateway}")) : [],
            ],
        };
    }

    public Task LeaveAsync(EndpointReference request, CancellationToken cancellationToken) =>
        calls.AskAsync<Acknowledged>(new LeaveSandbox(request.NetworkId, Endpoint(request.EndpointId)), cancellationToken);

    /// <summary>
    /// Docker calls this for the endpoint that has the sandbox's gateway: one on a single-interface network.
    /// </summary>
    public Task ProgramExternalConnectivityAsync(ExternalConnectivityRequest request, CancellationToken cancellationToken)
    {
        IEnumerable<PublishedPort> ports = EndpointOptions.From(request.Options).PortMap.Select(Published);
        return calls.AskAsync<Acknowledged>(new PublishPorts(Endpoint(request.EndpointId), [.. ports]), cancellationToken);
    }

    public Task RevokeExternalConnectivityAsync(EndpointReference request, CancellationToken cancellationToken) =>
        calls.AskAsync<Acknowledged>(new PublishPorts(Endpoint(request.EndpointId), []), cancellationToken);

    /// <summary>Swarm node discovery is ignored: mesh hosts find each other by gossip.</summary>
    public Task DiscoverNewAsync(DiscoveryNotification request, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task DiscoverDeleteAsync(DiscoveryNotification request, CancellationToken cancellationToken) => Task.CompletedTask;

    private static string OwnIpamNeeded(NetworkOptions options)
    {
        string repeated = string.Concat(options.Generic.Select(option => ShellCommand.Of($" -o {option.Key}={option.Value}")));
        return "network driver meshnet needs its own IPAM: docker network create -d meshnet --ipam-driver meshnet"
            + $"{(options.Internal ? " --internal" : "")}{repeated} [--subnet SUBNET] NAME";
    }

    private static EndpointId Endpoint(string text)
    {
        try
        {
            return EndpointId.Parse(text);
        }
        catch (Exception failure) when (failure is FormatException or OverflowException)
        {
            throw new PluginRequestException($"'{text}' is not an endpoint id: Docker's have 64 hexadecimal digits", failure);
        }
    }

    private static NetworkSubnet Subnet(IpamData pool) => Block.TryParse(pool.Pool, out Block subnet)
        ? new(subnet, string.IsNullOrEmpty(pool.Gateway) ? subnet.Start + 1 : Address(pool.Gateway, "gateway"))
        : throw new PluginRequestException($"the pool '{pool.Pool}' is not an IPv4 subnet in CIDR notation");

    /// <summary>Rejects a name used in two subnets, which a compose file allows: a name must resolve to one address.</summary>
    private static ImmutableSortedDictionary<string, string> Auxiliary(IEnumerable<IpamData> pools)
    {
        ImmutableSortedDictionary<string, string>.Builder addresses = ImmutableSortedDictionary.CreateBuilder<string, string>(StringComparer.Ordinal);
        foreach ((string name, string text) in pools.SelectMany(pool => pool.AuxAddresses))
        {
            string address = Ipv4.ToText(Address(text, $"auxiliary address {name}"));
            if (!addresses.TryAdd(name, address))
            {
                throw new PluginException($"the auxiliary address {name} is both {addresses[name]} and {address}: give each a name of its own");
            }
        }

        return addresses.ToImmutable();
    }

    /// <summary>Reads an IPv4 address with or without a prefix length.</summary>
    private static uint Address(string text, string what) =>
        Ipv4.TryParse(text.Split('/')[0], out uint address)
            ? address
            : throw new PluginRequestException($"the {what} '{text}' is not an IPv4 address");

    /// <summary>Reads an IPv6 address with or without a prefix length.</summary>
    private static IPAddress Ipv6Address(string text, string what) =>
        IPAddress.TryParse(text.Split('/')[0], out IPAddress? address) && address.AddressFamily == System.Net.Sockets.AddressFamily.InterNetworkV6
            ? address
            : throw new PluginRequestException($"the {what} '{text}' is not an IPv6 address");

    private static PublishedPort Published(PortMapping mapping) => new(
        mapping.Protocol switch { 6 => "tcp", 17 => "udp", 132 => "sctp", var other => $"{other}" },
        IPAddress.TryParse(mapping.HostAddress, out IPAddress? address) ? address : null,
        mapping.HostPort,
        mapping.Port)
    {
        LastHostPort = mapping.HostPortEnd > mapping.HostPort ? mapping.HostPortEnd : default,
    };

    private static ImmutableSortedDictionary<string, string> Sorted(IReadOnlyDictionary<string, string> values) =>
        values.ToImmutableSortedDictionary(StringComparer.Ordinal);
}
