using MeshNet.Actors.Docker.Labels;

namespace MeshNet.Actors.Docker;

/// <summary>What the engine's list says about the mesh's state of this host.</summary>
internal static class EngineComparison
{
    /// <summary>The list for the mesh to compare itself with. A stopped labelled container counts too: it may be starting now.</summary>
    /// <param name="judgedUntil">What was made later is not to be judged.</param>
    public static ReconcileEngine Request(EngineListing listing, TimeSpan judgedUntil)
    {
        IEnumerable<EndpointId> attached =
            from network in listing.Ours
            from attachment in network.Attachments
            select EndpointId.Parse(attachment.EndpointId);
        IEnumerable<EndpointId> labelled =
            from container in listing.Containers
            let label = LabelRequest.Read(container.Name, container.NetworkMode, container.Labels)
            where label is not null
            from endpoint in label.EndpointsOf(container.Id)
            select endpoint;
        return new(
            listing.Ours.Concat(listing.IpamOnlyNetworks).Select(network => network.Id).ToImmutableSortedSet(StringComparer.Ordinal),
            [.. attached.Concat(labelled)],
            [.. listing.IpamOnlyNetworks.SelectMany(AddressesOf).Distinct()],
            judgedUntil)
        {
            Containers = listing.Containers.Select(container => container.Id).ToImmutableSortedSet(StringComparer.Ordinal),
        };
    }

    /// <summary>Endpoints of this host that the mesh knew before the listing and the engine, which lists them first, did not.</summary>
    public static IEnumerable<(NetworkView Network, EndpointView Endpoint)> Missing(MeshView before, ReconcileEngine listing) =>
        from network in before.Networks.Values
        from endpoint in network.Endpoints.Values
        where endpoint.Owner == before.Self && !listing.Endpoints.Contains(endpoint.Id)
        select (network, endpoint);

    /// <summary>With the gateway, which nobody else may have; where the engine does not tell it, the subnet's first address.</summary>
    private static IEnumerable<uint> AddressesOf(EngineNetwork network)
    {
        for (int index = 0; index < network.Subnets.Length; index++)
        {
            if (!Block.TryParse(network.Subnets[index], out Block subnet))
            {
                continue;
            }

            yield return Ipv4.TryParse(network.Gateways[index], out uint gateway) ? gateway : subnet.Start + 1;
        }
        foreach (string text in network.Attachments.Select(attachment => attachment.Address).Concat(network.Auxiliary.Select(kept => kept.Value)))
        {
            if (Ipv4.TryParse(text, out uint address))
            {
                yield return address;
            }
        }
    }
}
