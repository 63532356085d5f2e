using Docker.DotNet.Models;

namespace MeshNet.Docker.Engine;

/// <summary>
/// Has Docker turn on the host's IPv6 forwarding, by creating and removing a bridge network with IPv6. Docker guards
/// the FORWARD chain only if it turns forwarding on itself, and its options decide whether it does
/// (docs/internals/design/egress.md).
/// </summary>
internal sealed class DockerIpv6Forwarding(EngineAdapter engine)
{
    private const string Name = "meshnet_ipv6_forwarding";
    private const int Ip6tablesByDefaultSince = 27;

    private Task _enabling = Task.CompletedTask;

    /// <summary>Simultaneous starts share one attempt.</summary>
    public Task EnableAsync()
    {
        if (_enabling.IsCompleted)
        {
            _enabling = AttemptAsync();
        }

        return _enabling;
    }

    /// <summary>Removes the network, which a crash can leave behind.</summary>
    public async Task RemoveAsync()
    {
        EngineNetwork? network = await engine.InspectNetworkAsync(Name, CancellationToken.None);
        if (network?.Labels.ContainsKey(DockerGateway.OwnerLabel) == true)
        {
            await engine.RemoveNetworkAsync(network.Id, CancellationToken.None);
        }
    }

    /// <summary>Without ip6tables, IPv6 leaves none of Docker's bridges, and nothing would guard forwarding.</summary>
    private static bool WouldGuardForwarding(MeshNet.Messages.EngineDescription description) =>
        DockerdConfiguration.Find() is { } options
        && options.IsOn("ip-forward")
        && options.IsOn("ip6tables")
        && (description.MajorVersion >= Ip6tablesByDefaultSince || options.List("ip6tables").Any());

    private async Task AttemptAsync()
    {
        if (!WouldGuardForwarding(await engine.DescribeAsync(CancellationToken.None)))
        {
            return;
        }

        // Fixed subnets take nothing from the operator's address pools.
        NetworksCreateParameters network = new()
        {
            Name = Name,
            Driver = "bridge",
            EnableIPv6 = true,
            IPAM = new()
            {
                Driver = "default",
                Config = [new() { Subnet = "169.254.54.0/30" }, new() { Subnet = "fd6d:6573:686e:2::/64" }],
            },
            Labels = new Dictionary<string, string>(StringComparer.Ordinal) { [DockerGateway.OwnerLabel] = "true" },
        };
        await RemoveAsync();
        await engine.CreateNetworkAsync(network, CancellationToken.None);
        await RemoveAsync();
    }
}
