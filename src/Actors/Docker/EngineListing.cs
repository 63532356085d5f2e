namespace MeshNet.Actors.Docker;

/// <summary>Everything the engine has that concerns us, as one list.</summary>
/// <param name="Networks">Those of our driver or our IPAM with their endpoints, the others without.</param>
/// <param name="First">The first since the engine was reached: the engine or this daemon may have been away.</param>
public sealed record EngineListing(
    EngineDescription Engine, ImmutableArray<EngineNetwork> Networks, ImmutableArray<EngineContainer> Containers, bool First)
{
    public IEnumerable<EngineNetwork> Ours => Networks.Where(network => network.Driver == EngineNames.Driver);

    /// <summary>Networks of other drivers whose addresses come from us.</summary>
    public IEnumerable<EngineNetwork> IpamOnlyNetworks =>
        Networks.Where(network => network.Driver != EngineNames.Driver && network.IpamDriver == EngineNames.Driver);

    /// <summary>Asks the engine. Networks list an endpoint as long as the engine has it, whatever state its container is in.</summary>
    /// <param name="hasEndpoints">Whether the mesh has an endpoint of this host on a network, by the engine's id of it.</param>
    /// <exception cref="EngineException">A call failed; a part of the list would be worse than none.</exception>
    public static async Task<EngineListing> TakeAsync(IEngine engine, bool first, Predicate<string> hasEndpoints)
    {
        EngineDescription description = await engine.DescribeAsync(CancellationToken.None);
        ImmutableArray<EngineContainer> containers = await engine.ListContainersAsync(CancellationToken.None);
        HashSet<string> referred = [.. containers.SelectMany(NamesOfNetworks)];
        ImmutableArray<EngineNetwork>.Builder networks = ImmutableArray.CreateBuilder<EngineNetwork>();
        foreach (EngineNetwork network in await engine.ListNetworksAsync(CancellationToken.None))
        {
            // Each inspection makes the engine go through all of its networks, so those that no container here uses are taken from the list.
            bool mayHaveEndpoints = network.Driver == EngineNames.Driver
                ? referred.Contains(network.Id) || referred.Contains(network.Name) || hasEndpoints(network.Id)
                : network.IpamDriver == EngineNames.Driver;
            // One that was removed since the list was made has no endpoints left either.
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

/// <summary>To the parts: the engine's list, whole.</summary>
/// <param name="Began">The kernel's monotonic clock before the listing.</param>
/// <param name="View">The mesh as it is now, for a part that has not heard of it yet.</param>
internal sealed record EngineListed(EngineListing Listing, TimeSpan Began, MeshView View);

/// <summary>From a part: what it knows of the engine may be out of date.</summary>
internal sealed record ListingWanted;

/// <summary>To the parts: the engine cannot be reached. Calls in progress fail by themselves; nothing new should be started.</summary>
internal sealed record EngineAway;
