using MeshNet.Actors.Docker;
using MeshNet.Docker.Engine;

namespace MeshNet.Features.Reset;

/// <summary>MeshNet's networks in this host's engine.</summary>
public sealed class EngineNetworks(EngineAdapter engine)
{
    private readonly ImmutableArray<string>.Builder _removed = ImmutableArray.CreateBuilder<string>();
    private readonly ImmutableArray<string>.Builder _failures = ImmutableArray.CreateBuilder<string>();

    /// <summary>Docker has, or may have, a network that still needs MeshNet.</summary>
    public bool HasLeftovers { get; private set; }

    /// <summary>The sorted names of the running containers on these networks; empty if the engine is unreachable.</summary>
    public async Task<ImmutableArray<string>> AttachedAsync(CancellationToken cancellation)
    {
        try
        {
            ImmutableArray<EngineNetwork> networks = await ListAsync(cancellation);
            return [.. networks.SelectMany(network => network.Attachments).Select(attachment => attachment.ContainerName).Distinct().Order(StringComparer.Ordinal)];
        }
        catch (EngineException away) when (away.Fault == EngineFault.Unreachable)
        {
            // Without an engine no container is running, and RemoveAsync reports what remains.
            return [];
        }
    }

    /// <summary>Disconnects the containers. What remains is left to <see cref="RemoveAsync(CancellationToken)"/>, which reports it.</summary>
    /// <returns>What was done.</returns>
    public async Task<IReadOnlyList<string>> DisconnectAsync(CancellationToken cancellation)
    {
        List<string> done = [];
        try
        {
            foreach (EngineNetwork network in await ListAsync(cancellation))
            {
                await DisconnectAsync(network, done, cancellation);
            }
        }
        catch (EngineException failure)
        {
            done.Add($"Docker did not disconnect all containers: {failure.Message}");
        }

        return done;
    }

    /// <summary>Disconnects remaining containers and removes the networks, including the gateway network if it is ours.</summary>
    public async Task<ResetReport> RemoveAsync(CancellationToken cancellation)
    {
        try
        {
            foreach (EngineNetwork network in await ListAsync(cancellation))
            {
                await TryAsync($"network {network.Name} of this engine", () => RemoveAsync(network, cancellation));
            }

            foreach (EngineNetwork other in await engine.ListNetworksAsync(cancellation))
            {
                if (other is { Driver: not EngineNames.Driver, IpamDriver: EngineNames.Driver })
                {
                    await TryAsync($"network {other.Name}", () => RemoveIpamOnlyAsync(other.Id, cancellation));
                }
            }

            await TryAsync("network docker_gwbridge", RemoveGatewayAsync);
        }
        catch (EngineException away) when (away.Fault == EngineFault.Unreachable)
        {
            HasLeftovers = true;
            _removed.Add("Docker is unreachable: if it still has meshnet networks, start it and run 'meshnet reset' again, or 'docker network rm' if meshnet is gone");
        }

        return new(_removed.ToImmutable(), _failures.ToImmutable());
    }

    private async Task<ImmutableArray<EngineNetwork>> ListAsync(CancellationToken cancellation)
    {
        ImmutableArray<EngineNetwork>.Builder networks = ImmutableArray.CreateBuilder<EngineNetwork>();
        foreach (EngineNetwork network in await engine.ListNetworksAsync(cancellation))
        {
            if (network.Driver == EngineNames.Driver
                && await engine.InspectNetworkAsync(network.Id, cancellation) is { } whole)
            {
                networks.Add(whole);
            }
        }

        return networks.ToImmutable();
    }

    private async Task DisconnectAsync(EngineNetwork network, ICollection<string> done, CancellationToken cancellation)
    {
        foreach (EngineAttachment attachment in network.Attachments)
        {
            // An endpoint without a container is identified by its name.
            string target = attachment.ContainerId.Length == 0 ? attachment.ContainerName : attachment.ContainerId;
            await engine.DisconnectAsync(network.Id, target, cancellation);
            done.Add($"disconnected {attachment.ContainerName} from network {network.Name}; "
                + "to use a mesh again, recreate it");
        }
    }

    private async Task RemoveAsync(EngineNetwork network, CancellationToken cancellation)
    {
        await DisconnectAsync(network, _removed, cancellation);
        await engine.RemoveNetworkAsync(network.Id, cancellation);
        _removed.Add($"removed network {network.Name} from this engine");
    }

    /// <summary>Another driver's running containers work without MeshNet, so they are not disconnected.</summary>
    private async Task RemoveIpamOnlyAsync(string id, CancellationToken cancellation)
    {
        EngineNetwork? network = await engine.InspectNetworkAsync(id, cancellation);
        if (network is { Attachments.IsEmpty: true })
        {
            await RemoveAsync(network, cancellation);
        }
        else if (network is not null)
        {
            HasLeftovers = true;
            string users = Printable.List([.. network.Attachments.Select(attachment => attachment.ContainerName)]);
            _removed.Add($"kept the {network.Driver} network {network.Name}, which gets its addresses from MeshNet and "
                + $"delays each start of Docker by 15 s: stop its containers ({users}), and run 'meshnet reset' again");
        }
    }

    private async Task RemoveGatewayAsync()
    {
        if (await new DockerGateway(engine).RemoveOwnAsync())
        {
            _removed.Add("removed network docker_gwbridge from this engine");
        }
    }

    private async Task TryAsync(string what, Func<Task> step)
    {
        try
        {
            await step();
        }
        catch (EngineException error) when (error.Fault != EngineFault.Unreachable)
        {
            _failures.Add($"{what}: {error.Message}");
        }
    }
}
