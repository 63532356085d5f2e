using Docker.DotNet.Models;
using MeshNet.Actors.Docker;
using MeshNet.Actors.GatewayBridge;

namespace MeshNet.Docker.Engine;

/// <summary>Manages docker_gwbridge through the engine's API.</summary>
public sealed class DockerGateway(EngineAdapter engine) : IEngineGateway
{
    private const string Name = EngineGateway.NetworkName;
    private const string IsolationOption = "com.docker.network.bridge.enable_icc";
    private const string MasqueradeOption = "com.docker.network.bridge.enable_ip_masquerade";
    private const string NameOption = "com.docker.network.bridge.name";

    /// <summary>Marks the network as created by MeshNet, for repair and for <c>meshnet reset</c>.</summary>
    public const string OwnerLabel = "meshnet.gateway";

    private static readonly TimeSpan s_startTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan s_forwardingTimeout = TimeSpan.FromSeconds(3);

    private readonly DockerIpv6Forwarding _ipv6Forwarding = new(engine);
    private ImmutableArray<AddressPool> _lastPools = [];

    public async Task<EngineGateway?> FindAsync()
    {
        if (await engine.InspectNetworkAsync(Name, CancellationToken.None) is { } network)
        {
            bool hasBinding = network.Options.ContainsKey(DockerdConfiguration.BindingOption);
            return From(network) with { LacksDefaultBinding = !hasBinding && ReadDefaultBinding() is not null };
        }

        bool isUnsupportedByEngine = (await engine.DescribeAsync(CancellationToken.None)).IsPodman;
        return isUnsupportedByEngine ? new(null, true, false, 0) { IsUnsupportedByEngine = true } : null;
    }

    public async Task<ImmutableArray<AddressPool>> ListPoolsAsync(bool holdsStart)
    {
        using CancellationTokenSource limit = new(holdsStart ? s_startTimeout : Timeout.InfiniteTimeSpan);
        try
        {
            return _lastPools = (await engine.DescribeAsync(limit.Token)).AddressPools;
        }
        catch (Exception silent) when (holdsStart && silent is OperationCanceledException or EngineException)
        {
            // No pools may also mean that this process cannot see dockerd's files.
            return DockerdConfiguration.Find()?.AddressPools is { IsEmpty: false } configured ? configured : _lastPools;
        }
    }

    public IPAddress? ReadDefaultBinding() => DockerdConfiguration.Find()?.DefaultBinding;

    public Task CreateAsync(Block subnet, uint gateway, Ipv6Subnet? ipv6) => engine.CreateNetworkAsync(
        new NetworksCreateParameters
        {
            Name = Name,
            Driver = "bridge",
            EnableIPv6 = ipv6 is not null,
            IPAM = new()
            {
                Driver = "default",
                Config =
                [
                    new() { Subnet = subnet.ToString(), Gateway = Ipv4.ToText(gateway) },
                    .. ipv6 is { } second ? [new IPAMConfig { Subnet = second.ToString() }] : Array.Empty<IPAMConfig>(),
                ],
            },
            Options = new Dictionary<string, string>(StringComparer.Ordinal)
            {
                [NameOption] = Name,
                [IsolationOption] = "false",
                [MasqueradeOption] = "true",
            },
            Labels = new Dictionary<string, string>(StringComparer.Ordinal) { [OwnerLabel] = "true" },
        },
        CancellationToken.None);

    public Task RemoveAsync() => engine.RemoveNetworkAsync(Name, CancellationToken.None);

    public Task EnableIpv6ForwardingAsync() => _ipv6Forwarding.EnableAsync().WaitAsync(s_forwardingTimeout);

    /// <summary>For <c>meshnet reset</c>: removes the network if MeshNet made it and no container uses it.</summary>
    /// <returns>True when it was removed.</returns>
    public async Task<bool> RemoveOwnAsync()
    {
        await _ipv6Forwarding.RemoveAsync();
        if (await FindAsync() is not { IsOurs: true, Containers: 0 })
        {
            return false;
        }

        await RemoveAsync();
        return true;
    }

    public static EngineGateway From(EngineNetwork network) => new(
        network.Subnets.Select(pool => Block.TryParse(pool, out Block subnet) ? subnet : (Block?)null).FirstOrDefault(subnet => subnet is not null),
        Masquerades: !network.Options.TryGetValue(MasqueradeOption, out string? masquerade) || !DockerdConfiguration.IsFalse(masquerade),
        IsOurs: network.Labels.ContainsKey(OwnerLabel),
        network.Attachments.Length)
    {
        Ipv6 = network.EnablesIpv6
            ? network.Subnets.Select(pool => Ipv6Subnet.TryParse(pool, out Ipv6Subnet subnet) ? subnet : (Ipv6Subnet?)null).FirstOrDefault(subnet => subnet is not null)
            : null,
    };
}
