namespace MeshNet.Protocol.Containers;

/// <summary>Decides whose links a pass reads, and reads them.</summary>
internal sealed class LinkReadings(TrackedContainers containers)
{
    /// <summary>A container can change its own interfaces, so every fifth pass reads all that have rules.</summary>
    private const uint IntervalsPerReading = 5;

    private uint _intervals;

    /// <summary>False from a listing that found no unknown link until the kernel's next event.</summary>
    public bool MayHaveUnknownLink { get; set; } = true;

    /// <summary>New links are held meanwhile, so every joining container waits for its link to be found.</summary>
    public bool IsUrgent => containers.All.Any(one => one.Current.HoldsNewLinks);

    /// <summary>Marks all containers with rules as due, in their turn or if one of them may have a new link.</summary>
    public IEnumerable<TrackerStep> PlanResync(Pass pass)
    {
        _intervals += pass == Pass.Periodic ? 1u : 0;
        bool isDue = pass == Pass.Periodic && _intervals % IntervalsPerReading == 0;
        TrackedContainer[] restricted = [.. containers.All.Where(one => one.Current.NeedsRules)];

        // An unknown link is most likely a joining container's, and in a boot there is always one.
        bool waits = pass == Pass.Change || (pass == Pass.Resync && containers.All.Any(one => one.Current.IsJoining));
        if (waits || restricted.Length == 0)
        {
            yield break;
        }

        if (!isDue && MayHaveUnknownLink)
        {
            TrackerStep.ListLinks listing = new();
            yield return listing;
            IEnumerable<int> known = containers.All.SelectMany(one => one.Links?.Links ?? []).Select(one => one.Index);
            MayHaveUnknownLink = listing.Indexes?.Except(known).Any() ?? true;
        }

        if (isDue || MayHaveUnknownLink)
        {
            Array.ForEach(restricted, one => one.ReadAt = Pass.Change);
        }
    }

    /// <param name="sandboxes">The saved namespaces, for a container whose process is not known.</param>
    public IEnumerable<TrackerStep> ReadDue(Pass pass, ImmutableSortedDictionary<EndpointId, EndpointSandbox> sandboxes)
    {
        bool isUrgent = IsUrgent;
        Queue<TrackedContainer> due = new(containers.All.Where(one => IsDue(one, pass, isUrgent)));
        while (due.TryDequeue(out TrackedContainer? container))
        {
            container.ReadAt = pass == Pass.Change && container.ReadAt is not null ? Pass.Resync : null;
            if (container.Phase is ContainerPhase.Exited || PathOf(container, sandboxes) is not { } path)
            {
                continue;
            }

            IEnumerable<EndpointId> endpoints = container.Endpoints.Where(one => !one.IsLeaving).Select(one => one.Id);
            TrackerStep.ReadLinks reading = new(path, [.. endpoints]);
            yield return reading;
            if (reading.HasFailed)
            {
                continue;
            }

            if (container.IsAnonymous && reading.Links is not null)
            {
                TrackerStep.Identify search = new(path);
                yield return search;
                TrackedContainer known = search.ContainerId is { } id ? containers.Identify(container, id) : container;
                if (known != container)
                {
                    // The reading lacks the links of its other endpoints.
                    due.Enqueue(known);
                    continue;
                }
            }

            container.SetLinks(reading.Links);
        }
    }

    private static bool IsDue(TrackedContainer container, Pass pass, bool isUrgent)
    {
        LocalContainer known = container.Current;
        bool isClosed = container.Endpoints.Any(one => one.IsClosed);
        if (container.Start is not null || container.ReadAt == Pass.Change)
        {
            return true;
        }

        if (pass == Pass.Change)
        {
            bool needsLinks = known.NeedsRules || isClosed || !container.IsAttached;
            return (known.IsJoining && isUrgent) || (needsLinks && container.Links is null);
        }

        bool lacksAddress = container is { IsAttached: true, Links: { GatewayLink: not null, GatewayAddresses: [] } };
        bool isChanging = known.NeedsRules && container.ReadAt is not null;
        return known.IsJoining || isClosed || container.Links is null || lacksAddress || isChanging;
    }

    /// <summary>Before Docker 28, the namespace that a join has named appears later than the process's.</summary>
    private static string? PathOf(
        TrackedContainer container, ImmutableSortedDictionary<EndpointId, EndpointSandbox> sandboxes) =>
        (container.Start is null ? null : container.ProcessPath)
        ?? container.JoinedPath
        ?? container.ProcessPath
        ?? container.Endpoints.Select(one => sandboxes.GetValueOrDefault(one.Id)?.SandboxPath)
            .FirstOrDefault(path => path is not null);
}
