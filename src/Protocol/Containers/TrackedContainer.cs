using MeshNet.Protocol.Egress;
using MeshNet.Protocol.Endpoints;
using LabelMap = System.Collections.Immutable.ImmutableSortedDictionary<string, string>;

namespace MeshNet.Protocol.Containers;

/// <summary>
/// What is known about one container. One without endpoints is tracked only for its rules: Docker tells a plugin
/// nothing about a container's other networks, and nothing at all about one without a mesh network.
/// </summary>
/// <param name="key">Its id or, while that is not known, the path of its namespace or the id of its endpoint.</param>
internal sealed class TrackedContainer(string key)
{
    private AccessLabels? _access;
    private string? _service;
    private ContainerFacts? _facts;

    public string Key { get; set; } = key;

    /// <summary>Empty while it is not known.</summary>
    public string Id { get; set; } = "";

    /// <summary>For the time in which neither an endpoint nor Docker's API names it.</summary>
    public string Name { get; set; } = "";

    /// <summary>In the order of their networks' names.</summary>
    public List<TrackedEndpoint> Endpoints { get; } = [];

    public LabelMap? Labels { get; private set; }

    /// <inheritdoc cref="LocalContainer.ProcessId"/>
    public int? ProcessId { get; set; }

    public ProcessQuery Query { get; set; }

    /// <summary>Null unless the container is <see cref="ContainerPhase.Starting"/>.</summary>
    public RuntimeStart? Start { get; set; }

    /// <summary>The namespace that a join has named; null if the container joined under a previous daemon.</summary>
    public string? JoinedPath { get; set; }

    public SandboxLinks? Links { get; set; }

    /// <summary>The next pass of this kind, or of a more thorough one, must read its links.</summary>
    public Pass? ReadAt { get; set; }

    /// <summary>It was closed for lack of a file, and has turned out to belong to another engine.</summary>
    public bool IsForeign { get; set; }

    /// <summary>What the readers are told; the same object for as long as it is true.</summary>
    public LocalContainer Current { get; private set; } = new("", "", [], []);

    /// <summary>The <see cref="Current"/> of the last pass. A change may be undone before the next one ends.</summary>
    public LocalContainer? Published { get; set; }

    public bool IsAttached => Endpoints.Count > 0;

    public bool IsOnMesh => Endpoints.Any(one => !one.HasExited);

    /// <summary>It has joined while Docker's API did not answer.</summary>
    public bool IsAnonymous => JoinedPath is not null && Id.Length == 0 && Labels is null;

    public string? ProcessPath => ProcessId > 0 ? $"/proc/{ProcessId}/ns/net" : null;

    public ContainerPhase Phase => (Start, IsJoining: Endpoints.Any(one => one.AwaitsGateway)) switch
    {
        (not null, bool isJoining) => new ContainerPhase.Starting(isJoining),
        (_, IsJoining: true) => new ContainerPhase.Joining(),
        _ when IsAttached && !IsOnMesh => new ContainerPhase.Exited(),
        _ => new ContainerPhase.Running(),
    };

    /// <summary>Where DNS serves it while it has no mesh network; null if it is about to join one.</summary>
    public EndpointSandbox? StandIn =>
        !IsAttached && Current.MayHaveList && Start is not { JoinsMesh: true } && ProcessPath is { } path
            ? new(Current.Endpoints[0], Network: default, path, EngineResolver: true) { IsPending = true }
            : null;

    public void Add(TrackedEndpoint endpoint)
    {
        endpoint.Container = this;
        Endpoints.Add(endpoint);
        Endpoints.Sort((one, other) => string.CompareOrdinal(one.Network.Name, other.Network.Name));
    }

    public void SetLabels(LabelMap labels)
    {
        if (Labels?.SequenceEqual(labels) != true)
        {
            _access = AccessLabels.Of(labels);
            _service = labels.GetValueOrDefault(ComposeNames.ServiceLabel) ?? labels.Services().FirstOrDefault();
        }

        Labels = labels;
    }

    /// <summary>Asks whether its process still runs, and forgets that run if it does not.</summary>
    public IEnumerable<TrackerStep> CheckRun()
    {
        TrackerStep.CheckProcess check = new(ProcessId ?? 0);
        if (ProcessId > 0)
        {
            yield return check;
        }

        if (ProcessId is not null && !check.IsRunning && Query != ProcessQuery.Holding)
        {
            ProcessId = null;
            Start = null;
        }
    }

    /// <summary>Takes a reading of its links, which may end the wait for a gateway.</summary>
    public void SetLinks(SandboxLinks? links)
    {
        // A list needs only the link, which comes first. Watching and allow rules need its address.
        bool lacksAddress = links is { GatewayLink: not null, GatewayAddresses: [] }
            && (Current.IsWatched || Current.MayGuardPorts);
        foreach (TrackedEndpoint endpoint in Endpoints)
        {
            endpoint.AwaitsGateway &= links is null ? !endpoint.HasExited : !links.HasGateway || lacksAddress;
        }

        if (links != Links)
        {
            Links = links;
            ReadAt ??= Pass.Resync;
        }
    }

    /// <summary>Brings <see cref="Current"/> up to date.</summary>
    /// <param name="awaited">The rules that it may have while its labels are not known.</param>
    public void Describe(RuleKinds awaited, EngineContainer? row, InspectedContainers inspected)
    {
        Name = (IsAttached ? Endpoints[0].Title : row?.Name) ?? Name;
        ContainerFacts facts = new(Id, Name, [.. Endpoints.Select(one => one.Facts)], Phase, awaited)
        {
            Access = _access,
            Service = _service,
            ProcessId = ProcessId,
            Links = Links,
            IsForeign = IsForeign,
            MayJoinMesh = Start is { JoinsMesh: true },
            Row = row,
            Details = inspected.Running.GetValueOrDefault(Id),
            EngineNetworks = inspected.Networks,
        };
        if (facts != _facts)
        {
            _facts = facts;
            LocalContainer next = facts.Describe();
            Current = next == Published ? Published : next;
        }
    }
}

/// <summary>The search for a container's process that is under way.</summary>
internal enum ProcessQuery
{
    None,
    Finding,
    Holding,
}

/// <param name="JoinsMesh">One of the networks with which the container starts may be the mesh's.</param>
/// <param name="PassesLeft">The periodic passes after which it counts as over, since a boot has no events.</param>
internal sealed record RuntimeStart(bool JoinsMesh, int PassesLeft = 3);
