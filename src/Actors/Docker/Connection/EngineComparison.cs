using MeshNet.Protocol.Containers;

namespace MeshNet.Actors.Docker.Connection;

/// <summary>Compares Docker's listing with the mesh's state for this host.</summary>
internal static class EngineComparison
{
    /// <summary>Builds the mesh's reconcile request. It includes stopped labelled containers, which may be starting.</summary>
    /// <param name="cutoff">Objects created after this time are left alone.</param>
    public static ReconcileEngine Request(EngineListing listing, TimeSpan cutoff)
    {
        IEnumerable<EndpointId> attached =
            from network in listing.Ours
            from attachment in network.Attachments
            select EndpointId.Parse(attachment.EndpointId);
        IEnumerable<EndpointId> labelled =
            from container in listing.Containers
            let label = LabelRequest.Read(container.NetworkMode, container.Labels)
            where label is not null
            from endpoint in label.EndpointsOf(container.Id)
            select endpoint;
        return new(
            listing.Ours.Concat(listing.IpamOnlyNetworks).Select(network => network.Id).ToImmutableSortedSet(StringComparer.Ordinal),
            [.. attached.Concat(labelled)],
            [.. listing.IpamOnlyNetworks.SelectMany(AddressesOf).Distinct()],
            cutoff)
        {
            Containers = listing.Containers.Select(container => container.Id).ToImmutableSortedSet(StringComparer.Ordinal),
        };
    }

    /// <summary>Local endpoints that the mesh had before the listing but Docker, which learns of them first, did not list.</summary>
    public static IEnumerable<(NetworkView Network, EndpointView Endpoint)> Missing(MeshView before, ReconcileEngine listing) =>
        from network in before.Networks.Values
        from endpoint in network.Endpoints.Values
        where endpoint.Owner == before.Self && !listing.Endpoints.Contains(endpoint.Id) && endpoint.IsContainer
        select (network, endpoint);

    /// <summary>The addresses of running containers whose endpoints Docker listed but the mesh did not have before the listing.</summary>
    public static IEnumerable<(string EngineNetworkId, uint Address)> Unrecorded(MeshView before, EngineListing listing)
    {
        HashSet<string> running = [.. listing.Containers.Where(container => container.Running).Select(container => container.Id)];
        foreach (EngineNetwork network in listing.Ours)
        {
            NetworkView? known = before.Networks.GetValueOrDefault(before.Bindings.GetValueOrDefault(network.Id));
            foreach (EngineAttachment attachment in network.Attachments.Where(attachment => running.Contains(attachment.ContainerId)))
            {
                if (known?.Endpoints.ContainsKey(EndpointId.Parse(attachment.EndpointId)) != true && Ipv4.TryParse(attachment.Address, out uint address))
                {
                    yield return (network.Id, address);
                }
            }
        }
    }

    /// <summary>Includes the gateway, which is reserved; it defaults to the subnet's first address.</summary>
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
