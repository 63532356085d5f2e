namespace MeshNet.Lab.Tests.WholeHosts;

/// <summary>Draws the plan of a seed. Any change here gives every seed another plan.</summary>
internal sealed class Generator
{
    private const int IncidentCount = 6;

    private static readonly string[] s_aliases = ["web", "api"];

    private readonly Random _random;
    private readonly Network[] _meshNetworks;
    private readonly List<Container> _containers = [];

    private Generator(int seed)
    {
        _random = new(seed);
        _meshNetworks =
        [
            new("two", Pick(Topology.Members), Shape.TwoInterfaces, Chance(40)),
            new("one", Pick(Topology.Members), Shape.OneInterface, Chance(40)),
            new("back", Pick(Topology.Members), Pick(Shape.TwoInterfaces, Shape.OneInterface), Chance(40), Chance(50)),
        ];
    }

    /// <summary>Seeds with userns-remap come in runs of ten, because each switch takes a new lab.</summary>
    public static Plan Draw(int seed) => new Generator(seed).DrawPlan() with { IsRemapped = seed / 10 % 4 == 1 };

    public static Network BridgeOf(int host) => new($"bridge{host}", host, Shape.Bridge);

    /// <summary>Every second container gets a list if it is on a bridge, and a bridge if it has a list.</summary>
    private static Container WithBridgeAndList(Container container, int index) => container switch
    {
        _ when index % 2 == 1 => container,
        { Networks: [{ IsBridge: true }] } =>
            container with { Egress = EgressModel.Lists[index / 2 % EgressModel.Lists.Length] },
        { Egress: not null, IsLabelled: false } =>
            container with { Networks = [.. container.Networks, BridgeOf(container.Host)] },
        _ => container,
    };

    private Plan DrawPlan()
    {
        int count = _random.Next(10, 21);
        while (_containers.Count < count)
        {
            _containers.Add(WithPorts(DrawContainer($"c{_containers.Count + 1}")));
        }

        int[] upgraded = Chance(15) ? Pick<int[]>(Topology.Members, [Pick(Topology.Members)]) : [];

        // The last release knows no allow rules with addresses.
        IEnumerable<Container> containers = _containers.Select(WithBridgeAndList)
            .Select((one, index) => one with { HasLooseImage = index % 4 == 0 })
            .Select((one, index) => upgraded.Length == 0 ? OutsideModel.WithRule(one, index) : one);
        Plan plan = new([.. containers], upgraded, []);
        while (plan.Incidents.Length < IncidentCount)
        {
            plan = plan with { Incidents = [.. plan.Incidents, .. DrawIncident(plan.Steps()[^1].After)] };
        }

        // An upgrade and the projects both take long, so a seed has one of them.
        plan = upgraded.Length > 0 ? plan : WithProjects(plan);
        plan = plan with { Import = DrawImport(plan.Steps()[^1].After) };
        plan = plan with { Restore = Chance(25) ? new(Pick(Topology.Members), Times: Pick(1, 2)) : null };
        return plan with { HasFailover = plan is { Import: null, Restore: null } };
    }

    private Plan WithProjects(Plan plan)
    {
        int[] hosts = [.. Topology.Members];
        _random.Shuffle(hosts);
        Container[] members = Projects.On(hosts, _meshNetworks[0]);
        Container stopped = Pick(members[..3]);
        Incident stop = new(IncidentKind.StopAndStart, stopped.Host, stopped.Name, _meshNetworks[0]);
        return plan with { Containers = [.. plan.Containers, .. members], Incidents = [.. plan.Incidents, stop] };
    }

    private BridgeImport? DrawImport(World world)
    {
        Interruption interruption = Pick(Enum.GetValues<Interruption>());
        int moment = _random.Next(BridgeImport.Moments.Length);
        BridgeImport[] possible =
        [
            .. Topology.Members.Select(host => new BridgeImport(BridgeOf(host), interruption, moment))
                .Where(import => import.StepsIn(world).Length > 0),
        ];
        return possible.Length > 0 && Chance(40) ? Pick(possible) : null;
    }

