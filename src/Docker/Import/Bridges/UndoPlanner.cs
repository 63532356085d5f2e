using MeshNet.Contracts;
using MeshNet.Protocol.Networks;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>Plans the way from a mesh network back to a bridge. Pure.</summary>
internal sealed class UndoPlanner(HostSurvey host, MeshUsage mesh, Findings findings)
{
    /// <summary>The moves that put the containers of a record on its bridge.</summary>
    public static ImmutableArray<Move> MovesOf(ConversionRecord record) =>
        Moves.Plan(record.Bridge.Name, record.Containers, Addressing.Of(record.Bridge.Pools, []), isToMesh: false);

    /// <param name="earlier">Null if this host has not converted the network.</param>
    public Conversion Plan(string name, ConversionRecord? earlier)
    {
        LocalNetwork? present = host.Network(name);
        NetworkUsage? shared = mesh.Networks.FirstOrDefault(other => other.Network.Name == name);
        ImmutableArray<EnginePool> meshPools = shared is null ? [] : JoinedNetwork.PoolsOf(shared.Network);
        ImmutableArray<HostContainer> containers =
            [.. host.UsersOf(name).Select(container => WithOriginalAddress(container, name, earlier))];

        // The IPv4 subnet stays with a mesh network that other hosts use. Older engines choose no IPv6 subnet.
        bool isShared = JoinedNetwork.HostsOf(shared, mesh).Any();
        LocalNetwork bridge = earlier?.Bridge
            ?? BridgeLike(present!, meshPools.RemoveAll(pool => isShared && !Addressing.IsIpv6(pool.Subnet)));
        bridge = bridge with { Pools = ChoosePools(bridge, containers, meshPools) };
        if (present?.Project is { } project)
        {
            findings.Block(
                "compose-defined",
                $"the Compose project {project} defines the network: take the project down, remove the network's two "
                    + "driver lines from its file, and start it again");
        }

        ConversionRecord record = new(bridge, containers)
        {
            IsUndo = true,
            OwnsNetwork = true,
            Peers = earlier?.Peers ?? [.. JoinedNetwork.HostsOf(shared, mesh)],
        };
        WarnOfOthers(record, shared);
        ImmutableArray<Move> moves = MovesOf(record);
        Moves.Check(moves, present ?? bridge, host, findings);
        AddressUses uses = new(host, name, findings);
        uses.CheckAutomatic();
        bool leadsToHost = shared is not null && DriverOptions.Of(shared.Network.Options).SingleInterface;
        uses.CheckGateways(leadsToHost ? meshPools : [], bridge.Pools, isToMesh: false);
        ConversionPlan plan = new(name, "undo", "becomes a bridge on this host")
        {
            Subnets = [.. meshPools.Select(pool => pool.Subnet)],
            NewSubnets = [.. bridge.Pools.Select(pool => pool.Subnet)],
            Containers = Moves.Describe(name, moves),
            Commands = [record.Command],
        };
        return new(findings.AddTo(plan), record) { Moves = moves };
    }

    /// <summary>An address that the import of 0.6.0 has made a fixed one becomes automatic again.</summary>
    private static HostContainer WithOriginalAddress(HostContainer container, string name, ConversionRecord? earlier)
    {
        Attachment? then = earlier?.Containers.FirstOrDefault(one => one.Id == container.Id)?.On(name);
        return then is { FixedAddress: "" } && container.On(name) is { } now && now.FixedAddress == then.Address
            ? container with { Attachments = container.Attachments.Replace(now, now.WithFixedAddress("")) }
            : container;
    }

    private static LocalNetwork BridgeLike(LocalNetwork network, ImmutableArray<EnginePool> pools) => network with
    {
        Driver = LocalNetwork.BridgeDriver,
        IsManaged = false,
        Pools = pools,
        Labels = network.Labels.Remove(KeepLabel.Name),
        Options = DriverOptions.Of(network.Options).Icc
            ? network.Options.Clear()
            : network.Options.Clear().Add(DriverOption.Icc.LongName, "false"),
    };

    /// <summary>
    /// The bridge's own subnets, unless fixed addresses need the mesh network's, or they are taken by now.
    /// </summary>
    private ImmutableArray<EnginePool> ChoosePools(
        LocalNetwork bridge, ImmutableArray<HostContainer> containers, ImmutableArray<EnginePool> meshPools)
    {
        string[] wanted = [.. containers.SelectMany(container => container.On(bridge.Name)?.FixedAddresses ?? [])];
        bool needsOthers = !meshPools.IsEmpty && !wanted.All(Addressing.Of(bridge.Pools, []).Contains);
        List<EnginePool> kept = [];
        foreach (EnginePool pool in needsOthers ? meshPools : bridge.Pools)
        {
            IPNetwork subnet = IPNetwork.Parse(pool.Subnet);
            LocalNetwork? user = host.Networks.FirstOrDefault(other =>
                other.Name != bridge.Name && other.Subnets.Any(taken => Addressing.Overlap(subnet, taken)));
            if (user is null)
            {
                kept.Add(pool);
            }
            else if (wanted.Any(address => subnet.Contains(IPAddress.Parse(address))))
            {
                findings.Block(
                    "subnet-taken",
                    $"fixed addresses need subnet {subnet}, which network {user.Name} has by now: remove that network");
            }
            else
            {
                findings.Warn(
                    "subnet-changes", $"network {user.Name} has subnet {subnet} by now, so Docker chooses one");
            }
        }

        return [.. kept];
    }

    private void WarnOfOthers(ConversionRecord record, NetworkUsage? shared)
    {
        if (shared is null)
        {
            return;
        }

        string name = record.Bridge.Name;
        string[] hosts = record.HostsThatNeed(shared, mesh);
        if (hosts.Length > 0)
        {
            findings.Warn(
                "network-stays",
                $"the mesh network stays for the hosts that have joined it or use it: {Printable.List(hosts)}. The "
                    + "bridge does not reach it");
        }

        DriverOptions options = DriverOptions.Of(shared.Network.Options);
        bool hasEgressList = DriverOption.Egress.In(shared.Network.Options) is not null;
        bool hasRules = host.UsersOf(name).Any(container => container.Labels.Keys.Any(
            label => label is EngineNames.AllowLabel or EngineNames.IngressLabel or EgressList.Label));
        if (hasEgressList || hasRules || !options.Icc)
        {
            findings.Warn("mesh-features", "allow rules, egress lists and ingress ports do not work on a bridge");
        }
    }
}
