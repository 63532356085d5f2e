using MeshNet.Actors.Docker;
using MeshNet.Contracts;
using MeshNet.Protocol.Mesh;
using MeshNet.Protocol.Networks;

namespace MeshNet.Docker.Import.Bridges;

/// <summary>A plan, and what <see cref="Converter"/> needs to carry it out.</summary>
/// <param name="Record">Null if there is nothing to carry out.</param>
public sealed record Conversion(ConversionPlan Plan, ConversionRecord? Record = null)
{
    public ImmutableArray<Move> Moves { get; init; } = [];

    /// <summary>The mesh network to create; null if it exists.</summary>
    public NetworkRequest? NewNetwork { get; init; }

    /// <summary>Why it cannot be carried out; null if it can.</summary>
    public string? Refusal => Plan.Blockers is [var first, ..]
        ? $"nothing was changed, because {Plan.Network} is blocked: {first.Message}"
        : null;
}

/// <summary>Plans the conversion of a host's bridges, and its undoing.</summary>
/// <param name="mesh">Null if the daemon could not be asked.</param>
/// <param name="meshError">Why it could not.</param>
public sealed class BridgePlanner(
    HostSurvey host, MeshUsage? mesh, ImmutableArray<ConversionRecord> records, string meshError = "")
{
    private const string DefaultBridge = "bridge";

    private readonly MeshUsage _mesh = mesh ?? new("", [], [], []);

    /// <summary>The bridges that users have created or have containers on, and unfinished conversions.</summary>
    public IEnumerable<string> Bridges => host.Networks
        .Where(network => network is { Driver: LocalNetwork.BridgeDriver, Name: not EngineGateway.NetworkName })
        .Select(network => network.Name)
        .Where(name => name != DefaultBridge || !host.UsersOf(name).IsEmpty)
        .Union(records.Where(record => record.IsUnfinished).Select(record => record.Bridge.Name))
        .Order(StringComparer.Ordinal);

    /// <exception cref="CliException">Docker cannot be read.</exception>
    public static async Task<BridgePlanner> ReadAsync(
        IConversionHost host, ConversionStore store, CancellationToken cancellation)
    {
        HostSurvey survey;
        try
        {
            survey = await host.SurveyAsync(cancellation);
        }
        catch (EngineException failure)
        {
            throw new CliException($"Docker: {failure.Message}");
        }

        try
        {
            return new(survey, await host.ReadMeshAsync(cancellation), store.ReadAll());
        }
        catch (CliException failure)
        {
            // The plan is also for those who have not set up a mesh yet.
            return new(survey, mesh: null, store.ReadAll(), failure.Message);
        }
    }

    /// <exception cref="CliException">There is no such network, or the request is invalid.</exception>
    public Conversion Plan(ConversionRequest request)
    {
        string name = request.Network;
        if (RecordOf(name) is { IsUnfinished: true } unfinished)
        {
            string goal = unfinished.IsUndo ? "a bridge" : "a mesh network";
            PlanFinding busy = new("unfinished", "wait until the daemon is done, or see 'meshnet status'");
            return new(new(name, "none", $"the daemon is making it {goal}: {unfinished.Step}") { Blockers = [busy] });
        }

        return request.Undo ? Undo(name) : Convert(name, ConversionChoices.Of(request));
    }

    private Conversion Convert(string name, ConversionChoices choices)
    {
        LocalNetwork network = Find(name);
        if (network.IsMesh)
        {
            return new(new(name, "none", "it is a mesh network already"));
        }

        if (name is DefaultBridge or EngineGateway.NetworkName)
        {
            const string Summary = "it is Docker's own, and cannot be converted";
            Findings findings = new();
            findings.Block("builtin", "put its containers on a network of your own instead");
            IEnumerable<PlannedContainer> containers = host.UsersOf(name).Select(container => new PlannedContainer(
                container.Name, container.Running, container.On(name)?.Address ?? "", false, "", false, "stays"));
            return new(findings.AddTo(new(name, "none", Summary) { Containers = [.. containers] }));
        }

        network = network with { IsExternal = network.IsExternal || choices.IsExternal };
        return Convert(new ConversionRecord(network, host.UsersOf(name)) { Choices = choices });
    }

    private Conversion Undo(string name)
    {
        ConversionRecord? record = RecordOf(name);
        LocalNetwork? present = record is null ? Find(name) : host.Network(name);
        if (present is { IsMesh: false })
        {
            return new(new(name, "none", "it is a bridge already"));
        }

        Findings findings = new();
        CheckDaemon(findings);
        return new UndoPlanner(host, _mesh, findings).Plan(name, record);
    }

    private ConversionRecord? RecordOf(string name) =>
        records.FirstOrDefault(record => record.Bridge.Name == name && !record.IsUndone);

    private LocalNetwork Find(string name)
    {
        LocalNetwork? network = host.Network(name);
        if (network is { IsMesh: true } or { Driver: LocalNetwork.BridgeDriver })
        {
            return network;
        }

        string reason = network is null ? "" : $" (that network has the driver {network.Driver})";
        string known = Bridges.Any() ? Printable.List([.. Bridges]) : "none";
        throw new CliException($"this host has no bridge {Printable.Shorten(name)}{reason}. It has: {known}");
    }

    private Conversion Convert(ConversionRecord record)
    {
        (LocalNetwork bridge, ImmutableArray<HostContainer> containers) = record;
        Findings findings = new();
        CheckBridge(bridge, findings);
        NetworkUsage? joined = _mesh.Networks.FirstOrDefault(
            other => other.Network.Name.Equals(bridge.Name, StringComparison.OrdinalIgnoreCase));
        ImmutableSortedDictionary<string, string> own = NewNetwork.OptionsOf(bridge, findings);
        ImmutableSortedDictionary<string, string> options = joined?.Network.Options
            ?? OptionsFor(record, own, findings);
        NewNetwork created = new(bridge, containers, host, _mesh, findings);
        Addressing addressing = joined is null
            ? Addressing.Of(created.ChoosePools(record.Choices.Subnet), [])
            : Join(record, own, joined, findings);
        if (joined is null)
        {
            JoinedNetwork.CheckSize(addressing, CountMembers(record), findings);
        }

        NetworkShape shape = ShapeOf(record, DriverOptions.Of(options).SingleInterface, joined is not null);
        shape.Check(bridge, containers, findings);
        ContainerChecks checks = new(bridge.Name, joined?.Users ?? [], findings)
        {
            IsOwnHostFirst = DriverOptions.Of(options).OwnHostFirst,
        };
        checks.CheckNames(containers, DriverOptions.Of(options).SharesNames);
        checks.CheckSettings(containers);
        checks.CheckOtherNetworks(containers, host);
        checks.CheckAddresses(containers, addressing);
        ImmutableArray<Move> moves = Moves.Plan(bridge.Name, containers, addressing, isToMesh: true);
        WarnOfHosts(record, findings);
        ConversionPlan plan = new(bridge.Name, joined is null ? "convert" : "join", SummaryOf(joined))
        {
            Subnets = [.. bridge.Pools.Select(pool => pool.Subnet)],
            NewSubnets = [.. addressing.Pools.Select(pool => pool.Subnet)],
            SingleInterface = shape.SingleInterface,
            ShapeReason = shape.Reason,
            Containers = Moves.Describe(bridge.Name, moves),
            Commands = [record.Command + record.Choices.Flags],
        };
        CheckUses(bridge, shape.SingleInterface && !bridge.Internal ? addressing.Pools : [], findings);
        if (bridge.Project is not null)
        {
            return new(ComposeSteps.AddTo(findings.AddTo(plan), bridge, containers, options.RemoveRange(own.Keys)));
        }

        Moves.Check(moves, bridge, host, findings);
        record = record with
        {
            OwnsNetwork = joined is null,
            FragileStore = host.FragileStore,
            Peers = [.. record.HostsWithBridge(_mesh).Union(JoinedNetwork.HostsOf(joined, _mesh))],
        };
        return new(findings.AddTo(plan), record)
        {
            Moves = moves,
            NewNetwork = joined is null ? created.Request(addressing.Pools, options) : null,
        };
    }

    private static int CountMembers(ConversionRecord record) =>
        record.Containers.Count(container => container.On(record.Bridge.Name) is not null);

    private static string SummaryOf(NetworkUsage? joined) => joined is null
        ? "becomes a mesh network"
        : $"joins the mesh network of that name, which was created on {joined.Network.CreatedOn}";

    private static ImmutableSortedDictionary<string, string> OptionsFor(
        ConversionRecord record, ImmutableSortedDictionary<string, string> options, Findings findings)
    {
        ImmutableSortedDictionary<string, string> chosen = DriverOption.Normalize(record.Choices.Options);
        options = options.Add(DriverOption.OwnHostFirst.Name, "true");
        if (NetworkShape.Recommend(record.Bridge, record.Containers).SingleInterface)
        {
            options = options.Add(DriverOption.SingleInterface.Name, "true");
        }

        // An option has two names, and may be given only once.
        IEnumerable<DriverOption> replaced = chosen.Keys.Select(DriverOption.Find).OfType<DriverOption>();
        options = options.RemoveRange(replaced.SelectMany(one => new[] { one.Name, one.LongName })).SetItems(chosen);
        if (DriverOptionRules.Check(options, record.Bridge.Internal) is { } refusal)
        {
            findings.Block("option-refused", refusal);
        }

        return options;
    }

    private static NetworkShape ShapeOf(ConversionRecord record, bool isSingle, bool isJoined)
    {
        NetworkShape best = NetworkShape.Recommend(record.Bridge, record.Containers);
        if (best.SingleInterface == isSingle)
        {
            return best;
        }

        return new(isSingle, isJoined ? "the mesh network has that shape" : "you chose that");
    }

    private Addressing Join(
        ConversionRecord record, ImmutableSortedDictionary<string, string> own, NetworkUsage joined, Findings findings)
    {
        LocalNetwork bridge = record.Bridge;
        Addressing addressing = JoinedNetwork.AddressingOf(joined);
        JoinedNetwork.CheckDefinition(bridge, own, joined.Network, findings);
        JoinedNetwork.CheckRoom(bridge, CountMembers(record), joined, _mesh, findings);
        string lost = string.Join(", ", bridge.Subnets.Except(addressing.Subnets));
        if (lost.Length > 0)
        {
            findings.Warn(
                "subnet-changes",
                $"subnet {lost} is replaced by the mesh network's. Update settings that name it, such as a list of "
                    + "trusted proxies");
        }

        ImmutableSortedDictionary<string, string> chosen = DriverOption.Normalize(record.Choices.Options);
        bool hasSubnet = addressing.Pools.Select(pool => pool.Subnet).Append("").Contains(record.Choices.Subnet);
        bool hasOptions = chosen.All(option => DriverOption.Find(option.Key) is { } known
            && (known.In(joined.Network.Options) ?? "false") == known.Read(option.Value));
        if (!hasSubnet || !hasOptions)
        {
            findings.Block(
                "network-differs",
                $"the mesh network exists, and was not created with{record.Choices.Flags}: leave that out");
        }

        return addressing;
    }

    private void CheckDaemon(Findings findings)
    {
        if (mesh is null)
        {
            findings.Block("no-mesh", $"the other hosts could not be checked: {meshError}");
        }
    }

    private void CheckBridge(LocalNetwork bridge, Findings findings)
    {
        CheckDaemon(findings);
        if (host.IsPodman)
        {
            findings.Block("podman", "Podman has no network plugins: attach its containers by label instead");
        }

        if (bridge.IsManaged)
        {
            findings.Block("managed", "Swarm or an IPAM plugin manages the bridge: move its containers by hand");
        }

        if ((NetworkName.Check(bridge.Name) ?? TextLimits.Check("label", bridge.Labels)) is { } refusal)
        {
            findings.Block("name-refused", refusal);
        }
    }

    private void WarnOfHosts(ConversionRecord record, Findings findings)
    {
        string[] hosts = [.. record.HostsWithBridge(_mesh)];
        if (hosts.Length > 0)
        {
            findings.Warn(
                "bridge-on-other-host",
                $"a bridge of this name is also on {Printable.List(hosts)}. It keeps working, and status reports "
                    + "network-name-taken there until you move it too");
        }

        if (!_mesh.Unreachable.IsEmpty)
        {
            findings.Warn(
                "host-unreachable", $"what is known of {Printable.List(_mesh.Unreachable)} may be out of date");
        }
    }

    /// <param name="toHost">The mesh network's subnets, if their gateways lead to the host.</param>
    private void CheckUses(LocalNetwork bridge, ImmutableArray<EnginePool> toHost, Findings findings)
    {
        AddressUses uses = new(host, bridge.Name, findings);
        uses.CheckAutomatic();
        uses.CheckGateways(bridge.Pools, toHost, isToMesh: true);
        findings.Warn(
            "host-access",
            "programs on the host, or with --network host, then reach the containers by published ports only, "
                + $"unless you run '{ShellCommand.Of($"meshnet network expose {bridge.Name}")}'");
    }
}