    /// <summary>Nothing if the drawn kind cannot happen. Each port makes a container more likely to be hit.</summary>
    private Incident[] DrawIncident(World world)
    {
        IncidentKind kind = Pick(Enum.GetValues<IncidentKind>());
        int host = Pick(Topology.Members);
        Incident[] possible =
        [
            .. from container in _containers
               from network in _meshNetworks.Append(BridgeOf(container.Host))
               let incident = new Incident(kind, host, container.Name, network)
               where incident.StepsIn(world).Length > 0
               from _ in Enumerable.Range(0, 1 + (2 * (container.Published.Length + container.Ingress.Length)))
               select incident,
        ];
        return possible.Length == 0 ? [] : [Pick(possible)];
    }

    private Container DrawContainer(string name)
    {
        int host = Pick(1, 2, 2, 3, 3);
        Container container = new(name, host, [BridgeOf(host)])
        {
            Restart = Pick("no", "always", "always", "unless-stopped", "unless-stopped"),
            HasSidecar = Chance(12),
            Alias = Chance(60) ? Pick(s_aliases) : null,
        };
        if (Chance(20))
        {
            return container;
        }

        return container with
        {
            Networks = [.. _random.GetItems(_meshNetworks, Pick(1, 1, 2)).Distinct()],
            IsLabelled = Chance(25),
            Allowed = Chance(30) ? [DrawRule()] : [],
            Egress = Chance(30) ? Pick(EgressModel.Lists) : null,
        };
    }

    private AllowRule DrawRule()
    {
        string sender = Chance(50) ? Pick(s_aliases) : $"c{_random.Next(1, 11)}";
        Port port = new(Container.OwnPort, Pick(Topology.Protocols));
        return Pick<AllowRule>(new(sender, null), new(null, port), new(sender, port));
    }

    /// <summary>
    /// Numbers collide, but no port of one host gets two owners: the winner would depend on the order of a boot.
    /// <see cref="IncidentKind.PortConflict"/> and <see cref="IncidentKind.FailedStart"/> ask for ports that are taken.
    /// </summary>
    private Container WithPorts(Container container)
    {
        foreach (Port port in Topology.Ports)
        {
            int target = Chance(60) ? port.Number : container.HasSidecar ? Container.SidecarPort : Container.OwnPort;
            if (Chance(18) && IsFree(container, port))
            {
                container = container with { Published = [.. container.Published, new(port, target)] };
            }

            int[]? hosts = Pick<int[]?>(
                null, [Topology.Rented], [Topology.Edge], [Topology.Rented, Topology.Edge], [Pick(Topology.Members)]);
            Mapping claim = new(port, target, hosts);
            Container? first = _containers.Find(other => other.Ingress.Any(mapping => mapping.Port == port));
            bool isWanted = first is null ? Chance(15) : AreReplicas(first, container);
            bool isTaken = _containers.Append(container)
                .Any(other => claim.OpensOn(other.Host) && other.Published.Any(mapping => mapping.Port == port));
            if (isWanted && !isTaken && !container.Networks[0].IsBridge)
            {
                container = container with { Ingress = [.. container.Ingress, claim] };
            }
        }

        return container;
    }

    /// <summary>Whether nobody claims the port on the container's host. A label without hosts counts on all.</summary>
    private bool IsFree(Container container, Port port) => _containers.Append(container)
        .SelectMany(one => one.Ingress.Concat(one.Host == container.Host ? one.Published : []))
        .All(mapping => mapping.Port != port || !mapping.OpensOn(container.Host));

    private static bool AreReplicas(Container one, Container other) =>
        one.Alias is not null && one.Alias == other.Alias && one.Networks[0] == other.Networks[0];

    private bool Chance(int percent) => _random.Next(100) < percent;

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
