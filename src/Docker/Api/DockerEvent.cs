namespace MeshNet.Docker.Api;

/// <summary>A change of the mesh, as Docker's event stream would name it.</summary>
/// <param name="Type"><c>container</c> or <c>network</c>.</param>
/// <param name="Attributes">Has the actor's <c>name</c>, and a container's labels.</param>
internal sealed record DockerEvent(string Type, string Action, string ActorId, ImmutableSortedDictionary<string, string> Attributes)
{
    public const string HealthAction = "health_status";

    /// <summary>Swarm's networks have the scope <c>swarm</c>; clients take everything else to be <c>local</c>.</summary>
    public const string Scope = "local";

    /// <summary>When this host learned of it.</summary>
    public DateTimeOffset Time { get; init; }

    public static IEnumerable<DockerEvent> Between(NetworkView? before, NetworkView? now) => (before, now) switch
    {
        (null, { IsIpamOnly: false }) => [Of("create", now.Id, now.Record)],
        ({ IsIpamOnly: false }, null) => [Of("destroy", before.Id, before.Record)],
        _ => [],
    };

    /// <summary>Every change that affects routing includes <c>start</c> or <c>die</c>, the only events at which both Traefik and caddy-docker-proxy reload.</summary>
    public static IEnumerable<DockerEvent> Between(MeshContainer? before, MeshContainer? now)
    {
        DockerEvent[] moves = [.. Moves("disconnect", before, now), .. Moves("connect", now, before)];
        if (before is null || now is null)
        {
            return before is not null ? [Of("die", before), .. moves] : now is not null ? [.. moves, Of("start", now)] : [];
        }

        List<DockerEvent> events = [.. moves];
        if (before.Name != now.Name)
        {
            events.Add(Of("rename", now));
        }

        bool hasChanged = events.Count > 0 || !before.Labels.SequenceEqual(now.Labels) || !before.Ports.SequenceEqual(now.Ports);
        if (before.State != now.State)
        {
            events.Add(Of(now.Health == EndpointHealth.Paused ? "pause" : "unpause", now));
        }

        if (before.HealthStatus != now.HealthStatus)
        {
            events.Add(Of($"{HealthAction}: {(now.IsReady ? "healthy" : now.HealthStatus)}", now));
        }

        if (hasChanged || before.IsReady != now.IsReady)
        {
            events.Add(Of("start", now));
        }

        return events;
    }

    /// <summary>One event for each endpoint that a container has and its other version has not.</summary>
    private static IEnumerable<DockerEvent> Moves(string action, MeshContainer? container, MeshContainer? other) =>
        from attachment in container?.Attachments ?? []
        where !(other?.Attachments ?? []).Any(same => same.Id == attachment.Id && same.Endpoint.Address == attachment.Endpoint.Address)
        let happened = Of(action, attachment.NetworkId, attachment.Network)
        select happened with { Attributes = happened.Attributes.Add("container", container!.Id) };

    private static DockerEvent Of(string action, MeshContainer container) => new("container", action, container.Id, container.Labels.SetItem("name", container.Name));

    private static DockerEvent Of(string action, NetworkId id, NetworkRecord network) =>
        new("network", action, id.ToString(), ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal).Add("name", network.Name).Add("type", EngineNames.Driver));
}
