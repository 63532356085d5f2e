using MeshNet.Protocol.Containers;
using MeshNet.Protocol.Networks;

namespace MeshNet.Actors.Docker.Describe;

/// <summary>
/// Resolves the networks that the engine's containers refer to, running or not: by engine id once started, otherwise by name, or by label. A pure function of the listing
/// and the view.
/// </summary>
/// <param name="networks">The engine's, of all drivers, by id.</param>
public sealed class NetworkReferences(ImmutableSortedDictionary<string, EngineNetwork> networks, MeshView view)
{
    public NetworkReferences(IEnumerable<EngineNetwork> networks, MeshView view)
        : this(networks.ToImmutableSortedDictionary(one => one.Id, one => one, StringComparer.Ordinal), view)
    {
    }

    /// <inheritdoc cref="DockerOptions.LabelPrefixes"/>
    public ImmutableArray<string> LabelPrefixes { get; init; } = [];

    /// <summary>For each network of the mesh that containers of this engine refer to, those containers.</summary>
    /// <param name="seen">The last details of those that have run, by id.</param>
    /// <param name="dataPaths">Where those that run keep their data, by id.</param>
    public ReportNetworkUses Report(
        IEnumerable<EngineContainer> containers,
        IReadOnlyDictionary<string, EngineContainerDetails>? seen = null,
        IReadOnlyDictionary<string, string>? dataPaths = null)
    {
        SortedDictionary<NetworkId, Users> uses = [];
        HostServices services = new(LabelPrefixes);
        foreach (EngineContainer container in containers)
        {
            (NetworkId Id, uint? Fixed)[] networks = [.. NetworksOf(container)];
            IEnumerable<(NetworkId, string)> named =
                from one in networks
                where view.Networks.GetValueOrDefault(one.Id) is { IsIpamOnly: false }
                select (one.Id, view.Networks[one.Id].Record.Name);
            string dataPath = dataPaths?.GetValueOrDefault(container.Id) ?? "";
            services.Add(container, seen?.GetValueOrDefault(container.Id), dataPath, named);
            foreach ((NetworkId network, uint? address) in networks)
            {
                if (!uses.TryGetValue(network, out Users? use))
                {
                    use = new(new(StringComparer.Ordinal), [], new(StringComparer.Ordinal));
                    uses.Add(network, use);
                }

                use.Names.Add(container.Name);
                use.VirtualIps.UnionWith(VirtualIpLabel.Read(container.Labels).Names);
                if (address is { } wanted)
                {
                    use.Fixed.Add(wanted);
                }
            }
        }

        return new(uses.ToImmutableSortedDictionary(pair => pair.Key, UseOf)) { Services = services.Titles };

        NetworkUse UseOf(KeyValuePair<NetworkId, Users> pair) => NetworkUse.Of(pair.Value.Names) with
        {
            Fixed = [.. pair.Value.Fixed.Take(NetworkUse.FixedMax)],
            VirtualIps = [.. pair.Value.VirtualIps],
            Services = [.. services.Of(pair.Key)],
        };
    }

    /// <summary>The references that would fail at the next start because their network was recreated under another id, each with the replacement network.</summary>
    public IEnumerable<(EngineReference Reference, EngineNetwork Present)> Broken(EngineContainer container)
    {
        foreach (EngineReference reference in container.References.Where(IsDangling))
        {
            EngineNetwork? present = networks.Values.FirstOrDefault(network =>
                network.Name == reference.NetworkName && network.Driver == EngineNames.Driver && view.Bindings.ContainsKey(network.Id));
            if (present is not null)
            {
                yield return (reference, present);
            }
        }
    }

    /// <summary>A pruned network loses its binding, and is mirrored again, before Docker reports its end.</summary>
    private bool IsDangling(EngineReference reference) =>
        reference.NetworkId.Length > 0
        && networks.GetValueOrDefault(reference.NetworkId) is null or { Driver: EngineNames.Driver }
        && !view.Bindings.ContainsKey(reference.NetworkId);

    /// <summary>The container's networks, each with its static address, if any.</summary>
    private IEnumerable<(NetworkId Network, uint? Fixed)> NetworksOf(EngineContainer container)
    {
        foreach (EngineReference reference in container.References)
        {
            if (Resolve(reference) is { } network)
            {
                yield return (network, IPAddress.TryParse(reference.FixedAddress, out IPAddress? wanted) ? view.Networks[network].Record.HolderOf(wanted) : null);
            }
            else if (Ipv4.TryParse(reference.FixedAddress, out uint address) && IpamOnlyOf(reference) is { } ipamOnlyNetwork)
            {
                yield return (ipamOnlyNetwork, address);
            }
        }

        LabelRequest? request = LabelRequest.Read(container.NetworkMode, container.Labels);
        foreach (NetworkView network in (request?.Networks ?? []).Select(view.Networks.Values.OpenByName).OfType<NetworkView>())
        {
            yield return (network.Id, request!.Addresses.Select(network.Record.HolderOf).FirstOrDefault(address => address is not null));
        }
    }

    /// <summary>The address space of another driver's network that uses our IPAM.</summary>
    private NetworkId? IpamOnlyOf(EngineReference reference) =>
        (networks.GetValueOrDefault(reference.NetworkId) ?? networks.Values.FirstOrDefault(network => network.Name == reference.NetworkName)) is { } known
        && known.Driver != EngineNames.Driver
        && view.Bindings.TryGetValue(known.Id, out NetworkId space)
            ? space
            : null;

    private NetworkId? Resolve(EngineReference reference)
    {
        if (view.Bindings.TryGetValue(reference.NetworkId, out NetworkId bound))
        {
            return view.Networks.TryGetValue(bound, out NetworkView? network) && !network.Closing ? bound : null;
        }

        bool isAnothers = networks.TryGetValue(reference.NetworkId, out EngineNetwork? known)
            ? known.Driver != EngineNames.Driver
            : networks.Values.Any(network => network.Name == reference.NetworkName && network.Driver != EngineNames.Driver);
        return isAnothers ? null : OpenByName(reference.NetworkName);
    }

    private NetworkId? OpenByName(string name) => view.Networks.Values.OpenByName(name)?.Id;

    private sealed record Users(SortedSet<string> Names, SortedSet<uint> Fixed, SortedSet<string> VirtualIps);
}
