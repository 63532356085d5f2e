namespace MeshNet.Docker.Import;

/// <summary>
/// The steps that migrate a network to MeshNet. The new network is created alongside the old one, with another name and subnet, so that no container is cut
/// off: first all containers on all hosts join both, then they leave the old one.
/// </summary>
/// <param name="Remarks">Messages about what is not migrated.</param>
public sealed record ImportPlan(ImmutableArray<ImportStep> Steps, ImmutableArray<string> Remarks)
{
    /// <summary>Docker's overlay driver adds this option itself; the user did not set it.</summary>
    private const string Vni = "com.docker.network.driver.overlay.vxlanid_list";

    private const string EncryptedOption = "encrypted";

    /// <summary>The prefix of labels by which Docker's tools find the objects that they created.</summary>
    private const string ToolLabels = "com.docker.";

    private const int AutomaticPrefix = 24;

    private static readonly string[] MtuOptions = ["mtu", "com.docker.network.driver.mtu"];

    /// <summary>Phase one: creates the new network and connects this host's containers to it.</summary>
    /// <param name="name">The new network's name.</param>
    /// <param name="subnet">Empty: one from the automatic pool.</param>
    /// <param name="exists">Another host or an earlier run has already created the new network.</param>
    public static ImportPlan ToConnect(OldOverlay old, string name, string subnet, bool exists)
    {
        EngineNetwork network = old.Network;
        ImmutableArray<ImportStep>.Builder steps = ImmutableArray.CreateBuilder<ImportStep>();
        if (!exists)
        {
            // Not attachable: every container may join it anyway, and an engine that leaves a swarm takes all containers off attachable networks.
            steps.Add(new CreateStep(new(name, network.Internal, subnet, "", Kept(network.Options, option => IsKept(network, option)), Kept(network.Labels, IsOwn))
            {
                EnablesIpv6 = network.EnablesIpv6,
            }));
        }

        steps.AddRange(old.Containers.Where(container => container.Service.Length == 0 && !container.Moved)
            .Select(container => new ConnectStep(name, container.Name, container.Aliases)));
        return new(steps.ToImmutable(), [.. exists ? [] : RemarksOn(network, subnet), .. RemarksOn(old.Containers)]);
    }

    /// <summary>Phase two, after phase one has run on every host: disconnects this host's containers from the old network.</summary>
    public static ImportPlan ToDisconnect(OldOverlay old, string name) => new(
        [.. old.Containers.Where(container => container.Moved).Select(container => new DisconnectStep(old.Network.Name, container.Name))],
        [
            .. old.Containers.Where(container => !container.Moved && container.Service.Length == 0)
                .Select(container => $"container {container.Name} is not on {name} yet, so it stays: leave out --disconnect first"),
            .. RemarksOnServices(old.Containers),
        ]);

    private static IEnumerable<string> RemarksOn(EngineNetwork network, string subnet)
    {
        foreach ((string key, string value) in network.Options.Where(option => option.Key != Vni && !IsKept(network, option.Key)))
        {
            yield return $"option {key}={value}, which only the overlay driver supports";
        }

        foreach (string label in network.Labels.Keys.Where(label => !IsOwn(label)))
        {
            yield return $"label {label}: it would make Docker's tools remove the new network together with the old one";
        }

        IPNetwork[] subnets = [.. network.Subnets.Where(text => IPNetwork.TryParse(text, out _)).Select(IPNetwork.Parse)];
        foreach ((string name, string address) in network.Auxiliary)
        {
            yield return $"address {address}, which was reserved for {name}: create the new network yourself, with --aux-address, then import again";
        }

        if (subnet.Length == 0 && subnets.Any(pool => pool.BaseAddress.AddressFamily == AddressFamily.InterNetwork && pool.PrefixLength < AutomaticPrefix))
        {
            yield return $"the size of subnet {network.Subnets[0]}: the new network gets a /{AutomaticPrefix}, unless you give a larger one with --subnet";
        }
    }

    private static IEnumerable<string> RemarksOn(ImmutableArray<OldContainer> containers) =>
    [
        .. containers.Where(container => container.RequestedAddress.Length > 0 && !container.Moved)
            .Select(container => $"address {container.RequestedAddress} of container {container.Name}: it keeps it on the old network, and gets another on the new one"),
        .. RemarksOnServices(containers),
    ];

    private static IEnumerable<string> RemarksOnServices(ImmutableArray<OldContainer> containers) =>
        containers.Where(container => container.Service.Length > 0).Select(container => container.Service).Distinct()
            .Select(service => $"service {service} and its virtual IP: Swarm puts services on its own networks only. Start its image with 'docker run' instead");

    private static bool IsKept(EngineNetwork network, string option) => network.Driver == EngineNames.Driver || option == EncryptedOption || MtuOptions.Contains(option);

    private static bool IsOwn(string label) => !label.StartsWith(ToolLabels, StringComparison.Ordinal);

    private static ImmutableSortedDictionary<string, string> Kept(ImmutableSortedDictionary<string, string> all, Func<string, bool> isKept) =>
        all.RemoveRange(all.Keys.Where(key => !isKept(key)));
}
