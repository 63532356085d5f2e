namespace MeshNet.Protocol.Services;

/// <summary>A container that has a name, or a service that its host lists under that name, running or not.</summary>
/// <param name="Project">Its Compose project; empty if it has none.</param>
/// <param name="Service">Its <see cref="ListedService.Title"/>; empty for a container outside Compose.</param>
internal sealed record NameHolder(NodeId Host, string Project, string Service)
{
    /// <summary>Null for a listed service.</summary>
    public EndpointView? Endpoint { get; private init; }

    /// <summary>Null for a container.</summary>
    public ListedService? Listed { get; private init; }

    /// <summary>Compose has given it the name, so another project that has the name too is another service.</summary>
    public bool IsProjectOnly { get; init; }

    /// <summary>The name is in its label <c>meshnet.service</c>.</summary>
    public bool IsJoinedByLabel { get; private init; }

    public bool IsRemoved => Listed is { IsRemoved: true };

    public static NameHolder Of(EndpointView endpoint, string name)
    {
        ContainerLabels labels = endpoint.Record.Labels;
        return new(endpoint.Owner, labels.Find(ContainerLabels.ComposeProject) ?? "", ServiceOf(labels))
        {
            Endpoint = endpoint,
            IsProjectOnly = NameComparer.Instance.Equals(labels.Find(ContainerLabels.ProjectOnly), name),
            IsJoinedByLabel = JoinsOf(labels).Contains(name, NameComparer.Instance),
        };
    }

    public static NameHolder Of(NodeId host, ListedService service, string name) =>
        new(host, service.Project, service.Project.Length > 0 ? service.Title : "")
        {
            Listed = service,
            IsProjectOnly = service.IsProjectOnly && NameComparer.AreOne(service.Name, name),
            IsJoinedByLabel = service.Joins.Contains(name, NameComparer.Instance),
        };

    /// <inheritdoc cref="Service"/>
    public static string ServiceOf(ContainerLabels labels) =>
        labels.Find(ContainerLabels.ComposeProject) is { } project
        && labels.Find(ContainerLabels.ComposeService) is { } name
            ? ListedService.TitleOf(project, name)
            : labels.Find(ContainerLabels.LocalData) ?? "";

    /// <inheritdoc cref="ListedService.Joins"/>
    public static string[] JoinsOf(ContainerLabels labels) => labels.Find(ContainerLabels.Joins)?.Split(',') ?? [];

    /// <summary>The operator's choice for its Compose service, or else for the name that it shares.</summary>
    public ServiceChoice? ChoiceIn(NetworkView network, string name) =>
        network.Choices.GetValueOrDefault(Service) ?? (IsProjectOnly ? null : network.Choices.GetValueOrDefault(name));
}
