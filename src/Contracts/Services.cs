namespace MeshNet.Contracts;

/// <summary>A service on all hosts.</summary>
/// <param name="Name">"shop/web" for a Compose service, or else the name that its containers share.</param>
/// <param name="Project">Its Compose project; empty if it has none.</param>
/// <param name="Hosts">The hosts that have a container of it, running or not.</param>
/// <param name="Ready">How many containers are ready for requests, on hosts that are alive.</param>
/// <param name="Containers">How many containers exist, running or not.</param>
/// <param name="Ports">The ports that its running containers expose, such as "80/tcp".</param>
/// <param name="IngressPorts">Their ingress ports.</param>
/// <param name="Clients">How its clients are served, in a few words.</param>
public sealed record ServiceRow(
    string Name,
    string Project,
    ImmutableArray<string> Networks,
    ImmutableArray<string> Hosts,
    int Ready,
    int Containers,
    ImmutableArray<string> Ports,
    ImmutableArray<string> IngressPorts,
    string Clients)
{
    /// <summary>The host whose containers the operator has chosen for all clients; null if there is none.</summary>
    public string? ChosenHost { get; init; }

    /// <summary>The operator has declared its containers replicas.</summary>
    public bool ChosenAll { get; init; }

    /// <summary>
    /// "healthy"; "degraded" if some containers have failed; "failed" if its clients have no healthy one for that
    /// reason; or "idle" if its containers are stopped, paused or starting.
    /// </summary>
    public string State { get; init; } = "";

    /// <summary>Why it is not healthy; empty if it is.</summary>
    public string Cause { get; init; } = "";

    /// <summary>What to do about that; empty if nothing.</summary>
    public string Advice { get; init; } = "";

    /// <summary>Its running containers that are drained, by themselves or with their hosts.</summary>
    public ImmutableArray<ServiceContainer> Drained { get; init => field = value.IsDefault ? [] : value; } = [];
}

/// <summary>A service, and who gets which container under its name.</summary>
/// <param name="Running">Its running containers.</param>
public sealed record ServiceInspection(
    ServiceRow Service, ImmutableArray<ServiceContainer> Running, ImmutableArray<NameAnswerRow> Answers);

/// <summary>A running container of a service.</summary>
/// <param name="State">"ready", "drained", "host dead", or its health, such as "unhealthy".</param>
public sealed record ServiceContainer(string Name, string Host, string State);

/// <summary>What some clients get when they ask for a service's name.</summary>
/// <param name="Project">The clients' Compose project; empty for all clients whose project lacks the name.</param>
/// <param name="Hosts">The clients' hosts.</param>
/// <param name="Containers">The containers that get their requests, which may be those of another service.</param>
/// <param name="Reason">Why they get those, or none.</param>
public sealed record NameAnswerRow(
    string Network,
    string Name,
    string Project,
    ImmutableArray<string> Hosts,
    ImmutableArray<ServiceContainer> Containers,
    string Reason);

/// <summary>Decides which of a service's containers its clients use.</summary>
/// <param name="Service">Its name, as "shop/db", or "db" if only one service has that name.</param>
/// <param name="Host">The host whose containers every client uses.</param>
/// <param name="All">Instead of a host: the containers are replicas.</param>
public sealed record ServiceChoiceRequest(string Service, string? Host = null, bool All = false);
