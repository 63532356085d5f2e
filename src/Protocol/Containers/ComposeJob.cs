namespace MeshNet.Protocol.Containers;

/// <summary>
/// A one-off container of <c>docker compose run</c>. Compose gives it neither its service's name nor its ports, but all
/// of its labels, so the labels that attract traffic must not apply to it.
/// </summary>
public static class ComposeJob
{
    private const string Label = "com.docker.compose.oneoff";

    public static bool IsJob(ImmutableSortedDictionary<string, string> labels) =>
        string.Equals(labels.GetValueOrDefault(Label), "True", StringComparison.OrdinalIgnoreCase);

    /// <summary>Compose has created the container for its service, and not as a job.</summary>
    public static bool IsRegular(ImmutableSortedDictionary<string, string> labels) =>
        labels.ContainsKey(Label) && !IsJob(labels);

    /// <summary>False for a job that the user gave aliases on this network, as with <c>--use-aliases</c>.</summary>
    public static bool IsJobOn(EngineContainerDetails container, EngineEndpoint endpoint)
    {
        string[] automatic = [container.Name, container.Hostname, EndpointRecord.ShortId(container.Id)];
        return IsJob(container.Labels) && !endpoint.Aliases.Except(automatic).Any();
    }

    /// <summary>Allow rules know a job by its service's name, which does not resolve to it.</summary>
    public static string[] NamesAsSender(ImmutableSortedDictionary<string, string> labels) =>
        IsJob(labels) && labels.TryGetValue(ContainerLabels.ComposeService, out string? service) ? [service] : [];

    /// <summary>Proxies route by their own labels and by Compose's, so a job shows only its marker.</summary>
    public static ImmutableSortedDictionary<string, string> ForProxies(
        ImmutableSortedDictionary<string, string> labels) =>
        IsJob(labels) ? labels.Clear().Add(Label, labels[Label]) : labels;

    /// <summary>A container's labels, for a job without those that open ports.</summary>
    public static ImmutableSortedDictionary<string, string> WithoutPorts(
        ImmutableSortedDictionary<string, string> labels) =>
        IsJob(labels) ? labels.RemoveRange([EngineNames.IngressLabel, EngineNames.PublishLabel]) : labels;
}
