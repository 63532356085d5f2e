using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker;

/// <summary>A snapshot of the engine's networks and containers.</summary>
/// <param name="Networks">Only those that use MeshNet's network or IPAM driver include their endpoints.</param>
/// <param name="First">The first listing since connecting: the engine or this daemon may have been down.</param>
public sealed record EngineListing(
    EngineDescription Engine, ImmutableArray<EngineNetwork> Networks, ImmutableArray<EngineContainer> Containers, bool First)
{
    public IEnumerable<EngineNetwork> Ours => Networks.Where(network => network.Driver == EngineNames.Driver);

    /// <summary>Networks of other drivers whose addresses come from us.</summary>
    public IEnumerable<EngineNetwork> IpamOnlyNetworks =>
        Networks.Where(network => network.Driver != EngineNames.Driver && network.IpamDriver == EngineNames.Driver);

    /// <summary>The containers that are on a mesh network, or will be once they run.</summary>
    public IEnumerable<EngineContainer> MeshContainers
    {
        get
        {
            HashSet<string> ours = [.. Ours.SelectMany(network => new[] { network.Id, network.Name })];
            return Containers.Where(container => NamesOfNetworks(container).Any(ours.Contains));
        }
    }

    /// <summary>Queries the engine. A network lists an endpoint as long as it exists, whatever its container's state.</summary>
    /// <param name="hasEndpoints">Whether the mesh has a local endpoint on the network with this engine id.</param>
    /// <exception cref="EngineException">A call failed. A partial listing would be worse than none.</exception>
    public static async Task<EngineListing> TakeAsync(IEngine engine, bool first, Predicate<string> hasEndpoints)
    {
        EngineDescription description = await engine.DescribeAsync(CancellationToken.None);
        ImmutableArray<EngineContainer> containers = await engine.ListContainersAsync(CancellationToken.None);
        HashSet<string> referred = [.. containers.SelectMany(NamesOfNetworks)];
        ImmutableArray<EngineNetwork>.Builder networks = ImmutableArray.CreateBuilder<EngineNetwork>();
        foreach (EngineNetwork network in await engine.ListNetworksAsync(CancellationToken.None))
        {
            // Each inspection makes Docker scan all of its networks, so skip those that no local container uses.
            bool mayHaveEndpoints = network.Driver == EngineNames.Driver
                ? referred.Contains(network.Id) || referred.Contains(network.Name) || hasEndpoints(network.Id)
                : network.IpamDriver == EngineNames.Driver;
            // A network that was removed since the list call is left out.
            if (!mayHaveEndpoints)
            {
                networks.Add(network);
            }
            else if (await engine.InspectNetworkAsync(network.Id, CancellationToken.None) is { } whole)
            {
                networks.Add(whole);
            }
        }
        return new(description, networks.ToImmutable(), containers, first);
    }

    private static IEnumerable<string> NamesOfNetworks(EngineContainer container) =>
        [container.NetworkMode, .. container.Networks, .. container.References.SelectMany(reference => new[] { reference.NetworkId, reference.NetworkName })];
}

/// <summary>To the child actors: a complete listing.</summary>
/// <param name="Began">The kernel's monotonic clock before the listing.</param>
/// <param name="View">The current view, for a child that has not received one yet.</param>
/// <param name="Containers">The listing's containers, with the changes since it began.</param>
internal sealed record EngineListed(EngineListing Listing, TimeSpan Began, MeshView View, ContainerTable Containers);

/// <summary>From a child actor: its copy of the engine's state may be stale.</summary>
internal sealed record ListingWanted;

/// <summary>To the child actors: the engine is unreachable. Calls in progress fail by themselves; start no new ones.</summary>
internal sealed record EngineAway;

/// <summary>From a child actor: it has changed a container in a way for which Docker sends no event.</summary>
internal sealed record LookupWanted(string ContainerId);

/// <summary>On the event stream: Docker has named the container that it is connecting to a mesh network.</summary>
public sealed record ContainerConnecting(string Name);
