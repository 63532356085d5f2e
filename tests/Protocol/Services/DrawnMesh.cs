using MeshNet.Protocol.Tests.Dns;

namespace MeshNet.Protocol.Tests.Services;

/// <summary>A container as its operator describes it.</summary>
/// <param name="Name">Its Compose service if it has a project, and else its alias.</param>
internal sealed record Drawn(uint Number, uint Host, string Project, string Name)
{
    /// <summary>It has the label <c>meshnet.service</c> with its name.</summary>
    public bool IsLabelled { get; init; }

    public bool HasData { get; init; }

    public bool IsRunning { get; init; } = true;

    public EndpointHealth Health { get; init; }

    public string Title => Project.Length > 0 ? $"{Project}/{Name}" : Name;
}

/// <summary>Containers and choices on one network, and the view that their hosts would publish.</summary>
/// <param name="Containers">In the order in which they were created.</param>
/// <param name="Choices">By service: the chosen host, or 0 for all.</param>
internal sealed record DrawnMesh(Drawn[] Containers, Dictionary<string, uint> Choices)
{
    public const uint Hosts = 4;

    public static readonly string[] Projects = ["", "shop", "wiki", "blog"];
    public static readonly string[] Names = ["web", "db"];

    public bool IsImported { get; init; }

    /// <summary>0 if all are alive.</summary>
    public uint DeadHost { get; init; }

    public static DrawnMesh Draw(ulong seed)
    {
        SplitMix64 random = new(seed);
        string[] projects = [.. Projects.Where(_ => random.Next(3) > 0).DefaultIfEmpty("shop")];
        Drawn[] services =
        [
            .. from project in projects
               from name in Names
               select new Drawn(0, 0, project, name)
               {
                   IsLabelled = random.Next(4) == 0,
                   HasData = project.Length > 0 && random.Next(2) == 0,
               },
        ];
        EndpointHealth[] healths = [EndpointHealth.None, EndpointHealth.Healthy, EndpointHealth.Unhealthy];
        Drawn[] containers =
        [
            .. from number in Enumerable.Range(1, 1 + random.Next(9))
               select services[random.Next(services.Length)] with
               {
                   Number = (uint)number,
                   Host = 1 + (uint)random.Next((int)Hosts),
                   IsRunning = random.Next(5) > 0,
                   Health = healths[random.Next(healths.Length)],
               },
        ];
        Dictionary<string, uint> choices = containers.Where(_ => random.Next(6) == 0).DistinctBy(one => one.Title)
            .ToDictionary(one => one.Title, one => random.Next(3) == 0 ? 0 : one.Host);
        return new(containers, choices) { IsImported = random.Next(4) == 0, DeadHost = (uint)random.Next(8) };
    }

    public MeshView ViewOn(uint self)
    {
        NetworkView network = MeshViews.Network(1, "demo", "10.0.0.0/24", [.. Running.Select(EndpointOf)]);
        ImmutableSortedDictionary<string, ServiceChoice> choices = MeshView.NoChoices.AddRange(
            from one in Choices
            let use = one.Value == 0 ? ServiceUse.All : ServiceUse.Host
            select KeyValuePair.Create(one.Key, new ServiceChoice(one.Key, 1, use) { Host = new(one.Value) }));
        network = network with
        {
            Record = network.Record with { Options = network.Record.Options.Add("own-host-first", $"{IsImported}") },
            Uses = Containers.GroupBy(one => one.Host).ToImmutableSortedDictionary(one => new NodeId(one.Key), UseOf),
            Choices = choices,
        };
        return MeshViews.View(network) with
        {
            Self = new(self),
            Choices = choices,
            Nodes = Enumerable.Range(1, (int)Hosts).ToImmutableSortedDictionary(
                host => new NodeId((uint)host), host => new NodeRecord($"host{host}", IPAddress.Any, 0, "")),
        };
    }

    public IEnumerable<Drawn> Running => Containers.Where(one => one.IsRunning);

    public override string ToString() =>
        $"{string.Join("\n", Containers.AsEnumerable())}\nchoices {string.Join(' ', Choices)}, "
        + $"imported {IsImported}, dead {DeadHost}";

    private static NetworkUse UseOf(IEnumerable<Drawn> containers) => NetworkUse.Of(["some"]).WithServices(
        from one in containers
        group one by one.Title into same
        let first = same.First()
        select new ListedService(first.Project, first.Name, "")
        {
            Since = first.Number,
            IsProjectOnly = first.Project.Length > 0 && !first.IsLabelled,
            Joins = first.IsLabelled ? [first.Name] : [],
            DataPath = first.HasData ? "/srv" : "",
            Containers = same.Count(),
        });

    private EndpointView EndpointOf(Drawn one)
    {
        (bool Has, string Key, string Value)[] labels =
        [
            (one.Project.Length > 0, ContainerLabels.ComposeProject, one.Project),
            (one.Project.Length > 0, ContainerLabels.ComposeService, one.Name),
            (one.Project.Length > 0 && !one.IsLabelled, ContainerLabels.ProjectOnly, one.Name),
            (one.IsLabelled, ContainerLabels.Joins, one.Name),
            (one.HasData, ContainerLabels.LocalData, one.Title),
        ];
        EndpointView endpoint = MeshViews.Endpoint(
            one.Number, $"c{one.Number}", $"10.0.0.{one.Number}", health: one.Health, aliases: [one.Name]);
        return endpoint with
        {
            Owner = new(one.Host),
            IsOnDeadHost = one.Host == DeadHost,
            Record = endpoint.Record with
            {
                Labels = ContainerLabels.Of(labels.Where(label => label.Has)
                    .ToImmutableSortedDictionary(label => label.Key, label => label.Value, StringComparer.Ordinal)),
            },
        };
    }
}
